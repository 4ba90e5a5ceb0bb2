import { LocklessProfile } from "../../../src/lockless/locklessProfile";
import { deposited, Gift, Holdings } from "./holdings";
import type { Lobby } from "./lobby";

/** One opening of a lockless profile. */
interface Opening {
	readonly session: number;
	readonly profile: LocklessProfile<Holdings>;
	/** The deposits that it took. */
	readonly taken: Set<number>;
}

/** What flushing answers even where nothing goes wrong. */
const EVEN_IN_CALM = ["profile_closed", "lockless_locked", "busy", "already_loaded", "undecided"];

/** The guilds on one simulated server: their queued updates, and whether what is told of them is true. */
export class LocklessActions {
	private readonly openings = new Map<LocklessProfile<Holdings>, Opening>();
	/** By key: the profile that everybody here uses until it is closed. */
	private readonly open = new Map<string, LocklessProfile<Holdings>>();

	public constructor(private readonly lobby: Lobby) {}

	/** The guild's lockless profile, unless the key is loaded under a session lock here. */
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

	/** Somebody pays into the guild. */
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
		const answer = profile.update((data) => deposited(data, id, gift));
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

	/** What is queued is to be stored now. Yields. */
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
			// During a commit of this server it gives that outcome, which rests on an earlier read.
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

	/** What an opening has accepted. */
	private askedOf({ taken }: Opening): ReadonlyArray<number> {
		const { deposits } = this.lobby.rules.oracle;
		return [...taken].filter((id) => deposits[id - 1].isRefused !== true);
	}
}
