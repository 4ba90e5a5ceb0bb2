import { DataDriver } from "../../../src/driver/dataDriver";
import { Profile } from "../../../src/session/profile";
import { SessionEndReason } from "../../../src/driver/sessionEnd";
import { BatonError } from "../../../src/errors";
import { Message } from "../../../src/message/message";
import { FENCED_SEQ } from "../../../src/record/shape";
import { SeededRandom } from "../../../kit/cloud/random";
import { Server, ServerOptions } from "../../../kit/cloud/server";
import { isHeld } from "../../../src/session/state";
import { coreOf } from "../../specs/session/inside";
import { runsAtOnce } from "../common/runsAtOnce";
import { changed } from "./bulkData";
import { Oracle, GUILDS, isWallet, WALLETS } from "../oracle/oracle";
import { LocklessActions } from "./locklessActions";
import { deposited, Gift, Holdings, NEW_GUILD, NEW_WALLET } from "./holdings";
import { Injections } from "../../../kit/chaos/injections";
import { EXEMPTIONS } from "../judge/exemptions";
import { hasLowBudget } from "../judge/incidents";
import { letterOf, MessageActions } from "./messageActions";
import { CommitActions } from "./commitActions";
import { short } from "../oracle/recordChecker";
import { requestsIn } from "../oracle/lockRequests";

/** A load that may ask other servers for their lock. */
interface Load {
	readonly key: string;
	readonly from: number;
	to?: number;
}

/** A profile object and what became of it. */
interface Session {
	readonly id: number;
	readonly key: string;
	readonly profile: Profile<Holdings>;
	/** Of its lock, when it was last handed out. */
	token: string;
	/** It is being taken back after a release: others may have had the record since. */
	isReturning?: boolean;
	/** It went on for a player who is back. */
	wentOn?: boolean;
}

/** What the lobbies of one simulated world share. */
export interface Game {
	readonly oracle: Oracle;
	readonly random: SeededRandom;
	readonly injections: Injections;
	/** Nothing goes wrong here, so nothing may fail. */
	readonly isCalm: boolean;
	/** Clocks may drift here. */
	readonly isRich: boolean;
	/** Undefined leaves it to Baton. */
	readonly autosaveSeconds?: number;
	readonly lockWaitSeconds: number;
	readonly lockTtlSeconds: number;
	readonly lockSkewSeconds: number;
	readonly flushSeconds: number;
	/** The most bytes that a deposit changes of a wallet's belongings. Without it, wallets have none. */
	readonly bulk?: number;
	/** Whether the servers that have ended are left to the sweep, before any of their players returns. */
	readonly awaitsSweep?: boolean;
	/** Every server so far. */
	readonly lobbies: Array<Lobby>;
}

/** A game in which nothing is drawn and nothing goes wrong, with the settings that a driver has by itself. */
export const CALM = {
	isCalm: true,
	isRich: false,
	autosaveSeconds: 60,
	lockWaitSeconds: 15,
	lockTtlSeconds: 180,
	lockSkewSeconds: 60,
	flushSeconds: 30,
};

/** How long what budgets that ran dry have held up may still be felt. */
const DRY_SECONDS = 60;
/** Rule E13: how long a read waits while the request budget is low. */
const HELD_BACK_SECONDS = 20;

/** The record's key of a user. */
export function keyOf(userId: number): string {
	return `Player_${userId}`;
}

/** The user of a record's key. */
export function userOf(key: string): number {
	return tonumber(key.match("%d+")[0])!;
}

/** The record's key of a guild. */
export function guildOf(id: number): string {
	return `Guild_${id}`;
}

/** A server of the simulated game: what its players do, and whether what the driver tells them is true. */
export class Lobby {
	public readonly server: Server;
	public readonly driver: DataDriver<Holdings>;
	/** The guilds' records, which all servers share; its sessions know nothing of handoff. */
	public readonly guilds: DataDriver<Holdings>;
	public readonly commits: CommitActions;
	public readonly lockless: LocklessActions;
	public readonly messages: MessageActions;
	/** What a letter is here. An older build does not know it. */
	public readonly letter?: Message<number>;
	public readonly guildLetter?: Message<number>;
	/** It is about to close or has closed. */
	public closing = false;
	public readonly loads = new Array<Load>();
	private readonly sessions = new Map<Profile<Holdings>, Session>();
	private readonly sessionList = new Array<Session>();
	private readonly joins = new Map<Player, Load>();
	private readonly profiles = new Map<Player, Profile<Holdings>>();
	private entering?: Load;
	private manual = new Array<Profile<Holdings>>();

	public constructor(
		public readonly rules: Game,
		options: ServerOptions,
		/** Whether it takes part in lock handoff; an older build does not. */
		public readonly handoff: boolean,
		/** False runs its wallets with `tails: false`. */
		private readonly hasTails = true,
	) {
		const { oracle } = rules;
		this.server = oracle.world.startServer(options);
		oracle.addServer(this.server, handoff);
		const shared = {
			platform: this.server.platform,
			autosaveSeconds: rules.autosaveSeconds,
			flushSeconds: rules.flushSeconds,
			lockWaitSeconds: rules.lockWaitSeconds,
			lockTtlSeconds: rules.lockTtlSeconds,
			lockSkewSeconds: rules.lockSkewSeconds,
		};
		this.guilds = this.server.run(
			() => new DataDriver<Holdings>({ name: GUILDS, defaults: NEW_GUILD, ...shared, handoff: false }),
		);
		this.commits = new CommitActions(this);
		this.lockless = new LocklessActions(this);
		this.messages = new MessageActions(this);
		this.guildLetter = handoff ? this.server.run(() => letterOf(this.guilds)) : undefined;
		let letter: Message<number> | undefined;
		this.driver = this.server.run(() => {
			const driver = new DataDriver<Holdings>({
				name: WALLETS,
				defaults: NEW_WALLET,
				...shared,
				handoff: handoff ? undefined : false,
				...(hasTails ? {} : { tails: false }),
				logStore:
					rules.isRich && rules.random.fork(`log of ${this.server.name}`).chance(0.2)
						? "dataStore"
						: undefined,
				onSessionEnd: (player, reason, message) => {
					this.judgeEnd(player, reason);
					player.Kick(message);
				},
				onMetric: (name, _value, tags) => {
					if (name === "tails.uncovered")
						oracle.world.trace.note(this.server.name, `uncovered: ${tags.cause}`);
					if (name === "lock.taken") oracle.count(`lock taken: ${tags.verdict}`);
					if (name === "lock.adopted" || name === "lock.lost" || name === "save.failing") oracle.count(name);
				},
			});
			driver.onReady.connect((player, profile) => this.ready(player, profile));
			driver.onLoadFailed.connect((player, cause) => this.failed(player, cause));
			if (handoff) letter = letterOf(driver);
			driver.attach();
			return driver;
		});
		this.letter = letter;
	}

	/** A user comes in. */
	public join(userId: number): void {
		const from = this.now();
		// PlayerAdded fires within, so the load is entered first.
		const load: Load = { key: keyOf(userId), from };
		this.loads.push(load);
		// Where the user is here already, that player is on the way out, and nothing more comes of it.
		for (const player of this.playersOf(userId)) this.joinOf(player).to ??= from;
		this.entering = load;
		const player = this.server.join(userId);
		this.entering = undefined;
		this.joins.set(player, load);
	}

	/** The player objects of a user, oldest first. */
	public playersOf(userId: number): Array<Player> {
		return this.server.players().filter((player) => player.UserId === userId);
	}

	public leave(player: Player): void {
		this.joinOf(player).to ??= this.now();
		this.server.leave(player);
	}

	/** The player's profile takes a deposit, if it is there. */
	public earn(player: Player): void {
		const profile = this.driver.profileOf(player);
		if (profile !== undefined) this.deposit(profile);
	}

	/** The game saves now. */
	public save(player: Player): void {
		const profile = this.driver.profileOf(player);
		if (profile === undefined) return;
		const { deposits } = profile.data;
		const answer = profile.save();
		if (answer.success) this.acknowledge(profile, deposits, "a save");
		else this.expectCalm(profile.key, answer.error, ["released"]);
	}

	/** Released ahead of a teleport; `arrive` is called if it may go, else, or if it fails, the profile is taken back. */
	public teleport(player: Player, arrive: (() => void) | undefined): void {
		const profile = this.driver.profileOf(player);
		if (profile === undefined) return;
		const token = tokenOf(profile);
		const released = this.driver.releaseForTeleport(player);
		if (released.success) this.judgeReleased(profile);
		else this.expectCalm(profile.key, released.error, ["already_loaded"]);
		if (released.success && arrive !== undefined) {
			arrive();
			return;
		}
		if (this.rules.random.chance(0.5)) this.server.platform.task.wait(this.rules.random.between(0, 4));
		const session = this.sessions.get(profile)!;
		session.isReturning = true;
		const back = profile.reacquire();
		session.isReturning = false;
		if (!back.success) {
			this.rules.oracle.count(`reacquire: ${back.error.type}`);
			// Rule 4.3.
			if (back.error.type === "lock_lost" && this.rules.oracle.checker(profile.key).isLast(token))
				this.broken(profile.key, "a profile cannot be taken back, and nobody has had its record");
			return;
		}
		this.rules.oracle.count("reacquired");
		session.token = tokenOf(profile);
		// Somebody may have released it again meanwhile, and waits for a trade.
		if (!profile.active && !isHeld(coreOf(profile).state))
			this.broken(profile.key, "a profile that was taken back is not active");
	}

	/** Reads without a lock. */
	public peek(userId: number): void {
		const key = keyOf(userId);
		const { oracle } = this.rules;
		const since = this.now();
		const answer = this.driver.peek(key);
		if (!answer.success) return this.expectCalmRead(key, answer.error, ["invalid_record"]);
		const found = answer.value;
		// It shows the tail too: updates of a session, on top of what is stored.
		const unsaved = new Set(found?.deposits.filter((id) => oracle.deposits[id - 1]?.key === key) ?? []);
		if (found !== undefined) oracle.expectRead(key, found, since, unsaved, `a peek on ${this.server.name}`);
		else oracle.expectAcknowledged(key, [], since, `a peek on ${this.server.name}`);
	}

	/** The game's own load, with nobody in it; held for a while. */
	public loadByHand(key: string, waitForLock: boolean, holdSeconds: number, heeds: boolean): void {
		const since = this.now();
		const load: Load = { key, from: since };
		if (waitForLock) this.loads.push(load);
		const driver = isWallet(key) ? this.driver : this.guilds;
		const wasOpen = driver.get(key)?.active === true ? driver.get(key) : undefined;
		const answer = driver.load(key, { waitForLock, handoffSeconds: this.rules.random.integer(0, 5) });
		load.to = this.now();
		if (!waitForLock) this.judgeSilent(key, since);
		if (!answer.success) return;
		const profile = answer.value;
		if (wasOpen === profile && this.now() === since)
			this.broken(key, "a load has handed out a profile that was open");
		this.enter(profile, since, "a load by hand");
		this.manual.push(profile);
		if (heeds) {
			profile.onReleaseRequested.connect(() => {
				profile.release();
			});
		}
		this.deposit(profile);
		this.server.platform.task.wait(holdSeconds);
		this.deposit(profile);
		this.releaseByHand(profile);
	}

	/** Lets go of all that was loaded by hand. */
	public releaseManual(): void {
		for (const profile of this.manual) this.server.spawn(() => this.releaseByHand(profile));
	}

	/** The profiles of the players here. */
	public openProfiles(): Array<Profile<Holdings>> {
		const profiles = new Array<Profile<Holdings>>();
		for (const player of this.server.players()) {
			const profile = this.driver.profileOf(player);
			if (profile !== undefined) profiles.push(profile);
		}
		return profiles;
	}

	/** The keys of the profiles that still take changes. */
	public stillActive(): Array<string> {
		return this.sessionList.filter(({ profile }) => profile.active).map(({ key }) => key);
	}

	/** Players whose load has not ended. */
	public unsettled(): Array<Player> {
		return this.server.players().filter((player) => this.joinOf(player).to === undefined);
	}

	/** Rule 2.4: a load for nobody asks for no lock. */
	private judgeSilent(key: string, since: number): void {
		const { name, world } = this.server;
		const isWaiting = this.loads.some((load) => load.key === key && (load.to ?? math.huge) >= since - DRY_SECONDS);
		if (
			!isWaiting &&
			requestsIn(world).some((each) => each.server === name && each.key === key && each.at >= since)
		)
			this.broken(key, "a load that is not to wait has asked for the lock");
	}

	private ready(player: Player, profile: Profile<Holdings>): void {
		const load = this.joinOf(player);
		this.noteRace(load);
		this.profiles.set(player, profile);
		this.enter(profile, load.from, `the join of ${player.Name} on ${this.server.name}`);
		if (this.driver.profileOf(player) !== profile) this.broken(profile.key, "a ready profile is not the player's");
	}

	private failed(player: Player, cause: BatonError): void {
		const load = this.joinOf(player);
		this.noteRace(load);
		this.rules.oracle.count(`join failed: ${cause.type}`);
		this.server.world.trace.note(this.server.name, `${load.key} refused: ${cause.type}`);
		if (!this.closing) this.expectCalm(load.key, cause, []);
		if (cause.type === "profile_locked" && cause.holder?.jobId === this.server.jobId) {
			this.broken(load.key, "a join was refused for a lock of its own server");
		}
		const open = this.driver.get(load.key);
		// `get` also returns an inactive profile whose release waits for a stuck commit. A rejoin cannot resume that one.
		if (cause.type === "already_loaded" && open?.active === true && open.player?.UserId === player.UserId) {
			this.broken(load.key, "a join was refused for the profile of its own user");
		}
	}

	/** A join has ended; somebody else may have taken the lock that it waited for. */
	private noteRace(load: Load): void {
		load.to = this.now();
		const { oracle } = this.rules;
		if (oracle.checker(load.key).wasTaken(load.from, this.server.name)) oracle.count("two takers raced");
	}

	private enter(profile: Profile<Holdings>, since: number, who: string): void {
		const { key } = profile;
		const { oracle, random } = this.rules;
		const { deposits } = profile.data;
		const checker = oracle.checker(key);
		const before = this.sessions.get(profile);
		const isHeld = checker.isHeldBy(tokenOf(profile));
		// A profile that goes on for a player who is back is handed out even where the store did not answer.
		if (isHeld || before === undefined) {
			oracle.expectAcknowledged(key, deposits, since, who);
			oracle.edits.loaded({ server: this.server, key, ids: deposits, since });
		} else {
			oracle.count("went on unanswered");
			// Rule T4a.5.
			if (
				oracle.givenUp.isReleaseLogged(this.server.jobId, key, before.token) &&
				checker.seenAt(tokenOf(profile)) === undefined
			)
				this.broken(key, "a profile whose lock was given up goes on without an answer of the store");
		}
		// A purchase that has waited for the load is shown already.
		if (isHeld && before === undefined) oracle.expectSame(key, this.commits.withoutShown(key, profile.data), who);
		checker.view?.deposits.forEach((id, index) => {
			if (isHeld && deposits[index] !== id) this.broken(key, `${who} does not see deposit ${id}`);
		});
		this.server.world.trace.note(
			this.server.name,
			`${key} open under ${short(tokenOf(profile))} with ${deposits.size()} deposits`,
		);
		if (before !== undefined) {
			before.wentOn = true;
			before.token = tokenOf(profile);
			return;
		}
		const session: Session = { id: oracle.newSession(), key, profile, token: tokenOf(profile) };
		this.sessions.set(profile, session);
		this.sessionList.push(session);
		profile.onReleased.connect(() => this.released(profile));
		profile.onLockLost.connect((cause) => this.lost(session, cause));
		if (random.chance(0.3)) profile.onReleasing(() => this.deposit(profile));
	}

	private lost(session: Session, cause: BatonError): void {
		const { key, profile } = session;
		this.rules.oracle.edits.toldLost(this.server, key);
		if (session.wentOn === true) this.rules.oracle.count("adopted profile lost its lock");
		const token = tokenOf(profile);
		const record = this.rules.oracle.checker(key).record;
		this.server.world.trace.note(this.server.name, `${key} lost under ${short(token)}: ${cause.type}`);
		// The same token under another turn is a late landing of its acquire: somebody had the record in between.
		// A redo record's prepare takes a lock, and leaves its token (rule E19).
		const lock = record?.Lock?.Seq !== FENCED_SEQ ? record?.Lock : undefined;
		if (lock !== undefined && coreOf(profile).writes.sequence.holdsLock(lock))
			this.broken(key, "a profile whose lock is on the record was told it is lost");
		if (record?.Lock === undefined && record?.Meta.ReleasedToken === token) {
			this.broken(key, "a profile was told that its lock is lost, and nobody had the record since");
		}
		// Not by `profile.data`: edits on top of a commit have left those with it.
		const { oracle } = this.rules;
		const isStored = oracle.deposits.every(
			(each, index) => each.session !== session.id || oracle.checker(key).has(index + 1),
		);
		const saysLost = cause.message.find("changes since its last save are lost", 1, true)[0] !== undefined;
		if (saysLost && isStored) this.broken(key, "changes are called lost that are stored");
		if (session.isReturning !== true) this.expectCalm(key, cause, []);
	}

	private judgeReleased(profile: Profile<Holdings>): void {
		this.released(profile);
		if (this.rules.oracle.checker(profile.key).isHeldBy(tokenOf(profile))) {
			this.broken(profile.key, "a released profile's lock is on the record");
		}
	}

	/** A release says that all is stored, but for a profile whose trade or transaction is for the next load to finish. */
	private released(profile: Profile<Holdings>): void {
		if (isUnsettled(profile)) return;
		this.acknowledge(profile, profile.data.deposits, "a release");
	}

	/** A session ends only for a reason. */
	private judgeEnd(player: Player, reason: SessionEndReason): void {
		const { key } = this.joinOf(player);
		const { oracle } = this.rules;
		oracle.count(`ended: ${reason}`);
		if (reason === "restored" || reason === "erased") {
			this.broken(key, `${player.Name} was ended: ${reason}, and nobody has changed the record from outside`);
		}
		if (reason === "handed_over" || reason === "maintenance") {
			const profile = this.profiles.get(player);
			const token = profile && tokenOf(profile);
			// Rule 4.5.
			const askers = requestsIn(oracle.world).filter((each) => each.key === key && each.token === token);
			if (
				!oracle.boxedTokens.has(token ?? "") &&
				!askers.some((each) => this.rules.lobbies.some(({ server }) => server.name === each.server))
			)
				this.broken(key, `${player.Name} was handed over, and nobody had asked for that lock`);
		} else if (!this.closing && this.rules.isCalm && reason !== "lock_lost" && !this.isDry())
			this.broken(key, `${player.Name} was ended in calm: ${reason}`);
	}

	private deposit(profile: Profile<Holdings>): void {
		if (!runsAtOnce(this.server, () => this.update(profile))) this.broken(profile.key, "an update yields");
	}

	private update(profile: Profile<Holdings>): void {
		const session = this.sessions.get(profile);
		if (session === undefined) return;
		const { oracle, random } = this.rules;
		let id = 0;
		const answer = profile.update((data) => {
			const wish = random.integer(-6, 10);
			const gift: Gift = { coins: data.coins + wish < 0 ? 0 : wish, hasItem: random.chance(0.3) };
			const { key } = profile;
			id = oracle.deposit({ ...gift, key, server: this.server, session: session.id, isQueued: false });
			return this.played(key, id, deposited(data, id, gift));
		});
		if (!answer.success && id !== 0)
			this.broken(profile.key, `an update that ran was refused: ${answer.error.type}`);
	}

	/** Shows a deposit to the judge, and lets it change a wallet's belongings too. */
	private played(key: string, id: number, data: Holdings): Holdings {
		const { oracle, random, bulk, autosaveSeconds } = this.rules;
		const hasTails = this.hasTails && this.handoff && isWallet(key);
		oracle.edits.made(this.server, key, id, { kind: "session", hasTails, saveSeconds: autosaveSeconds });
		if (bulk === undefined || !isWallet(key)) return data;
		const belongings = changed(data.belongings, id, bulk, random);
		oracle.deposits[id - 1].belongings = belongings;
		return { ...data, belongings };
	}

	private releaseByHand(profile: Profile<Holdings>): void {
		const answer = profile.release();
		this.manual = this.manual.filter((other) => other !== profile);
		if (answer.success) this.judgeReleased(profile);
	}

	private acknowledge(profile: Profile<Holdings>, deposits: ReadonlyArray<number>, who: string): void {
		this.rules.oracle.acknowledge(profile.key, deposits, `${who} on ${this.server.name}`);
	}

	/** Where nothing goes wrong, nothing fails. */
	public expectCalm(key: string, cause: BatonError, allowed: ReadonlyArray<string>): void {
		// The services go before the server does.
		const isClosing = this.closing && cause.kind === "closing";
		if (!this.rules.isCalm || isClosing || allowed.includes(cause.type)) return;
		// Another server has the record with all that was played. The one that gave it up cannot know that.
		if (cause.type === "unknown_outcome" && this.rules.oracle.givenUp.hasAny(key)) return;
		if (!this.isDry()) this.broken(key, `a call failed in calm: ${cause}`);
	}

	/** The same for a read, which gives way to all other calls. */
	public expectCalmRead(key: string, cause: BatonError, allowed: ReadonlyArray<string>): void {
		if (this.rules.isCalm && this.hasGivenWay(cause)) this.rules.oracle.edits.allow(EXEMPTIONS.lowBudget);
		else this.expectCalm(key, cause, allowed);
	}

	/** Whether a read was held back while this server found itself short of requests, in each second of its wait. */
	private hasGivenWay({ message }: BatonError): boolean {
		if (message.find("was held back", 1, true)[0] === undefined) return false;
		for (const back of $range(1, HELD_BACK_SECONDS - 1))
			if (!hasLowBudget(this.server, this.now() - back)) return false;
		return true;
	}

	/** Whether budgets ran dry lately, here or elsewhere: calls wait for long then, or are dropped, also in calm. */
	private isDry(): boolean {
		const { calls, events } = this.server.world.trace;
		const since = this.now() - DRY_SECONDS;
		const says = (text: string | undefined, part: string): boolean => text?.find(part, 1, true)[0] !== undefined;
		let isDry = false;
		for (let index = calls.size() - 1; index >= 0 && calls[index].at >= since && !isDry; index--) {
			isDry = says(calls[index].failure, "Throttled");
		}
		for (let index = events.size() - 1; index >= 0 && events[index].at >= since && !isDry; index--) {
			isDry = says(events[index].text, "request was added to queue");
		}
		if (isDry) this.rules.oracle.count("budgets ran dry in calm");
		return isDry;
	}

	private joinOf(player: Player): Load {
		let load = this.joins.get(player);
		if (load === undefined) {
			// Only while PlayerAdded fires.
			load = this.entering ?? { key: keyOf(player.UserId), from: this.now() };
			this.joins.set(player, load);
		}
		return load;
	}

	private broken(key: string, text: string): void {
		this.rules.oracle.broken(key, `${text} (${this.server.name})`);
	}

	private now(): number {
		return this.rules.oracle.world.now();
	}
}

/** Whether a trade or transaction of the profile is for the next load, or a retry, to finish. */
export function isUnsettled(profile: Profile<Holdings>): boolean {
	const { state } = coreOf(profile);
	if (state.kind === "unsure" || state.kind === "barred") return true;
	return (state.kind === "leaving" || state.kind === "free") && state.why !== undefined;
}

/** The token of a profile's lock. */
export function tokenOf(profile: Profile<Holdings>): string {
	return coreOf(profile).writes.sequence.token();
}
