import { Server } from "../../../kit/cloud/server";
import { DeepReadonly } from "../../../src/data/deepReadonly";
import { DataDriver } from "../../../src/driver/dataDriver";
import { LocklessProfile } from "../../../src/lockless/locklessProfile";
import { Message } from "../../../src/message/message";
import { receipts } from "../../../src/receipts/receipts";
import { Result } from "../../../src/result";
import { editing } from "../../../src/editing/editing";
import { Profile } from "../../../src/session/profile";
import { Transactable } from "../../../src/transaction/context";
import { TransactionOutcome } from "../../../src/transaction/options";
import { trade } from "../../../src/transaction/trade";
import { transaction } from "../../../src/transaction/transaction";
import { runsAtOnce } from "../common/runsAtOnce";
import { CommitSpan } from "../judge/commitSpans";
import { Terms } from "../judge/edit";
import { keyOf, userOf } from "../main/lobby";
import { Act, Ledger } from "./ledger";
import { apply, GUILD, idsOf, JUNK, Move, NEW_PURSE, PLAYERS, Purse, PURSES } from "./purse";

const PET_PRICE = 60;
const GIFT_COINS = 35;
/** More coins than any player can have, so that listeners recognize the events of a payment that must fail. */
const FORTUNE = 1e6;
const PRODUCT = 1;
const LOCKLESS: Terms = { kind: "lockless", hasTails: false, saveSeconds: 30 };
/** A commit is atomic by itself, so it may be stored before other players' edits. */
const COMMIT: Terms = { kind: "commit", hasTails: false };

/** A server with plain game code: it checks `profile.data`, then edits, and only reports results to the ledger. */
export class PetShop {
	public readonly driver: DataDriver<Purse>;
	public readonly guild: LocklessProfile<Purse>;
	/** The number of its handlers that are still running. */
	public running = 0;
	private changes = 0;
	private readonly parcel: Message<Move>;
	private readonly donation: Message<Move>;
	private readonly payment: Message<number>;
	private readonly processReceipt: (receipt: ReceiptInfo) => Enum.ProductPurchaseDecision;
	private readonly spans = new Map<Act, CommitSpan>();

	public constructor(
		public readonly server: Server,
		private readonly ledger: Ledger,
		knowsJunk: boolean,
	) {
		const { platform, world } = server;
		this.driver = new DataDriver<Purse>({
			name: PURSES,
			defaults: NEW_PURSE,
			platform,
		});
		this.parcel = this.driver.message<Move>(
			"parcel",
			editing((data, move) => apply(data, move)),
		);
		this.donation = this.driver.message<Move>(
			"donation",
			editing((data, move) => this.applyTo(this.guild, data, move)),
		);
		this.payment = this.driver.message<number>(
			"payment",
			editing((data, coins) => (data.coins += coins)),
		);
		if (knowsJunk) this.driver.message(JUNK, (data) => data);
		const [seen, joinedAt] = [new Set<Profile<Purse>>(), new Map<string, number>()];
		platform.players.PlayerAdded.Connect(({ UserId }) => joinedAt.set(keyOf(UserId), world.now()));
		this.driver.onReady.connect((_player, profile) => {
			const { key, data, onChanged } = profile;
			onChanged.connect((now, before) => {
				// Reward the undoing of a failed payment. If Baton kept this edit, the audit would find the extra coin.
				if (before.coins >= FORTUNE) profile.increment("coins", 1);
				else if (now.coins < FORTUNE && ledger.hasHandlers) this.react(profile);
			});
			// A session that is resumed for a rejoining player does not count as a load.
			if (!seen.has(profile)) ledger.edits.loaded({ server, key, ids: idsOf(data), since: joinedAt.get(key)! });
			seen.add(profile);
		});
		this.driver.attach();
		this.guild = this.driver.lockless(GUILD).unwrap();
		this.processReceipt = receipts<Purse>(this.driver, {
			[PRODUCT]: editing((data, { PurchaseId }) => {
				const act = ledger.acts[tonumber(PurchaseId)! - 1];
				this.applyTo(this.driver.get(act.moves[0].key)!, data, act.moves[0]);
				this.shown(act);
			}),
		});
	}

	public playerOf(userId: number): Player | undefined {
		return this.server.players().find(({ UserId }) => UserId === userId);
	}

	public profileOf(userId: number): Profile<Purse> | undefined {
		const player = this.playerOf(userId);
		return player && this.driver.profileOf(player);
	}

	public leave(userId: number): void {
		const player = this.playerOf(userId);
		if (player !== undefined) this.server.leave(player);
	}

	/** Handles a click in its own thread, as Roblox does. */
	public click(handler: () => void): void {
		this.server.spawn(() => {
			this.running += 1;
			handler();
			this.running -= 1;
		});
	}

	public buyPet(profile: Profile<Purse>): void {
		if (profile.data.coins < PET_PRICE) return;
		const act = this.ledger.begin("pet", this.server, false);
		this.edit(profile, this.ledger.move(act, profile.key, { coins: -PET_PRICE, gains: act.id }));
	}

	/** Makes a gift with two plain edits. Every third follows a failed payment, and is nested in the giver's edit. */
	public give(giver: Profile<Purse>, getter: Profile<Purse> | LocklessProfile<Purse>, addsFirst: boolean): void {
		if (!hasGift(giver.data)) return;
		const act = this.ledger.begin("gift", this.server, false);
		const [taken, added] = this.handOver(act, giver.data, giver.key, getter.key);
		const editBoth = (): void => {
			if (addsFirst) this.edit(getter, added);
			this.edit(giver, taken);
			if (!addsFirst) this.edit(getter, added);
		};
		if (act.id % 3 !== 0) return editBoth();
		pcall(() => giver.edit((data) => this.overpay(giver, data, getter)));
		this.expectAtOnce(giver.key, () => giver.edit(editBoth));
	}

	/** Pays more than `draft` has, and fails: by a throw, or else by a rejected helper. */
	private overpay(giver: Profile<Purse>, draft: Purse, getter: Transactable<Purse>): void {
		draft.coins -= FORTUNE;
		if (getter === this.guild) this.guild.queue(this.payment, FORTUNE);
		else (getter as Profile<Purse>).edit((data) => (data.coins += FORTUNE));
		this.ledger.count("payment undone");
		if (!this.ledger.hasRejections) error("too poor");
		giver.increment("coins", math.huge);
	}

	/** Pays a coin into the guild from the game itself, and saves it. Yields. */
	public sponsor(): void {
		const act = this.ledger.begin("prize", this.server, false);
		this.edit(this.guild, this.ledger.move(act, GUILD, { coins: 1 }));
		if (this.guild.save().success) this.ledger.edits.confirmed(GUILD, [act.id]);
	}

	/** Pays every player a wage of one coin. */
	public payAll(): void {
		const { server, ledger } = this;
		for (const player of server.players()) {
			const profile = this.driver.profileOf(player);
			if (profile === undefined) continue;
			const wage = -++ledger.wages;
			ledger.edits.made(server, profile.key, wage);
			this.expectAtOnce(profile.key, () =>
				profile.update((data) => ({ ...data, coins: data.coins + 1, wages: [...data.wages, wage] })),
			);
		}
	}

	/** Saves a profile. Yields. */
	public save(profile: Profile<Purse>): void {
		const { acts, edits } = this.ledger;
		const ids = idsOf(profile.data).filter((id) => id < 0 || !acts[id - 1].isCommit);
		if (profile.save().success) edits.confirmed(profile.key, ids);
	}

	/** Runs a trade between two players. Yields. */
	public trade(giver: Profile<Purse>, getter: Profile<Purse>): void {
		const act = this.ledger.begin("trade", this.server, true);
		const answer = trade(
			giver,
			getter,
			editing((from, to) => {
				if (!hasGift(from)) return false;
				if (this.ledger.hasRejections && act.id % 5 === 0) return this.overpay(giver, from, getter);
				const [taken, added] = this.handOver(act, from, giver.key, getter.key);
				apply(from, taken);
				this.applyTo(getter, to, added);
				this.shown(act);
			}),
		);
		this.tell(act, answer);
	}

	/** Makes a gift in a transaction. If `getter` is a user id, it uses `ctx.send`. Yields. */
	public transfer(
		kind: string,
		giver: Transactable<Purse>,
		getter: Transactable<Purse> | number,
		rerun = false,
	): void {
		const act = this.ledger.begin(kind, this.server, true);
		const answer = transaction(
			typeIs(getter, "number") ? [giver] : [giver, getter],
			(ctx) => {
				act.moves.clear();
				const data = ctx.get(giver);
				if (!hasGift(data)) return false;
				const [taken, added] = this.handOver(
					act,
					data,
					giver.key,
					typeIs(getter, "number") ? keyOf(getter) : getter.key,
				);
				ctx.edit(giver, (draft) => this.applyTo(giver, draft, taken));
				if (typeIs(getter, "number")) ctx.send(this.parcel, getter, added);
				else ctx.edit(getter, (draft) => apply(draft, added));
				this.shown(act, typeIs(getter, "number") ? [giver.key] : undefined);
			},
			{ rerun },
		);
		this.tell(act, answer);
	}

	/** Makes a player buy coins. Yields. */
	public buyCoins({ key }: Profile<Purse>): void {
		const act = this.ledger.begin("purchase", this.server, true);
		this.ledger.move(act, key, { coins: PET_PRICE });
		this.askFor(act);
	}

	/** Calls `ProcessReceipt` for a purchase, as Roblox does. Yields. */
	public askFor(act: Act): void {
		const receipt = { PurchaseId: `${act.id}`, ProductId: PRODUCT, PlayerId: userOf(act.moves[0].key) };
		const isGranted = this.processReceipt(receipt as ReceiptInfo) === Enum.ProductPurchaseDecision.PurchaseGranted;
		this.ledger.edits.commits.answered(this.spans.get(act), isGranted ? undefined : "put off");
		this.server.world.trace.note(this.server.name, `purchase ${act.id} is ${isGranted ? "granted" : "put off"}`);
		if (!isGranted || act.told !== undefined) return;
		act.told = "committed";
		this.ledger.count("purchase committed");
	}

	/** An `onChanged` handler that sometimes saves, or begins a transaction. Yields. */
	private react(profile: Profile<Purse>): void {
		const turn = ++this.changes % 12;
		const other = this.profileOf(PLAYERS[userOf(profile.key) % PLAYERS.size()]);
		this.running += 1;
		if (turn % 4 === 0) this.save(profile);
		else if (turn === 5 && other !== undefined) this.transfer("transaction", profile, other);
		this.running -= 1;
	}

	/** Returns both halves of a gift: of the newest pet, which a commit may just have added, or else of coins. */
	private handOver(act: Act, { pets }: DeepReadonly<Purse>, from: string, to: string): [Move, Move] {
		const pet = pets[pets.size() - 1] as number | undefined;
		const coins = pet === undefined ? GIFT_COINS : 0;
		return [
			this.ledger.move(act, from, { coins: 0 - coins, loses: pet }),
			this.ledger.move(act, to, { coins, gains: pet }),
		];
	}

	private edit(profile: Profile<Purse> | LocklessProfile<Purse>, move: Move): void {
		this.ledger.edits.made(this.server, profile.key, move.act, profile === this.guild ? LOCKLESS : undefined);
		this.expectAtOnce(profile.key, () => {
			const answer =
				profile === this.guild
					? this.donate(move)
					: (profile as Profile<Purse>).edit((data) => this.applyTo(profile, data, move));
			const { data, key } = profile;
			if (!answer.success || data === undefined) return answer;
			if (!data.acts.includes(move.act)) this.ledger.breaks(`an edit of ${key} is not shown`);
			if (data.coins < 0) this.ledger.breaks(`${key} spends coins that it does not have`);
			return answer;
		});
	}

	private donate(move: Move): Result<unknown> {
		this.guild.queue(this.donation, move);
		// `queue` has no result, but is refused exactly when `increment` is.
		return this.guild.increment("coins", 0);
	}

	/** Applies a move. For odd acts, it changes the draft through nested calls on the profile, as helpers would. */
	private applyTo(profile: Transactable<Purse>, draft: Purse, move: Move): void {
		if (profile === this.guild || move.act % 2 === 0) {
			apply(draft, move);
			if (!profile.data!.acts.includes(move.act)) this.ledger.breaks(`a draft of ${profile.key} is not shown`);
			return;
		}
		const { acts } = draft;
		const own = profile as Profile<Purse>;
		const coins = draft.coins + move.coins;
		own.increment("coins", move.coins);
		own.edit((data) => apply({ ...data, acts: [] }, move), ["pets"]);
		if (own.data.coins !== coins) this.ledger.breaks(`a nested edit of ${own.key} is not shown`);
		acts.push(move.act);
	}

	private expectAtOnce(key: string, edit: () => Result<unknown>): void {
		const { ledger, server } = this;
		const now = server.world.now();
		ledger.count(
			ledger.edits.commits.during(server, now, now, key).isEmpty() ? "other edit" : "edit on top of a commit",
		);
		const isOver = runsAtOnce(server, () => {
			const answer = edit();
			if (!answer.success) ledger.breaks(`an edit of ${key} is refused: ${answer.error.type}`);
		});
		if (!isOver) ledger.breaks(`an edit of ${key} yields`);
	}

	private shown(act: Act, keys = act.moves.map(({ key }) => key)): void {
		const { edits } = this.ledger;
		if (this.spans.has(act)) return;
		this.spans.set(act, edits.commits.begin(this.server, keys, keys.size() < act.moves.size()));
		for (const key of keys) edits.made(this.server, key, act.id, COMMIT);
	}

	private tell(act: Act, answer: Result<TransactionOutcome>): void {
		const said = answer.success ? answer.value : answer.error.type;
		act.told = said === "committed" ? "committed" : said === "undecided" ? "unknown" : "failed";
		this.ledger.edits.commits.answered(this.spans.get(act), answer);
		this.ledger.count(`${act.kind} ${act.told}`);
		this.server.world.trace.note(
			this.server.name,
			`${act.kind} ${act.id}: ${answer.success ? said : answer.error}`,
		);
	}
}

function hasGift({ pets, coins }: DeepReadonly<Purse>): boolean {
	return !pets.isEmpty() || coins >= GIFT_COINS;
}
