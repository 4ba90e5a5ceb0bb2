import { LocklessProfile } from "../../../src/lockless/locklessProfile";
import { Message } from "../../../src/message/message";
import { deposited, Gift, Holdings } from "./holdings";
import type { Lobby } from "./lobby";

/** A lockless profile, from when it is opened until it is closed. */
interface Opening {
	readonly session: number;
	readonly profile: LocklessProfile<Holdings>;
	/** The ids of the deposits that were made on it, including rejected ones. */
	readonly taken: Set<number>;
}

/** The errors that a lockless profile may return even without faults. */
const EVEN_IN_CALM = ["profile_closed", "lockless_locked", "busy", "already_loaded", "undecided"];

/** Edits, saves and reads the guilds' lockless profiles on one server, and checks that the results are true. */
export class LocklessActions {
	private readonly openings = new Map<LocklessProfile<Holdings>, Opening>();
	/** The profile of each key, which this server uses until it is closed. */
	private readonly open = new Map<string, LocklessProfile<Holdings>>();

	private readonly deposit: Message<Gift & { readonly id: number }>;

	public constructor(private readonly lobby: Lobby) {
		this.deposit = lobby.guilds.message("deposit", (data, gift) => deposited(data, gift.id, gift));
	}

	/** Returns the guild's lockless profile, or undefined if it cannot be opened, as when it has a session here. */
	public profile(key: string): LocklessProfile<Holdings> | undefined {
		const before = this.open.get(key);
		if (before?.active === true) return before;
		const answer = this.lobby.guilds.lockless(key);
		if (!answer.success) return undefined;
		const profile = answer.value;
		const { oracle } = this.lobby.rules;
		this.open.set(key, profile);
		this.openings.set(profile, { session: oracle.newSession(), profile, taken: new Set() });
		return profile;
	}

	/** Makes a deposit into the guild. */
	public pay(key: string): void {
		const profile = this.profile(key);
		const opening = profile !== undefined ? this.openings.get(profile) : undefined;
		if (profile === undefined || opening === undefined) return;
		const { oracle, random, flushSeconds } = this.lobby.rules;
		const gift: Gift = { coins: random.integer(0, 5), hasItem: random.chance(0.2) };
		const { session, taken } = opening;
		const deposit = { ...gift, key, server: this.lobby.server, session, isQueued: true };
		const id = oracle.deposit(deposit);
		taken.add(id);
		// `queue` has no result, but is refused exactly when `increment` is.
		const answer = profile.increment("coins", 0);
		profile.queue(this.deposit, { ...gift, id });
		if (answer.success) {
			oracle.edits.made(this.lobby.server, key, id, {
				kind: "lockless",
				hasTails: false,
				saveSeconds: flushSeconds,
			});
			return;
		}
		oracle.deposits[id - 1].isRefused = true;
		this.lobby.expectCalm(key, answer.error, EVEN_IN_CALM);
	}

	/** Flushes the guild's queued edits, and closes its profile if `closes` is true. Yields. */
	public save(key: string, closes: boolean): void {
		const profile = this.profile(key);
		const opening = profile !== undefined ? this.openings.get(profile) : undefined;
		if (profile === undefined || opening === undefined) return;
		const { oracle } = this.lobby.rules;
		const asked = this.askedOf(opening);
		const answer = closes ? profile.close() : profile.save();
		if (answer.success) {
			oracle.acknowledge(key, asked, `${closes ? "closing" : "saving"} a guild on ${this.lobby.server.name}`);
			return;
		}
		oracle.count(`guild not saved: ${answer.error.type}`);
		this.lobby.expectCalm(key, answer.error, EVEN_IN_CALM);
	}

	/** Reads the guild. Yields. */
	public fetch(key: string): void {
		const profile = this.profile(key);
		const opening = profile !== undefined ? this.openings.get(profile) : undefined;
		if (profile === undefined || opening === undefined) return;
		const { oracle } = this.lobby.rules;
		const since = oracle.world.now();
		const answer = profile.fetch();
		if (answer.success) {
			// During a commit of this server, `fetch` returns its outcome, which is based on an earlier read.
			const { commits } = this.lobby;
			const readAt = commits.shownOn(key).reduce((first, { startedAt }) => math.min(first, startedAt), since);
			oracle.expectRead(
				key,
				commits.withoutShown(key, answer.value),
				readAt,
				opening.taken,
				`a fetch on ${this.lobby.server.name}`,
			);
			return;
		}
		oracle.count(`guild not fetched: ${answer.error.type}`);
		this.lobby.expectCalmRead(key, answer.error, EVEN_IN_CALM);
	}

	/** Reads the guild without opening it. Yields. */
	public peek(key: string): void {
		const { oracle } = this.lobby.rules;
		const since = oracle.world.now();
		const answer = this.lobby.guilds.peek(key);
		if (!answer.success) return this.lobby.expectCalmRead(key, answer.error, []);
		if (answer.value !== undefined) {
			oracle.expectRead(key, answer.value, since, new Set(), `a peek on ${this.lobby.server.name}`);
		}
	}

	/** Returns the ids of the deposits that the profile has accepted. */
	private askedOf({ taken }: Opening): ReadonlyArray<number> {
		const { deposits } = this.lobby.rules.oracle;
		return [...taken].filter((id) => deposits[id - 1].isRefused !== true);
	}
}
