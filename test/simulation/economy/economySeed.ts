import { Fault, FaultEffect } from "../../../kit/cloud/faults";
import { SeededRandom } from "../../../kit/cloud/random";
import { Server } from "../../../kit/cloud/server";
import { World } from "../../../kit/cloud/world";
import { EscrowOutcome, Profile, Result, transaction } from "../../../src";
import { Terms } from "../judge/edit";
import { Judge } from "../judge/judge";
import { keyOf } from "../main/lobby";
import { Findings, SideReport } from "../common/sideGame";
import { drawSwitches } from "../common/faultPlan";
import { hasOpenRequest, problemsIn, soldSerials, statusOf } from "./audit";
import { APIS, BANK, Bazaar, BazaarOptions, Guest, Order, SWORD_PRICE, Wallet } from "./bazaar";
import { drawWorld } from "../common/platforms";
import { endFaults, RECOVERY_SECONDS, REJOIN_SECONDS } from "../common/recoveryBound";

const KEYS = [BANK, "Stall_1", "Stall_2"];
const LOT_PRICE = 5;
const EFFECTS: ReadonlyArray<FaultEffect> = [
	"failBefore",
	"loseAnswer",
	"landLate",
	"loseCommit",
	"duplicate",
	"conflict",
	"throttle",
	"hang",
	"delay",
	"crashBefore",
	"crashAfter",
];

function pick<T extends defined>(random: SeededRandom, list: ReadonlyArray<T>): T {
	return list[random.integer(0, list.size() - 1)];
}

/** Returns the escrow steps that a wallet has, each as its request's tag followed by its letter. */
function stepsIn({ log }: Readonly<Wallet>): Array<string> {
	const steps = new Array<string>();
	for (const [tag, letters] of pairs(log)) for (const letter of letters) steps.push(tag + letter);
	return steps;
}

/** Impatient players of a {@link Bazaar}, who change servers while those freeze, crash and shut down. */
class Fair {
	private readonly world: World;
	private readonly edits: Judge;
	private readonly terms: Terms;
	/** For each tag, the key of the player who made the request. */
	private readonly keys = new Map<string, string>();
	private readonly told = new Map<string, string>();
	private readonly options: Required<Pick<BazaarOptions, "api" | "count" | "shards" | "onStep">>;
	private readonly users: ReadonlyArray<number>;
	private readonly isCalm: boolean;
	private readonly bazaars = new Array<Bazaar>();
	private readonly seats = new Map<number, { readonly bazaar: Bazaar; readonly guest: Guest }>();
	private readonly items: ReadonlyArray<string>;
	private readonly profiles = new Set<object>();
	private tags = 0;
	private isOver = false;

	public constructor(
		private readonly findings: Findings,
		private readonly random: SeededRandom,
	) {
		const api = pick(random, APIS);
		const onStep = (server: Server, tag: string, step: string): void => {
			this.edits.made(server, this.keys.get(tag)!, tag + step, this.terms);
		};
		this.world = findings.world;
		this.edits = new Judge(this.world, { stores: ["Players"], idsOf: stepsIn }, findings);
		this.terms = { kind: "session", hasTails: true, isDropIn: api.sub(1, 7) === "Profile" };
		this.options = { api, count: random.integer(1, 25), shards: random.integer(1, 4), onStep };
		this.users = new Array<number>(random.integer(2, 6), 0).map((_, index) => index + 1);
		this.items = this.users.map((user) => `item${user}`);
		this.isCalm = random.chance(0.2);
	}

	/** Plays the game. Yields. */
	public play(): void {
		const { world, random } = this;
		for (const _ of $range(1, random.integer(2, 4))) this.bazaars.push(new Bazaar(world, this.options));
		for (const user of this.users) {
			const guest = this.bazaars[0].guest(user);
			this.bazaars[0].server.run(() => guest.replace((data) => data.items.push(`item${user}`)));
			guest.leave();
		}
		world.wait(15);
		for (const user of this.users) this.move(user);
		for (const _ of $range(1, random.integer(20, 90))) {
			// The long pause lets the escrows' stored answers age, so that the next writes archive them.
			world.wait(
				random.chance(0.04) ? random.between(100, 250) : random.between(0, random.chance(0.5) ? 0.6 : 4),
			);
			this.act(pick(random, this.users));
			if (!this.isCalm && random.chance(0.15)) this.trouble();
		}
		this.judge();
	}

	private count(what: string): void {
		this.findings.count(`economy: ${what}`);
	}

	/** Returns a server that accepts players. Yields if it has to start one. */
	private anyBazaar(): Bazaar {
		const index = this.random.integer(0, this.bazaars.size() - 1);
		const { server } = this.bazaars[index];
		if (!server.alive || server.closing) this.bazaars[index] = new Bazaar(this.world, this.options);
		return this.bazaars[index];
	}

	/** Joins the user to a server. They may leave their previous one only afterwards. */
	private move(user: number): void {
		const { random, seats } = this;
		const [from, bazaar] = [seats.get(user), this.anyBazaar()];
		seats.delete(user);
		const lag = from?.bazaar !== bazaar && random.chance(0.4) ? random.between(0, 8) : 0;
		from?.bazaar.server.spawn(() => {
			if (lag > 0) from.bazaar.server.task.wait(lag);
			from.guest.leave();
		});
		if (bazaar.server.players().some(({ UserId }) => UserId === user)) return;
		bazaar.server.spawn(() => {
			const guest = this.enter(bazaar, user);
			if (this.isOver || seats.has(user)) guest?.leave();
			else if (guest !== undefined) seats.set(user, { bazaar, guest });
		});
	}

	/** Joins a user on `bazaar`. Yields. */
	private enter(bazaar: Bazaar, user: number): Guest | undefined {
		const since = this.world.now();
		const guest = bazaar.enter(user);
		// A session that is resumed for a rejoining player does not count as a load.
		if (guest === undefined || this.profiles.has(guest.profile)) return guest;
		this.profiles.add(guest.profile);
		this.edits.loaded({ server: bazaar.server, key: keyOf(user), ids: stepsIn(guest.data()), since });
		return guest;
	}

	/** Runs a trade or transaction of these users. Yields. */
	private commit({ server }: Bazaar, guests: ReadonlyArray<Guest>, call: () => unknown, hasSharedKey = false): void {
		const { commits } = this.edits;
		const span = commits.begin(
			server,
			guests.map(({ user }) => keyOf(user)),
			hasSharedKey,
		);
		call();
		commits.answered(span, "put off");
	}

	private act(user: number): void {
		const { random } = this;
		const seat = this.seats.get(user);
		if (seat === undefined || !seat.bazaar.server.alive || random.chance(0.1)) return this.move(user);
		const { bazaar, guest } = seat;
		const { server } = bazaar;
		const draw = random.fraction();
		const other = [...this.seats].find(([id, each]) => id !== user && each.bazaar === bazaar)?.[1].guest;
		if (draw < 0.1 && other !== undefined)
			server.spawn(() => this.commit(bazaar, [guest, other], () => bazaar.trade(guest, other, 3)));
		else if (draw < 0.2) server.spawn(() => guest.replace(() => {}));
		else if (draw < 0.3 && "attach" in bazaar.players)
			server.spawn(() => this.commit(bazaar, [guest], () => this.payByLock(bazaar, guest), true));
		const clicks = random.chance(0.25) ? random.integer(2, 10) : 1;
		for (const click of $range(0, clicks - 1)) {
			const request = this.drawRequest(bazaar, guest);
			server.spawn(() => server.task.delay(click * 0.1, request));
		}
		if (random.chance(0.15)) this.world.after(random.between(0, 2), () => this.leave(user, guest));
	}

	private leave(user: number, guest: Guest): void {
		const seat = this.seats.get(user);
		if (seat?.guest !== guest) return;
		this.seats.delete(user);
		seat.bazaar.server.spawn(guest.leave);
	}

	/** Pays into the bank by a transaction, whose lock and outcome the escrows then have to cope with. Yields. */
	private payByLock({ counters }: Bazaar, guest: Guest): void {
		const [profile, bank] = [guest.profile as Profile<Wallet>, counters.lockless(BANK)];
		if (!bank.success) return;
		transaction([profile, bank.value], (ctx) => {
			if (ctx.get(profile).coins < 1) return false;
			ctx.edit(profile, (data) => (data.coins -= 1));
			ctx.edit(bank.value, (data) => (data.coins += 1));
		});
	}

	private drawRequest(bazaar: Bazaar, { user, profile, data }: Guest): () => void {
		const { random, world, options } = this;
		const kind = pick(random, ["deposit", "withdraw", "list", "buy", "sword", "sword"] as const);
		const tag = `${kind.sub(1, 1)}${++this.tags}`;
		this.keys.set(tag, keyOf(user));
		const stall = KEYS[random.integer(1, 2)];
		const item = kind === "list" ? (data().items[0] ?? "none") : pick(random, this.items);
		const coins = random.integer(1, 40);
		const run = (): Result<EscrowOutcome<unknown>> => {
			if (kind === "sword") return bazaar.sword.run(profile, { tag, coins: SWORD_PRICE });
			const isBank = kind === "deposit" || kind === "withdraw";
			const order: Order = isBank ? { tag, coins } : { tag, coins: LOT_PRICE, item };
			return bazaar[kind].run(profile, isBank ? BANK : stall, order);
		};
		return () => {
			const status = statusOf(run());
			this.told.set(tag, status);
			this.count(status);
			if (kind === "sword" && status === "refused" && soldSerials(world, options.shards).size() < options.count)
				this.findings.broken(tag, "it was told that the sword is sold out");
			if (this.isCalm && status === "undecided") this.findings.broken(tag, "it is undecided in calm");
		};
	}

	private trouble(): void {
		const { random, world } = this;
		const { server } = pick(random, this.bazaars);
		const draw = random.fraction();
		if (!server.alive || server.closing) return;
		if (draw < 0.12) server.crash();
		else if (draw < 0.2) server.spawn(() => server.shutdown());
		else if (draw < 0.28) {
			server.pause();
			world.after(random.between(1, 220), () => server.resume());
		} else if (draw < 0.34) server.stepClock(random.between(-400, 400));
		else if (draw < 0.4)
			world.faults.add({ service: "MemoryStore", effect: "failBefore", until: world.now() + 30 });
		else world.faults.add(this.drawFault(server));
	}

	private drawFault(server: Fault["server"]): Fault {
		const { random, world } = this;
		const effect = pick(random, EFFECTS);
		const isLong = random.chance(0.2);
		return {
			service: "DataStore",
			store: random.chance(0.8) ? pick(random, ["Counters", "CKStock", "Players", "CKAnswers"]) : undefined,
			server: random.chance(0.5) ? server : undefined,
			effect,
			durableOnly: random.chance(0.7),
			lands: random.chance(0.5),
			seconds: random.chance(0.8) ? random.between(0.2, 12) : random.between(12, 250),
			count: isLong && effect.sub(1, 5) !== "crash" ? undefined : random.integer(1, 3),
			until: world.now() + (isLong ? random.between(20, 220) : 60),
		};
	}

	/** Ends the faults, rejoins all users, waits until no request is open, and checks the final state. Yields. */
	private judge(): void {
		const { world, options, users } = this;
		this.isOver = true;
		world.wait(this.random.between(0, 30));
		endFaults(world);
		for (const [user, { guest }] of table.clone(this.seats)) this.leave(user, guest);
		// Wait until the last freeze is over, and the last late write has been applied.
		world.wait(this.isCalm ? 30 : 260);
		const last = new Bazaar(world, options);
		const deadline = world.now() + REJOIN_SECONDS;
		const guests = users.map((user) => {
			for (;;) {
				const guest = last.server.run(() => this.enter(last, user));
				if (guest !== undefined) return guest;
				assert(world.now() < deadline, `user ${user} does not get in`);
				world.wait(20);
			}
		});
		if (users.some((user) => hasOpenRequest(world, user))) this.count("a last visit with open requests");
		world.waitUntil(() => !users.some((user) => hasOpenRequest(world, user)), RECOVERY_SECONDS);
		if (!world.store("CKAnswers").keys().isEmpty()) this.count("games with archived answers");
		const books = {
			wallets: guests.map((guest) => guest.data()),
			counters: KEYS.map((key) => last.counter(key)),
			sold: soldSerials(world, options.shards),
		};
		for (const problem of problemsIn({ ...books, count: options.count, items: this.items, told: this.told }))
			this.findings.broken("the books", problem);
		last.server.shutdown();
		this.edits.finish();
	}
}

/** Plays users who deposit, list, buy and race for a limited sword, under faults of all kinds. */
export function playEconomy(seed: number): SideReport {
	const random = new SeededRandom(seed).fork("economy");
	const world = drawWorld({
		seed,
		profile: random.chance(0.7) ? "live" : "fast",
		maxSeconds: 10_000,
		switches: drawSwitches(random.fork("switches")),
	});
	const findings = new Findings(world);
	return findings.play(`seed ${seed}, with escrows`, () => new Fair(findings, random).play());
}
