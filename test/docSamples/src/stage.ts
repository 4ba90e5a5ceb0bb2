import type { DataDriver, Message } from "@rbxts/baton";
import { Client, Cloud, GameServer } from "@rbxts/baton-kit";
import { type Language, libraryOf } from "./languages";
import type { ClickNames, Data, Found, Library, Listing, Round, Scene, ServerNames, Started } from "./scene";

const NOTHING: Data = { coins: 0, items: [], pets: [] };
/** A field that no example knows of, and that no default brings back. */
const KEEPSAKE = { keepsake: "kept" };
const COMMITS = ["trade", "transaction", "purchase"] as const;
const CLICK_SECONDS = 0.1;
/** Enough to outlast the commit, and then a call of the example's own. */
const CLICKS_AFTER_COMMIT = 30;
const SETTLE_SECONDS = 40;
/** A load does not wait for the escrow requests that it finds. */
const REQUEST_SECONDS = 5;

/** Who leaves, and when: during the commit, or in what the first clicks after it have begun. */
type Leaving = readonly [who: "nobody" | "ann" | "bob", when: "during" | "after"];
const LEAVINGS: ReadonlyArray<Leaving> = [
	["nobody", "during"],
	["ann", "during"],
	["bob", "during"],
	["ann", "after"],
	["bob", "after"],
];

const pay = (data: Data, coins: number): Data => ({ ...data, coins: data.coins + coins });

/** A server with one example on it, which an impatient player visits round after round. */
export class Stage {
	private readonly cloud = new Cloud();
	private readonly server: GameServer = this.cloud.startServer({ scripts: false });
	private readonly library: Library;
	private readonly started: Started;
	private readonly banks: DataDriver<{ bank: number }>;
	private readonly listings: DataDriver<Listing>;
	private readonly listItem: Message<Listing>;
	private users = 0;

	/** `module` is one of those that `test/node/integration/docs/impatient.long.test.ts` makes. */
	public constructor(language: Language, module: string) {
		const { server } = this;
		// Ann leaves while Roblox still asks for her purchase.
		this.cloud.expectWarning("purchase_deferred");
		// That sample is wrong on purpose.
		if (module === `${language}/faultyGift`) this.cloud.expectWarning("edit_rejected");
		// That sample logs the error of each click that comes too early or too late.
		if (module === `${language}/deposit`)
			for (const text of ["is in another trade", "was released"]) this.cloud.expectWarning(text);
		const Baton = libraryOf(server, language);
		const start = server.require<(names: ServerNames) => Started>(`ServerScriptService/Game/${module}`);
		this.library = Baton;
		this.started = server.run(() => {
			const playerData = new Baton.DataDriver({ name: "Players", defaults: NOTHING });
			const started = start({ Baton, playerData, payment: playerData.message("proceeds", pay) });
			if (started.playerData === playerData) playerData.attach();
			return started;
		});
		this.banks = server.run(() => new Baton.DataDriver({ name: "Banks", defaults: { bank: 0 } }));
		this.listings = server.run(() => new Baton.DataDriver({ name: "Listings", defaults: { seller: 0, price: 0 } }));
		this.listItem = server.run(() => this.listings.message("list", (_, listing: Listing) => listing));
	}

	/** Plays every kind of commit with every way to leave. Returns a line for each round that ended wrongly. */
	public play(scene: Scene): Array<string> {
		const start = { ann: { ...NOTHING, ...scene.ann }, bob: { ...NOTHING, ...scene.bob } };
		const untouched = scene.look({ ...start, clicks: 0, joins: 0, banked: 0, listed: 0 }).join(", ");
		const wanted = scene.wanted.join(", ");
		const faults = new Array<string>();
		for (const commit of COMMITS) {
			for (const [who, when] of LEAVINGS) {
				const found = scene.look(this.playRound(scene, commit, [who, when])).join(", ");
				if (found === wanted || (found === untouched && scene.mayWait === true && who !== "nobody")) continue;
				faults.push(`${who} leaves ${when} a ${commit}: ${found} instead of ${wanted}`);
			}
		}
		return faults;
	}

	private playRound(scene: Scene, commit: (typeof COMMITS)[number], [who, when]: Leaving): Found {
		const { cloud, server } = this;
		const { playerData, click } = this.started;
		const round = this.openRound(scene);
		const { ann, bob, names } = round;
		const cid = this.join({ coins: 1 });
		const before = this.countShared();
		let [clicks, joins, clicksAfter, isCommitted] = [0, 0, 0, false];
		const counting = server.run(() => playerData.onReady.connect(() => (joins += 1)));
		server.server.spawn(() => {
			assert(this.payCoin(commit, cid, round), `the ${commit} has failed`);
			isCommitted = true;
		});
		while (clicksAfter < CLICKS_AFTER_COMMIT && ann.isPlaying()) {
			assert(clicks < 600, `the ${commit} does not end`);
			if (scene.click !== undefined) scene.click(round);
			else server.server.spawn(() => click!(names));
			clicks += 1;
			if (isCommitted) clicksAfter += 1;
			cloud.wait(CLICK_SECONDS);
			if (who !== "nobody" && (when === "during" ? clicks : clicksAfter) === 2) round[who].leave();
		}
		for (const client of [ann, bob, cid]) if (client.isPlaying()) client.leave();
		cloud.wait(SETTLE_SECONDS);
		counting.disconnect();
		const after = this.countShared();
		const shared = { banked: after.banked - before.banked, listed: after.listed - before.listed };
		return { ann: this.load(ann), bob: this.load(bob), clicks, joins, ...shared };
	}

	private openRound(scene: Scene): Round {
		const { server } = this;
		const { playerData } = this.started;
		const ann = this.join({ ...scene.ann, coins: (scene.ann?.coins ?? 0) - 1 });
		const bob = this.join(scene.bob ?? {});
		const [buyer, seller] = [ann, bob].map(({ player }) => playerData.profileOf(player)!);
		const guild = server.run(() => this.banks.lockless(`Bank_${ann.userId}`).unwrap());
		const listing = server.run(() => this.listings.lockless(`Listing_${bob.userId}`).unwrap());
		const players = { player: ann.player, userId: ann.userId, friend: bob.player };
		const owner = buyer as unknown as ClickNames["owner"];
		const names = { ...players, profile: buyer, owner, buyer, seller, guild, listing };
		const round = { server, playerData, ann, bob, names, listItem: this.listItem };
		scene.prepare?.(round);
		return round;
	}

	private join(owned: Partial<Data>): Client {
		const client = this.server.join(++this.users);
		this.cloud.wait(3);
		const profile = this.started.playerData.profileOf(client.player)!;
		this.server.run(() => profile.update((data) => ({ ...data, ...NOTHING, ...KEEPSAKE, ...owned })).unwrap());
		return client;
	}

	/** The commit that Ann clicks into: she gets a coin. Yields. */
	private payCoin(commit: (typeof COMMITS)[number], cid: Client, { playerData, names }: Round): boolean {
		const { trade, transaction, receipts } = this.library;
		const [from, to] = [playerData.profileOf(cid.player)!, names.profile];
		if (commit === "purchase") {
			const receipt = { PlayerId: names.userId, ProductId: 1, PurchaseId: "coin" } as ReceiptInfo;
			return receipts(playerData, { [1]: (data) => pay(data, 1) })(receipt).Name === "PurchaseGranted";
		}
		const result =
			commit === "trade"
				? trade(from, to, (mine, yours) => [pay(mine, -1), pay(yours, 1)])
				: transaction([from, to], (ctx) => {
						ctx.set(from, pay(ctx.get(from), -1));
						ctx.set(to, pay(ctx.get(to), 1));
					});
		return result.unwrap() === "committed";
	}

	/** Unlike a look at the record, a load applies waiting messages and settles open requests; unlike a join, it gives no bonus. */
	private load({ userId }: Client): Data {
		const profile = this.server.run(() => this.started.playerData.load(userId).unwrap());
		this.cloud.wait(REQUEST_SECONDS);
		this.server.run(() => profile.release().unwrap());
		assert("keepsake" in profile.data, "the example has erased a field that it does not know of");
		return profile.data;
	}

	private countShared(): Pick<Found, "banked" | "listed"> {
		const counts = { banked: 0, listed: 0 };
		for (const store of ["Banks", "Guilds", "Listings", "Stalls"].map((name) => this.cloud.store(name))) {
			for (const key of store.keys()) {
				const data = store.get<{ Data?: { bank?: number; item?: unknown; lots?: Array<defined> } }>(key)?.Data;
				counts.banked += data?.bank ?? 0;
				if (data?.item !== undefined) counts.listed += 1;
				counts.listed += data?.lots?.size() ?? 0;
			}
		}
		return counts;
	}
}
