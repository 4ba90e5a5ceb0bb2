import { Server } from "../../../kit/cloud/server";
import { World } from "../../../kit/cloud/world";
import { Terms } from "../judge/edit";
import { awaitRecovery, endFaults, REJOIN_SECONDS } from "../common/recoveryBound";
import { Api, Data, enter, Handle, idsOf } from "./apis";
import { Ledger, Wait } from "./ledger";
import { Deed, KEYS, Program, Step, STUDIO_SLOT } from "./program";
import { BROKEN_TEXT, canonical, LARGE, largeBytes, ODD } from "./values";

const isLarge = (id: string): boolean => id.sub(1, 5) === "large";

/** Creates a server's instance of the library. Runs on that server, and may yield. */
export type OpenApi = (server: Server) => Api;

/** How long a player waits for a join before giving up. */
const PATIENCE_SECONDS = 150;
/** The time allowed for retries, and for writes that are applied late. */
const SETTLE_SECONDS = 25;
/** A key's throughput quota is measured over one minute. */
const QUOTA_SECONDS = 60;
const ESCROW_SECONDS = 10;
const EDIT_TRIES = 3;
/** The autosave period of each library. */
export const PERIOD_SECONDS = { ProfileStore: 300, ProfileService: 30 };

interface Host {
	readonly server: Server;
	readonly api: Api;
	/** The last session of each key. */
	readonly seats: Map<string, Seat>;
}

/** A loaded session. */
interface Seat extends Handle {
	readonly server: Server;
	readonly key: string;
	readonly since: number;
	leftAt?: number;
	/** Entries that the game has not copied into `Data` yet. */
	readonly outside: Set<string>;
}

interface Player {
	seat?: Seat;
	joining?: Wait;
	loadCount: number;
}

/** Plays a program on one library, and records the results in its ledger. */
export class Game {
	private readonly hosts = new Map<number, Host>();
	private readonly players = new Map(KEYS.map((key): [string, Player] => [key, { loadCount: 0 }]));
	private readonly world: World;
	/** How many seconds behind its schedule the last step began. */
	private late = 0;
	private faultsEndAt = 0;

	public constructor(
		private readonly program: Program,
		private readonly openApi: OpenApi,
		private readonly ledger: Ledger,
	) {
		this.world = ledger.world;
	}

	/** Plays all steps, none before its time in `schedule`, so that a faster library meets the same faults. Yields. */
	public play(schedule?: ReadonlyArray<number>): void {
		const { world, ledger } = this;
		this.program.steps.forEach((step, index) => {
			const due = schedule?.[index] ?? 0;
			const pause = math.max(step.gap, schedule !== undefined ? due + this.late - world.now() : 0);
			if (pause > 1e-6) world.wait(pause);
			this.late = world.now() - due;
			ledger.times.push(world.now());
			world.trace.note("step", step.id);
			this.act(step);
		});
		world.wait(math.max(0, this.faultsEndAt - world.now()) + SETTLE_SECONDS);
		this.awaitCalls();
		for (const [, player] of this.players) this.abandon(player);
		for (const [slot] of table.clone(this.hosts)) this.stop("shutdown", slot);
		this.readBack();
	}

	/** If a join or receipt is still waiting, ends the faults and checks that it returns. Yields. */
	private awaitCalls(): void {
		const { world, ledger } = this;
		// A receipt whose session has ended is not pending: Roblox repeats it on the next server.
		const isPending = ({ kind, server, key, from, to }: Wait): boolean =>
			to === undefined && server.alive && (kind === "join" || (this.activeSeat(key)?.since ?? math.huge) <= from);
		const pending = () => [...ledger.waits].filter(([, wait]) => isPending(wait));
		// Skip programs with large data, which stays throttled or cannot be saved at all.
		if (pending().isEmpty() || this.program.steps.some(({ kind }) => kind === "large")) return;
		endFaults(world);
		awaitRecovery(world, () => pending().isEmpty());
		for (const [id, { key }] of pending())
			ledger.findings.broken(key, `${id} does not return after the faults have ended`);
	}

	private act(step: Step): void {
		if (step.kind === "join") this.join(step);
		else if (step.kind === "leave") this.leave(this.players.get(step.key)!);
		else if (step.kind === "fault") this.addFault(step);
		else if ("variant" in step) this.perform(step.id, step.kind, step.key, step.variant);
		else if (!("key" in step)) this.stop(step.kind, step.slot);
		else if (step.kind === "message") this.send(step.id, step.key, this.host(step.slot));
		else this.edit(step.id, step.key, this.host(step.slot));
	}

	private host(slot: number): Host {
		const running = this.hosts.get(slot);
		if (running !== undefined) return running;
		const server = this.world.startServer({ isStudio: this.program.hasStudio && slot === STUDIO_SLOT });
		const host = { server, api: server.run(() => this.openApi(server)), seats: new Map<string, Seat>() };
		this.hosts.set(slot, host);
		if (server.platform.isStudio) this.ledger.edits.blind.add(server);
		return host;
	}

	private stop(how: "crash" | "shutdown", slot: number): void {
		const host = this.hosts.get(slot);
		if (host === undefined) return;
		this.hosts.delete(slot);
		if (how === "crash") return host.server.crash();
		for (const [, seat] of host.seats) seat.leftAt ??= this.world.now();
		host.server.shutdown();
	}

	private addFault({ fault, slot, seconds }: Step & { kind: "fault" }): void {
		const server = slot !== undefined ? this.host(slot).server : undefined;
		const to = this.world.now() + seconds;
		this.world.faults.add({ ...fault, server, until: to });
		if (fault.service === "DataStore") this.faultsEndAt = math.max(this.faultsEndAt, to);
	}

	private abandon(player: Player): void {
		if (player.joining !== undefined) player.joining.to ??= player.joining.server.endedAt ?? this.world.now();
		player.joining = undefined;
	}

	private endSession(seat: Seat | undefined): void {
		if (seat?.server.alive !== true || !seat.profile.IsActive()) return;
		seat.leftAt ??= this.world.now();
		seat.server.spawn(seat.leave);
	}

	private leave(player: Player): void {
		this.abandon(player);
		this.endSession(player.seat);
		player.seat = undefined;
	}

	private join({ id, key, slot, leaves, hurries }: Step & { kind: "join" }): void {
		const player = this.players.get(key)!;
		const host = this.host(slot);
		if (leaves) this.leave(player);
		this.endSession(host.seats.get(key));
		this.load(id, key, host, this.program.cancels);
		if (hurries !== true) this.awaitJoin(player, PATIENCE_SECONDS);
	}

	private awaitJoin(player: Player, seconds: number): void {
		const deadline = this.world.now() + seconds;
		this.world.waitUntil(() => player.joining === undefined || this.world.now() >= deadline, math.huge);
		this.abandon(player);
	}

	private load(id: string, key: string, { server, api, seats }: Host, cancels: boolean): void {
		const { world, ledger } = this;
		const player = this.players.get(key)!;
		const wait: Wait = { kind: "join", server, key, from: world.now(), isServed: false };
		this.abandon(player);
		player.seat = undefined;
		player.joining = wait;
		ledger.waits.set(id, wait);
		server.spawn(() => {
			const isGone = (): boolean => player.joining !== wait;
			// The originals do not catch errors from MessagingService.
			const [isAnswered, answer] = pcall(() => api.open(key, cancels ? isGone : undefined));
			wait.returnedAt = world.now();
			const handle = isAnswered ? answer : undefined;
			if (isGone()) return handle?.leave();
			this.abandon(player);
			if (handle === undefined) {
				wait.isRejected = !server.closing;
				return world.trace.note(server.name, `${id} is refused: ${answer}`);
			}
			wait.isServed = true;
			world.trace.note(server.name, `${id} is in`);
			this.checkLoad(id, wait, handle);
			const seat: Seat = { ...handle, key, server, since: world.now(), outside: new Set() };
			player.seat = seat;
			seats.set(key, seat);
			this.listen(id, seat);
		});
	}

	private checkLoad(id: string, { server, key, from }: Wait, handle: Handle): void {
		const { ledger } = this;
		const player = this.players.get(key)!;
		const { Data: data } = handle.profile;
		const ids = idsOf(data);
		ledger.edits.loaded({ server, key, ids, since: from });
		const bought = ids.filter((each) => each.sub(1, 3) === "buy");
		const isTagged = bought.size() === handle.tags.size() && bought.every((each) => handle.tags.has(each));
		if (this.program.library === "ProfileService" && !isTagged) ledger.harm(`purchases and tags differ at ${id}`);
		if (handle.loadCount <= player.loadCount) ledger.harm(`an old SessionLoadCount at ${id}`);
		player.loadCount = handle.loadCount;
		if (data.list !== undefined && data.list.size() !== this.program.yields!.frames + 1)
			ledger.harm(`half a list of ${key}`, `at ${id}`);
	}

	private listen(id: string, seat: Seat): void {
		const { yields } = this.program;
		const { profile, server, outside } = seat;
		const nextFrame = (): number => server.task.wait(0);
		if (profile.IsActive()) seat.takeMessages();
		seat.onEnd(() => {
			// If the game is being told that its lock is lost, its later edits have no guarantee.
			const isLost =
				seat.leftAt === undefined &&
				this.ledger.edits.trail.wasTaken(server, seat.key, seat.since, this.world.now());
			seat.leftAt ??= this.world.now();
			for (const name of [...outside].sort()) this.make(name, seat);
			outside.clear();
			if (yields?.listener !== "end") return;
			for (const _ of $range(1, yields.frames)) nextFrame();
			if (isLost) return enter(profile.Data, `${id}:end`);
			// An ended session is not scanned, so this edit is not logged. The last save must include it.
			this.make(`${id}:end`, seat, { kind: "session", hasTails: false, saveSeconds: 0 });
		});
		if (yields?.listener !== "save") return;
		seat.onSave!(() => {
			const list = [0];
			profile.Data.list = list;
			for (const index of $range(1, yields.frames)) {
				nextFrame();
				list.push(index);
			}
		});
	}

	/** Returns the guarantees that the drop-in gives on a server. */
	private termsOn({ platform }: Server, kind: Terms["kind"] = "session"): Terms {
		const { hasOutside, yields, library } = this.program;
		const hasTails = !hasOutside && !platform.isStudio && yields?.listener !== "save";
		return { kind, hasTails, saveSeconds: PERIOD_SECONDS[library], isDropIn: true };
	}

	private make(id: string, { profile, server, key }: Seat, terms = this.termsOn(server)): void {
		enter(profile.Data, id);
		this.ledger.edits.made(server, key, id, terms);
	}

	private makeThing(id: string, seat: Seat, value: unknown, name = id): void {
		const others = [...seat.profile.Data.things].mapFiltered(([, thing]) =>
			isLarge(thing.id) ? (thing.value as defined) : undefined,
		);
		const bytes = isLarge(id) ? largeBytes([...others, value as defined]) : undefined;
		this.make(id, seat);
		if (value === undefined) return;
		seat.profile.Data.things.set(name, { id, value });
		const terms = { ...this.termsOn(seat.server), bytes, isLargeText: isLarge(id) && typeIs(value, "string") };
		this.ledger.edits.made(seat.server, seat.key, `${id}:thing`, terms);
	}

	private activeSeat(key: string): Seat | undefined {
		const { seat } = this.players.get(key)!;
		return seat?.server.alive === true && seat.profile.IsActive() ? seat : undefined;
	}

	private perform(id: string, deed: Deed, key: string, variant: number): void {
		const seat = this.activeSeat(key);
		if (seat === undefined) return;
		const deeds: Record<Deed, () => void> = {
			earn: () => this.make(id, seat),
			gift: () => {
				const friend = this.activeSeat(KEYS.find((other) => other !== key)!);
				if (friend?.server === seat.server) for (const each of [seat, friend]) this.make(id, each);
			},
			save: () => seat.profile.Save(),
			buy: () => this.buy(id, seat, variant),
			build: () => this.build(id, seat, variant),
			odd: () => this.makeThing(id, seat, ODD[variant % ODD.size()]()),
			large: () => this.makeThing(id, seat, LARGE[variant % LARGE.size()]()),
			brokenText: () =>
				variant % 2 === 0
					? this.makeThing(id, seat, BROKEN_TEXT)
					: this.makeThing(id, seat, 1, id + BROKEN_TEXT),
		};
		seat.server.spawn(deeds[deed]);
	}

	private buy(id: string, seat: Seat, variant: number): void {
		const { ledger, world } = this;
		const wait: Wait = { kind: "receipt", server: seat.server, key: seat.key, from: world.now(), isServed: false };
		ledger.waits.set(id, wait);
		this.make(id, seat);
		wait.isServed = seat.confirm(id, variant);
		wait.to = world.now();
		if (!wait.isServed) return;
		world.trace.note(seat.server.name, `${id} is granted`);
		ledger.edits.confirmed(seat.key, [id]);
		if (!ledger.stored.get(seat.key)!.has(id)) ledger.harm(`${id} is granted before it is stored`);
	}

	/**
	 * Pays for a house, which reaches `Data` only at the session's end or, like an item in an escrow, after a delay.
	 */
	private build(id: string, seat: Seat, variant: number): void {
		const house = `${id}:house`;
		this.make(id, seat);
		seat.outside.add(house);
		if (variant % 2 === 0) return;
		seat.server.task.wait(ESCROW_SECONDS);
		if (seat.outside.delete(house)) this.make(house, seat);
	}

	private send(id: string, key: string, { server, api }: Host): void {
		const { edits } = this.ledger;
		server.spawn(() => {
			edits.made(server, key, id, this.termsOn(server, "message"));
			const [isAnswered, isSent] = pcall(() => api.send(key, id));
			if (isAnswered && isSent) edits.confirmed(key, [id]);
		});
	}

	/** Edits an absent player, like an admin's tool. Only the error signal shows a failure, and then it retries. */
	private edit(id: string, key: string, { server, api }: Host): void {
		const { edits } = this.ledger;
		let isMade = false;
		server.spawn(() => {
			for (const _ of $range(1, EDIT_TRIES)) {
				const readAt = this.world.now();
				let hasFailed = false;
				let connection: RBXScriptConnection | undefined;
				const change = (data: Data): boolean => {
					const { seat, joining } = this.players.get(key)!;
					if (seat !== undefined || joining !== undefined) return false;
					data.log.set(id, 1);
					if (!isMade) edits.made(server, key, id, { kind: "commit", hasTails: false });
					isMade = true;
					connection = api.onError((_, __, failed) => (hasFailed ||= failed === key));
					return true;
				};
				// The view may read an outdated version of the log, so it counts as that much older.
				const seenAt = readAt - this.world.switches.memoryStaleSeconds;
				const isWritten = edits.overwrites(server, key, seenAt, () => api.edit(key, change));
				connection?.Disconnect();
				if (!isWritten) return;
				if (!hasFailed) return edits.confirmed(key, [id]);
			}
		});
	}

	/** Joins all players to a new live server, delivers their messages, and records their final data. Yields. */
	private readBack(): void {
		const { world, ledger } = this;
		endFaults(world);
		world.wait(SETTLE_SECONDS);
		const host = this.host(0);
		for (const key of KEYS) this.load(`the last join of ${key}`, key, host, true);
		for (const [, player] of this.players) this.awaitJoin(player, REJOIN_SECONDS);
		for (const key of KEYS)
			if (!ledger.waits.get(`the last join of ${key}`)!.isServed)
				ledger.findings.broken(key, "nobody gets in after the faults have ended");
		const seats = KEYS.mapFiltered((key) => this.activeSeat(key));
		// ProfileService delivers a message only after a save has locked it.
		for (const { profile } of seats) host.server.spawn(() => profile.Save());
		world.wait(SETTLE_SECONDS);
		// Loading a large record may have used up its key's write quota for the minute, which delays that save.
		if (KEYS.some((key) => ledger.isThrottled(key))) world.wait(QUOTA_SECONDS);
		for (const { key, profile } of seats) {
			ledger.edits.loaded({ server: host.server, key, ids: idsOf(profile.Data), since: world.now() });
			for (const [, { id, value }] of profile.Data.things) {
				if (value === undefined) continue;
				ledger.things.set(id, isLarge(id) ? `${(value as Array<number>).size()} long` : canonical(value));
			}
		}
	}
}
