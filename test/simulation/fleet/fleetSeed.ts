import { Boot } from "../../../bench/peers/openPeer";
import { Desk } from "../../../admin/desk";
import { Fault } from "../../../kit/cloud/faults";
import { SeededRandom } from "../../../kit/cloud/random";
import { World } from "../../../kit/cloud/world";
import { dataStoreBackend } from "../../../src/backend/dataStore";
import { Judge } from "../judge/judge";
import { SeedReport } from "../runSeed";
import { Findings } from "../common/sideGame";
import { History, Library, MAIL, Session, STORE } from "./games";
import { Histories } from "./history";
import { Kind, Member, startMember } from "./member";
import { drawWorld, FOR_ORIGINALS } from "../common/platforms";

/** The rare states that a long search has to reach. */
export const RARE_STATES = [
	"a write beside a void lock",
	"a record taken from a silent old server",
	"a record taken from a stopped Baton server",
	"a record reopened by the desk",
	"a committed trade",
];

const KEYS = ["Player_1", "Player_2"];
const STEPS = 20;
const NEW_KINDS: ReadonlyArray<Kind> = ["dropIn", "driver"];
/** How long after its error a write may still be applied. This is longer than a takeover from a silent server takes. */
const LATE_SECONDS = 70;

interface User {
	readonly key: string;
	at?: { readonly member: Member; readonly session: Session };
	joining?: Member;
}

function named(log: ReadonlyArray<string>): Array<string> {
	return log.filter((entry) => entry !== MAIL);
}

/** Two players on three servers, with and without Baton, and then a rollback. A calm game must lose nothing. */
class Fleet {
	private readonly library: Library;
	private readonly edits: Judge;
	private readonly members = new Array<Member>();
	private readonly users = KEYS.map((key): User => ({ key }));
	/** The last session of each server and key. */
	private readonly sessions = new Map<string, Session>();

	public constructor(
		private readonly world: World,
		private readonly boot: Boot,
		private readonly random: SeededRandom,
		private readonly judge: Histories,
		private readonly isCalm: boolean,
	) {
		this.library = random.chance(0.6) ? "ProfileStore" : "ProfileService";
		this.edits = new Judge(world, { stores: [STORE], idsOf: ({ log }: History) => named(log) }, judge.findings);
	}

	public play(): void {
		const { world, random, judge, members } = this;
		for (const kind of ["old", this.pick(NEW_KINDS), this.pick(NEW_KINDS)] as const) members.push(this.start(kind));
		const faults = this.drawFaults().map((fault) => ({ fault, handle: world.faults.add(fault) }));
		for (let step = 1; step <= STEPS; step++) {
			this.act(step);
			world.wait(random.between(0, random.chance(0.8) ? 2 : 30));
		}
		for (const member of members) if (member.kind !== "old") this.stop(member);
		for (const { fault, handle } of faults) {
			judge.count(`fault ${fault.service} ${fault.effect}`, handle.hits);
			handle.remove();
		}
		this.rollBack();
		judge.finish();
		this.edits.finish();
	}

	private pick<T>(list: ReadonlyArray<T>): T {
		return list[this.random.integer(0, list.size() - 1)];
	}

	private start(kind: Kind): Member {
		const member = startMember(this.world, this.boot, this.library, kind);
		this.world.trace.note(member.server.name, `is ${kind}, for ${this.library}, as ${member.server.jobId}`);
		if (kind === "old") this.edits.blind.add(member.server);
		return member;
	}

	private stop({ server }: Member): void {
		if (!this.isCalm && this.random.chance(0.7)) server.crash();
		else server.shutdown();
	}

	private drawFaults(): ReadonlyArray<Fault> {
		const { random } = this;
		if (this.isCalm) return [];
		const faults = (["loseAnswer", "landLate", "failBefore", "loseCommit", "delay"] as const).map(
			(effect): Fault => ({
				service: "DataStore",
				op: "UpdateAsync",
				effect,
				chance: random.between(0, 0.1),
				seconds: random.between(1, effect === "landLate" ? LATE_SECONDS : 10),
			}),
		);
		return [...faults, { service: "Messaging", op: "Deliver", effect: "drop", chance: this.pick([0, 0.3, 1]) }];
	}

	private act(step: number): void {
		const { random, judge, members, isCalm } = this;
		members.forEach(({ server }, index) => {
			if (!server.alive) members[index] = this.start(this.pick(["old", ...NEW_KINDS]));
		});
		const user = this.pick(this.users);
		const other = this.users.find((each) => each !== user)!;
		const anywhere = this.pick(members);
		const { key, at } = user;
		const roll = random.fraction();
		if (roll < 0.06) return this.stop(at?.member ?? anywhere);
		if (roll < 0.18) {
			return anywhere.server.spawn(() => {
				if (anywhere.send(key, `gift${step}`)) judge.promise(key, `gift${step}`);
			});
		}
		if (roll < 0.36 || at === undefined || !at.member.server.alive || !at.session.isActive()) {
			// Trades need both players on one server.
			const friend = other.joining ?? other.at?.member;
			return this.hop(
				user,
				friend?.trade !== undefined && friend !== at?.member && random.chance(0.6) ? friend : anywhere,
			);
		}
		const { member, session } = at;
		if (roll < 0.7 && member.trade !== undefined && other.at?.member === member) {
			return this.trade(member, session, other.at.session, `trade${step}`);
		}
		member.server.spawn(() => {
			// The original ProfileService hands a lock over during a save, and drops edits made before that save
			// returns.
			const mayDrop = member.kind === "old" && this.library === "ProfileService" && judge.isAskedFor(key);
			const isTaken = session.append(`deed${step}`);
			if (isTaken && isCalm && !mayDrop) judge.promise(key, `deed${step}`);
			if (isTaken && member.kind !== "old") this.edits.made(member.server, key, `deed${step}`);
			if (roll > 0.9 && session.isActive()) session.save();
		});
	}

	private trade({ server, trade }: Member, a: Session, b: Session, entry: string): void {
		const { world, random, judge } = this;
		const asTransaction = random.chance(0.5);
		if (!this.isCalm && random.chance(0.3)) {
			const nth = random.integer(1, 6);
			world.faults.add({ service: "DataStore", server, durableOnly: true, nth, effect: "crashAfter" });
		}
		server.spawn(() => {
			const span = this.edits.commits.begin(server, KEYS);
			const isCommitted = trade!(a, b, entry, asTransaction);
			this.edits.commits.answered(span, isCommitted ? undefined : "put off");
			if (!isCommitted) return;
			judge.count("a committed trade");
			for (const key of KEYS) judge.promise(key, entry);
		});
	}

	/** Moves a user to a server. The previous one may not notice that the player has left, and keep its session. */
	private hop(user: User, member: Member): void {
		const { judge, sessions } = this;
		const { key, at } = user;
		const place = `${member.server.name} ${key}`;
		if (user.joining?.server.alive === true || !member.server.alive) return;
		if (at !== undefined && at.member.server.alive && this.random.chance(0.5))
			at.member.server.spawn(at.session.leave);
		const last = sessions.get(place);
		if (last?.isActive() === true) member.server.spawn(last.leave);
		user.joining = member;
		member.server.spawn(() => {
			const [before, since] = [judge.logOf(key), this.world.now()];
			const session = member.open(key);
			user.joining = undefined;
			judge.count(
				session === undefined
					? `refused by ${member.kind}`
					: `from ${at?.member.kind ?? "outside"} to ${member.kind}`,
			);
			if (session === undefined) return;
			judge.loaded(key, session.log(), before);
			this.edits.loaded({ server: member.server, key, ids: named(session.log()), since });
			sessions.set(place, session);
			user.at = { member, session };
		});
	}

	/** Rolls back to the original library, which must load every player once the desk has reopened their records. */
	private rollBack(): void {
		const { world, judge } = this;
		for (const { server } of this.members) server.shutdown();
		world.wait(LATE_SECONDS + 15);
		const office = world.startServer();
		this.edits.blind.add(office);
		const desk = new Desk(office.platform, { store: STORE, backend: dataStoreBackend });
		for (const key of KEYS) {
			if (office.run(() => desk.reopen(key)).unwrap().state !== "reopened") continue;
			judge.count("a record reopened by the desk");
			if (this.isCalm) judge.broken(`${key} was left closed without a crash`);
		}
		const { server, open } = this.start("old");
		for (const key of KEYS) {
			const since = world.now();
			const session = server.run(() => open(key));
			if (session === undefined) judge.broken(`${key} is refused after the rollback`);
			else this.edits.loaded({ server, key, ids: named(session.log()), since });
		}
	}
}

/** Plays the mixed fleet of a seed. The same seed plays the same game. */
export function playFleet(seed: number, boot: Boot): SeedReport {
	const random = new SeededRandom(seed).fork("fleet");
	const world = drawWorld({
		seed,
		profile: random.chance(0.5) ? "fast" : "live",
		maxSeconds: 3000,
		switches: FOR_ORIGINALS,
	});
	const findings = new Findings(world);
	const judge = new Histories(findings, KEYS);
	const isCalm = random.chance(0.2);
	const { failure, trace } = findings.play(`seed ${seed}, its fleet`, () =>
		new Fleet(world, boot, random, judge, isCalm).play(),
	);
	let serverSeconds = 0;
	for (const { startedAt, endedAt = world.now(), warnings } of world.servers) {
		serverSeconds += endedAt - startedAt;
		const saying = (part: string): number => warnings.filter((text) => text.find(part)[0] !== undefined).size();
		judge.count("a record taken from a silent old server", saying("old_library_crashed"));
		judge.count("a record taken from a stopped Baton server", saying("which has stopped"));
	}
	return {
		seed,
		mood: isCalm ? "calm" : "stormy",
		failure,
		violations: [],
		injections: [],
		serverSeconds,
		writes: judge.writes,
		counts: [...findings.counts],
		trace,
	};
}
