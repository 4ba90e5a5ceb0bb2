import { FaultEffect } from "../../../kit/cloud/faults";
import { SeededRandom } from "../../../kit/cloud/random";
import { ServiceName } from "../../../kit/cloud/latency";
import { ShutdownOrder } from "../../../kit/cloud/server";
import { World } from "../../../kit/cloud/world";
import { isHeld } from "../../../src/session/state";
import { coreOf } from "../../specs/session/inside";
import { GameSize } from "./gameSize";
import { Game, guildOf, keyOf, Lobby, userOf } from "./lobby";
import { Operation } from "../oracle/commitChecker";
import { Profile } from "../../../src/session/profile";
import { Transactable } from "../../../src/transaction/context";
import { Holdings } from "./holdings";
import { editBurst } from "./editBurst";
import { JOURNALS } from "../common/faultPlan";

const orders: ReadonlyArray<ShutdownOrder> = ["removingFirst", "closeFirst", "closeOnly", "interleaved"];
const services: ReadonlyArray<ServiceName | undefined> = ["DataStore", "Messaging", "MemoryStore", undefined];
const HOUR = 3600;
/** The length of an outage that outlasts a trade's retries of its decision. */
const UNDECIDED_SECONDS = 35;
/** The index in `tempers` of the first server event. The players' actions come before it. */
const FIRST_OF_SERVERS = 24;

/** An action or event, with its relative frequency. */
type Chance = readonly [weight: number, happen: () => void];

/** Draws and performs the player actions and server events of the main game. */
export class Workload {
	private readonly random: SeededRandom;
	/** The share of servers that run without handoff, as an older build does. */
	private readonly olderShare: number;
	/** The share of servers that run with `tails: false`. */
	private readonly taillessShare: number;
	/** This seed's multiplier for the weight of each action and event, so that some never occur and some dominate. */
	private readonly tempers = new Array<number>();
	/** The share of trades and transactions that a crash, partition, freeze or shutdown interrupts. */
	private readonly ambushShare: number;
	/** True if another server may recover a trade while it is still running. */
	private readonly overtakes: boolean;
	private events = 0;
	private isOver = false;

	public constructor(
		private readonly world: World,
		private readonly rules: Game,
		private readonly size: GameSize,
	) {
		this.random = rules.random;
		this.ambushShare = this.random.chance(0.4) ? 0 : this.random.between(0.05, 0.4);
		this.overtakes = this.random.fork("overtakes").chance(0.3);
		this.olderShare = this.random.chance(0.3) ? 0.4 : 0;
		this.taillessShare = rules.bulk !== undefined && this.random.chance(0.2) ? 0.5 : 0;
		// Index 1 is for joins. They keep their weight, since nothing else can happen without them.
		this.tempers.push(1, 1);
		for (let index = 2; index < FIRST_OF_SERVERS + 10; index++) {
			const roll = this.random.fraction();
			this.tempers.push(roll < 0.15 ? 0 : roll < 0.7 ? 1 : this.random.between(1, 6));
		}
	}

	/** Returns the servers that still accept players. */
	public open(): Array<Lobby> {
		return this.rules.lobbies.filter((lobby) => lobby.server.alive && !lobby.closing);
	}

	/** Starts a server, whose clock may be wrong. */
	public startLobby(handoff = this.rules.isCalm || !this.random.chance(this.olderShare)): Lobby {
		const ahead = this.random.between(-HOUR, HOUR);
		const skew =
			this.random.chance(0.5) && this.rules.injections.happens("skew", `a clock ahead by ${ahead} s`) ? ahead : 0;
		const hasTails = this.isOver || this.taillessShare === 0 || !this.random.chance(this.taillessShare);
		const lobby = new Lobby(this.rules, { skew }, handoff, hasTails);
		this.rules.lobbies.push(lobby);
		this.maybeDrift(lobby);
		return lobby;
	}

	/** Sometimes makes a server's clock drift, by up to an hour over the whole game. */
	private maybeDrift({ server }: Lobby): void {
		const random = this.random.fork(`drift of ${server.name}`);
		if (!this.rules.isRich || !random.chance(0.3)) return;
		const rate = random.between(-HOUR, HOUR) / this.size.seconds;
		if (this.rules.injections.happens("drift", `a clock of ${server.name} that drifts by ${rate}`))
			server.driftClock(rate);
	}

	/** Plays random actions and events. Yields for the length of the game. */
	public play(): void {
		const { world, random } = this;
		const { seconds, pace, servers } = this.size;
		const over = world.now() + seconds;
		let rushAt = this.rules.bulk !== undefined ? random.between(5, 20) : math.huge;
		while (world.now() < over) {
			world.wait(random.between(0, pace));
			while (this.open().size() < servers) this.startLobby();
			if (world.now() >= rushAt) {
				this.gather(random.fork(`rush ${rushAt}`));
				rushAt = world.now() + random.between(10, math.max(30, seconds / 3));
				continue;
			}
			if (random.chance(0.93)) this.pick(this.ofPlayers(), 1);
			else this.pick(this.ofServers(), FIRST_OF_SERVERS);
		}
		this.isOver = true;
	}

	/**
	 * Moves users to one server for a burst of edits. Often yields until the burst is over, so that no other action's
	 * save shortens their tails.
	 */
	private gather(random: SeededRandom): void {
		const lobby = this.anyOpen();
		for (let count = random.integer(1, 6); count > 0; count--) {
			const userId = random.integer(1, this.size.users);
			if (lobby.playersOf(userId).isEmpty()) this.hop(lobby, userId);
		}
		const seconds = editBurst(this.rules, lobby, random, () => this.isOver);
		if (random.chance(0.6)) this.world.wait(seconds + 0.1);
	}

	private ofPlayers(): ReadonlyArray<Chance> {
		const { random, world } = this;
		const userId = random.integer(1, this.size.users);
		const lobby = this.anyOpen();
		const here = lobby.playersOf(userId);
		const player = here[0] as Player | undefined;
		const home = this.open().find((each) => each.playersOf(userId).size() > 0);
		const at = (each: Lobby | undefined, action: (where: Lobby, who: Player) => void) => (): void => {
			const who = each?.playersOf(userId)[0];
			if (each !== undefined && who !== undefined) action(each, who);
		};
		const calm = this.rules.isCalm;
		return [
			[player === undefined ? 4 : 0, () => this.hop(lobby, userId)],
			[player === undefined ? 0 : 1, () => lobby.join(userId)],
			[
				player === undefined ? 0 : 2,
				() => {
					lobby.leave(player!);
					lobby.join(userId);
				},
			],
			[2, at(home, (each, who) => each.leave(who))],
			[10, at(home, (each, who) => each.server.spawn(() => each.earn(who)))],
			[5, at(home, (each, who) => each.server.spawn(() => each.save(who)))],
			[2, at(home, (each, who) => this.teleport(each, who, lobby))],
			[1, () => lobby.server.spawn(() => lobby.peek(userId))],
			[
				calm ? 0 : 0.7,
				() => {
					const hold = random.between(0, 20);
					const waits = random.chance(0.6);
					const heeds = random.chance(0.7);
					const key = random.chance(0.2) && this.size.guilds > 0 ? this.anyGuild() : keyOf(userId);
					lobby.server.spawn(() => lobby.loadByHand(key, waits, hold, heeds));
				},
			],
			[16, () => this.trade(this.anyOpen())],
			[this.size.guilds > 0 ? 4 : 0, () => lobby.lockless.pay(this.anyGuild())],
			[
				this.size.guilds > 0 ? 2 : 0,
				() => {
					const [key, closes] = [this.anyGuild(), random.chance(0.15)];
					lobby.server.spawn(() => lobby.lockless.save(key, closes));
				},
			],
			[
				this.size.guilds > 0 ? 1 : 0,
				() => {
					const [key, peeks] = [this.anyGuild(), random.chance(0.3)];
					lobby.server.spawn(() => (peeks ? lobby.lockless.peek(key) : lobby.lockless.fetch(key)));
				},
			],
			[6, () => this.transact(this.anyOpen())],
			[this.hasUnknownTrade() ? 8 : 0, () => this.tradeAgain()],
			[3, at(home, (each, who) => this.buy(each, who))],
			[2, () => this.askAgain()],
			[0.3, () => world.wait(random.between(0, 20))],
			[lobby.letter !== undefined ? 6 : 0, () => this.write(lobby)],
			[lobby.letter !== undefined ? 2 : 0, () => this.writeOnce()],
		];
	}

	private ofServers(): ReadonlyArray<Chance> {
		const { world } = this;
		const lobby = this.anyOpen();
		const { server } = lobby;
		const rough = this.rules.isCalm ? 0 : 1;
		// Each event has its own random stream, so that skipping one does not change the others.
		this.events += 1;
		const random = this.random.fork(`event ${this.events}`);
		const event = (what: string, happen: () => void) => (): void => {
			if (this.rules.injections.happens(what, `${what} of ${server.name}`)) happen();
		};
		return [
			[1, event("shutdown", () => this.shutDown(lobby, orders[random.integer(0, orders.size() - 1)]))],
			[1, event("clock step", () => server.stepClock(random.between(-HOUR, HOUR)))],
			[rough, event("crash", () => server.crash())],
			[rough * 0.5, event("crash at a step", () => server.crashAtStep(random.integer(1, 300)))],
			[rough, event("pause", () => this.pause(lobby, random.between(0.1, random.chance(0.3) ? 90 : 15)))],
			[
				rough,
				event("partition", () => {
					const service = services[random.integer(0, 3)];
					this.partition(lobby, service, random.between(0.1, random.chance(0.2) ? 320 : 40));
				}),
			],
			[rough * 0.5, event("presence lost", () => world.services.memory.memory.flush())],
		];
	}

	/** Starts a trade between two users of a server. */
	private trade(lobby: Lobby): void {
		const profiles = this.shuffled(lobby.openProfiles());
		if (profiles.size() < 2) return;
		const pair = profiles.filter((_, index) => index < 2);
		if (this.maybeLeaveUndecided(lobby, pair)) return;
		if (this.maybeAmbush(lobby, pair)) this.maybeHoldBack(lobby, pair);
		else this.maybeOvertake(lobby, pair);
		lobby.server.spawn(() => lobby.commits.trade(profiles[0], profiles[1]));
		this.maybeClick(lobby, profiles);
	}

	/**
	 * Sometimes starts a trade whose decision is not acknowledged, and repeats it afterwards. Yields meanwhile, since a
	 * trade with dependent edits never returns `undecided`. Returns false if it did nothing.
	 */
	private maybeLeaveUndecided({ server, commits }: Lobby, [a, b]: ReadonlyArray<Profile<Holdings>>): boolean {
		const { rules, world } = this;
		const random = this.random.fork(`undecided ${world.now()}`);
		if (rules.isCalm || [a, b].some((each) => isHeld(coreOf(each).state)) || !random.chance(0.04)) return false;
		const effect = random.chance(0.5) ? "failBefore" : "loseAnswer";
		if (!rules.injections.happens("undecided", `${effect} of ${server.name}'s decision of a trade`)) return false;
		const fault = world.faults.add({ service: "DataStore", server, keyPrefix: JOURNALS, nth: 2, effect });
		server.spawn(() => commits.trade(a, b));
		world.wait(UNDECIDED_SECONDS);
		fault.remove();
		// The first round only brings both users back to one server.
		for (let round = 0; round < 2 && !this.open().isEmpty(); round++) {
			this.tradeAgain();
			world.wait(5);
		}
		return true;
	}

	/** Starts a transaction between up to five users and guilds of a server. */
	private transact(lobby: Lobby): void {
		const { random } = this;
		const wallets = this.shuffled(lobby.openProfiles());
		const max = random.chance(0.7) ? 2 : 3;
		const chosen = new Array<Profile<Holdings> | string>();
		for (let index = 0; index < math.min(max, wallets.size()); index++) {
			if (random.chance(0.8)) chosen.push(wallets[index]);
		}
		const guilds = this.size.guilds > 0 ? random.integer(0, math.min(2, this.size.guilds)) : 0;
		for (let id = 1; id <= guilds; id++) chosen.push(guildOf(id));
		if (chosen.isEmpty()) return;
		const parties = new Array<Transactable<Holdings>>();
		for (const each of this.shuffled(chosen)) {
			const profile = typeIs(each, "string") ? lobby.lockless.profile(each) : each;
			if (profile !== undefined) parties.push(profile);
		}
		if (parties.isEmpty()) return;
		const changes = random.chance(0.75) ? parties.size() : random.integer(0, parties.size());
		const config = random.chance(0.6)
			? {}
			: {
					// A lease that expires during its transaction's own calls is a fault, so calm games get at least
					// 5 s.
					lockTtlSeconds: math.max(random.integer(1, 20), this.rules.isCalm ? 5 : 1),
					ttlSeconds: random.integer(1, 90),
					retryAttempts: random.integer(1, 5),
				};
		this.maybeAmbush(lobby, wallets);
		const getters = new Array<string>();
		if (lobby.letter !== undefined && random.chance(0.3)) {
			for (let count = random.integer(1, 2); count > 0; count--) getters.push(this.anyGetter());
		}
		lobby.server.spawn(() => lobby.commits.transact(parties, changes, config, getters));
		this.maybeClick(lobby, wallets);
	}

	private buy(lobby: Lobby, player: Player): void {
		lobby.server.spawn(() => lobby.commits.buy(player.UserId));
		this.maybeClick(
			lobby,
			lobby.openProfiles().filter((each) => each.player === player),
		);
	}

	/**
	 * Sometimes makes the first three of these users edit ten times a second as a commit begins. One may then save or
	 * leave.
	 */
	private maybeClick(lobby: Lobby, profiles: ReadonlyArray<Profile<Holdings>>): void {
		this.events += 1;
		const random = this.random.fork(`event ${this.events}`);
		if (profiles.isEmpty() || !random.chance(0.3)) return;
		const { server } = lobby;
		const from = random.chance(0.6) ? 0 : random.between(0, 2);
		const last = random.integer(0, 4);
		for (let click = 0; click <= last; click++) {
			const userId = userOf(profiles[random.integer(0, math.min(2, profiles.size() - 1))].key);
			server.task.delay(from + click * 0.1, () => {
				const [player] = lobby.playersOf(userId);
				if (player === undefined || this.isOver) return;
				lobby.earn(player);
				if (click < last) return;
				if (random.chance(0.2)) return lobby.leave(player);
				if (random.chance(0.2)) lobby.save(player);
			});
		}
	}

	/** Sends a few messages to a random user or guild, wherever it is loaded. */
	private write({ server, messages }: Lobby): void {
		const { random } = this;
		const key = this.anyGetter();
		const waitSeconds = random.chance(0.2) ? random.integer(1, 10) : 0;
		for (let count = random.integer(1, 3); count > 0; count--) server.spawn(() => messages.send(key, waitSeconds));
	}

	/** Sends the same message from several servers. It must be applied only once. */
	private writeOnce(): void {
		const { random, world } = this;
		const senders = this.shuffled(this.open().filter((each) => each.letter !== undefined));
		const [{ server }] = senders;
		const letter = this.rules.oracle.letters.begin({ key: this.anyGetter(), server, isPlain: false });
		for (const sender of [...senders, senders[0]]) {
			world.after(random.between(0, random.chance(0.5) ? 1 : 60), () => {
				if (!this.isOver && sender.server.alive) sender.server.spawn(() => sender.messages.sendAgain(letter));
			});
		}
	}

	/**
	 * Sometimes crashes, partitions, freezes or shuts down a server during the commit that it begins now, and makes
	 * these users join other servers. Returns false if it did nothing.
	 */
	private maybeAmbush(lobby: Lobby, profiles: ReadonlyArray<Profile<Holdings>>): boolean {
		this.events += 1;
		const random = this.random.fork(`event ${this.events}`);
		const { rules, world } = this;
		const { server } = lobby;
		if (rules.isCalm || !random.chance(this.ambushShare)) return false;
		const mishaps: ReadonlyArray<readonly [string, () => void]> = [
			["crash", () => server.crash()],
			["crash at a step", () => server.crashAtStep(random.integer(1, 60))],
			["partition", () => this.partition(lobby, "DataStore", random.between(5, 70))],
			["partition", () => this.partition(lobby, undefined, random.between(5, 70))],
			["pause", () => this.pause(lobby, random.between(11, 60))],
			["pause", () => this.pause(lobby, random.between(11, 60))],
			["shutdown", () => this.shutDown(lobby, orders[random.integer(0, orders.size() - 1)])],
		];
		const [what, happen] = mishaps[random.integer(0, mishaps.size() - 1)];
		if (!rules.injections.happens(`ambush: ${what}`, `${what} of ${server.name} in the middle of an operation`))
			return false;
		world.after(random.between(0, 2), () => {
			// Inject no fault after the faults have ended.
			if (!this.isOver) happen();
		});
		for (const { key } of profiles) {
			const userId = userOf(key);
			const joins = random.chance(0.4) ? 2 : 1;
			const others = this.shuffled(this.open().filter((each) => each !== lobby));
			for (let index = 0; index < math.min(joins, others.size()); index++) {
				const to = others[index];
				const goesOn = (): void => this.arrive(to, userId);
				if (random.chance(0.8)) world.after(random.between(0, random.chance(0.5) ? 3 : 25), goesOn);
			}
		}
		return true;
	}

	/** Sometimes fails or delays the writes of the trade that begins now, to one participant or to the journal. */
	private maybeHoldBack({ server }: Lobby, pair: ReadonlyArray<Profile<Holdings>>): void {
		const random = this.random.fork(`event ${this.events}`).fork("held back");
		if (!random.chance(0.5)) return;
		const key = random.chance(0.5) ? pair[random.integer(0, 1)].key : undefined;
		const effects: ReadonlyArray<FaultEffect> = ["failBefore", "loseAnswer", "landLate", "delay"];
		const effect = effects[random.integer(0, effects.size() - 1)];
		const what = `${effect} of ${server.name}'s writes of ${key ?? "a journal"}`;
		if (!this.rules.injections.happens("held back", what)) return;
		const handle = this.world.faults.add({
			service: "DataStore",
			op: "UpdateAsync",
			server,
			...(key !== undefined ? { key } : { keyPrefix: JOURNALS }),
			nth: random.integer(1, 2),
			count: random.integer(1, 12),
			effect,
			seconds: random.between(5, 60),
		});
		this.world.after(60, () => handle.remove());
	}

	/**
	 * Sometimes makes another server recover the trade that begins now, while its coordinator is still running and
	 * before its second prepare arrives. One user joins that server, while this one's heartbeats fail and its writes to
	 * the other user's record are slow.
	 */
	private maybeOvertake(lobby: Lobby, [moving, staying]: ReadonlyArray<Profile<Holdings>>): void {
		const random = this.random.fork(`event ${this.events}`).fork("overtaken");
		const { server } = lobby;
		const others = this.open().filter((each) => each !== lobby);
		const isBusy = [moving, staying].some((profile) => isHeld(coreOf(profile).state));
		const beats = this.rules.oracle.checker(moving.key).record?.Lock?.Presence === true;
		if (this.rules.isCalm || !this.overtakes || isBusy || !beats || others.isEmpty() || !random.chance(0.4)) return;
		const what = `${moving.key} is traded on ${server.name} and joins elsewhere`;
		if (!this.rules.injections.happens("overtaken", what)) return;
		const late = this.world.faults.add({
			service: "DataStore",
			op: "UpdateAsync",
			server,
			key: staying.key,
			effect: "delay",
			stage: "arrive",
			seconds: random.between(14, 19),
		});
		this.world.after(random.between(15, 25), () => late.remove());
		this.partition(lobby, "MemoryStore", random.between(10, 40));
		const to = others[random.integer(0, others.size() - 1)];
		this.world.after(random.between(0, 3), () => this.arrive(to, userOf(moving.key)));
	}

	private pause(lobby: Lobby, seconds: number): void {
		const { server } = lobby;
		if (server.runner.paused) return;
		server.pause();
		this.world.after(seconds, () => server.resume());
	}

	private partition({ server }: Lobby, service: ServiceName | undefined, seconds: number): void {
		server.partition(service);
		this.world.after(seconds, () => server.heal(service));
	}

	/** Repeats an undecided trade on a server that has both users. If there is none, moves them to one server. */
	private tradeAgain(): void {
		const open = this.rules.oracle.operations.all.filter(
			({ kind, told }) => kind === "trade" && told === "unknown",
		);
		const operation = open[this.random.integer(0, math.max(0, open.size() - 1))] as Operation | undefined;
		if (operation === undefined) return;
		for (const lobby of this.open()) {
			const profiles = operation.keys.map((key) => lobby.openProfiles().find((each) => each.key === key));
			const [a, b] = profiles;
			if (a !== undefined && b !== undefined) {
				lobby.server.spawn(() => lobby.commits.tradeAgain(operation, a, b));
				return;
			}
		}
		const place = this.anyOpen();
		for (const key of operation.keys) {
			const userId = userOf(key);
			if (place.playersOf(userId).isEmpty()) this.hop(place, userId);
		}
	}

	/** Returns true if an undecided trade is waiting to be repeated. */
	private hasUnknownTrade(): boolean {
		return this.rules.oracle.operations.all.some(({ kind, told }) => kind === "trade" && told === "unknown");
	}

	/** Repeats the receipt of a purchase on its user's server, as Roblox may even after it is granted. */
	private askAgain(): void {
		const bought = this.rules.oracle.operations.all.filter(({ kind }) => kind === "purchase");
		const open = bought.filter(({ told }) => told === undefined);
		const list = this.random.chance(0.8) && !open.isEmpty() ? open : bought;
		const operation = list[this.random.integer(0, math.max(0, list.size() - 1))] as Operation | undefined;
		if (operation === undefined) return;
		for (const lobby of this.open()) {
			const isHere = lobby.server.players().some(({ UserId }) => keyOf(UserId) === operation.keys[0]);
			if (isHere) return lobby.server.spawn(() => lobby.commits.ask(operation));
		}
	}

	/** Joins the user to `to`. They leave their other servers before that, right after, later, or never. */
	private hop(to: Lobby, userId: number): void {
		const { random } = this;
		const others = this.open().filter((each) => each !== to && each.playersOf(userId).size() > 0);
		const how = random.integer(1, 4);
		const leaveAll = (): void => {
			for (const each of others) for (const player of each.playersOf(userId)) each.leave(player);
		};
		if (how === 1) leaveAll();
		to.join(userId);
		if (how === 2) leaveAll();
		if (how === 3) this.world.after(random.between(0, 5), leaveAll);
	}

	private teleport(from: Lobby, player: Player, to: Lobby): void {
		const goes = this.random.chance(0.6) && to !== from;
		const arrive = (): void => {
			from.leave(player);
			this.arrive(to, player.UserId);
		};
		from.server.spawn(() => from.teleport(player, goes ? arrive : undefined));
	}

	/** Joins a user, unless the workload is over, since that user would then never leave. */
	public arrive(to: Lobby, userId: number): void {
		if (!this.isOver && to.server.alive && !to.closing) to.join(userId);
	}

	private shutDown(lobby: Lobby, order: ShutdownOrder): void {
		if (lobby.server.runner.paused) return;
		lobby.closing = true;
		coroutine.wrap(() => lobby.server.shutdown({ order }))();
	}

	private anyGetter(): string {
		const isGuild = this.size.guilds > 0 && this.random.chance(0.2);
		return isGuild ? this.anyGuild() : keyOf(this.random.integer(1, this.size.users));
	}

	private anyGuild(): string {
		return guildOf(this.random.integer(1, this.size.guilds));
	}

	private shuffled<V extends defined>(list: ReadonlyArray<V>): Array<V> {
		const left = [...list];
		const drawn = new Array<V>();
		while (!left.isEmpty()) drawn.push(left.remove(this.random.integer(0, left.size() - 1))!);
		return drawn;
	}

	private anyOpen(): Lobby {
		const open = this.open();
		return open[this.random.integer(0, open.size() - 1)];
	}

	private pick(chances: ReadonlyArray<Chance>, firstTemper: number): void {
		const weights = chances.map(([weight], index) => weight * this.tempers[firstTemper + index]);
		let total = 0;
		for (const weight of weights) total += weight;
		let roll = this.random.between(0, total);
		for (let index = 0; index < chances.size(); index++) {
			roll -= weights[index];
			if (weights[index] > 0 && roll < 0) return chances[index][1]();
		}
	}
}
