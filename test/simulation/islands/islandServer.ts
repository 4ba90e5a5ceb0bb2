import { Server } from "../../../kit/cloud/server";
import { DataDriver, editing, LocklessProfile, Message, Platform, Profile, Result, transaction } from "../../../src";
import { Findings } from "../common/sideGame";
import { Data, enter, idsOf, template } from "../differential/apis";
import { CommitSpan } from "../judge/commitSpans";
import { Judge, SESSION } from "../judge/judge";

export const STORES = { guilds: "Guilds", islands: "Islands", players: "Players" };
export const GUILD = "Guild_1";
/** The island that shutdown code loads. */
export const WINNER = "Island_3";
/** The seconds within which Baton promises to end a shutdown. */
const SHUTDOWN_SECONDS = 28;

interface GuildData extends Data {
	entries: number;
}

/** What the servers of one game share. */
export interface Shared {
	readonly findings: Findings;
	readonly judge: Judge;
	/** True if the players' driver is attached. Otherwise the game loads and releases players itself, as with Lapis. */
	readonly attaches: boolean;
	readonly newId: () => string;
}

function userOf(key: string): number | undefined {
	return tonumber(key.match("^Player_(%d+)$")[0]);
}

/** A server whose islands are in a driver that only calls `load`. Call its methods on that server. */
export class IslandServer {
	/** The number of transactions that are running, or that have ended undecided. */
	public openCommits = 0;
	private isShutDown = false;
	private readonly guild: LocklessProfile<GuildData>;
	private readonly islands: DataDriver<Data>;
	private readonly players: DataDriver<Data>;
	private readonly gift: Message<{ readonly id: string }>;
	private readonly entry: Message<string>;
	private readonly profiles = new Map<string, Profile<Data>>();
	private readonly present = new Map<string, Player>();
	private readonly loading = new Set<string>();
	/** The profiles that have ended, or may end, for a reason other than this server's shutdown. */
	private readonly givenUp = new Set<Profile<Data>>();

	public constructor(
		public readonly server: Server,
		private readonly shared: Shared,
	) {
		const platform: Platform = { ...server.platform, bindToClose: (callback) => this.bindTimed(callback) };
		const driverOf = (name: string) => new DataDriver<Data>({ name, defaults: template(), platform });
		// The guilds' driver is the oldest, so that it is the first to close.
		const guilds = new DataDriver<GuildData>({
			name: STORES.guilds,
			defaults: { ...template(), entries: 0 },
			platform,
		});
		this.islands = driverOf(STORES.islands);
		this.players = driverOf(STORES.players);
		this.gift = this.players.message(
			"gift",
			editing((data, { id }: { readonly id: string }) => enter(data, id)),
		);
		this.entry = guilds.message(
			"entry",
			editing((data, id: string) => enter(data, id)),
		);
		this.guild = guilds.lockless(GUILD).unwrap();
		if (shared.attaches) this.players.attach();
		platform.players.PlayerRemoving.Connect((player) => {
			const key = `Player_${player.UserId}`;
			if (this.present.get(key) !== player) return;
			this.present.delete(key);
			if (!shared.attaches) this.profileOf(key)?.release();
		});
	}

	public profileOf(key: string): Profile<Data> | undefined {
		const profile = this.profiles.get(key);
		return profile?.active === true ? profile : undefined;
	}

	/** Returns true if nothing but a shutdown can close the island or guild `key`. */
	public staysOpen(key: string): boolean {
		const profile = this.profiles.get(key);
		return key === GUILD || (profile !== undefined && !this.givenUp.has(profile));
	}

	/** Loads an island, or lets a player join. Yields. */
	public open(key: string): void {
		const { server, shared, loading } = this;
		if (this.profileOf(key) !== undefined || loading.has(key) || (server.closing && key !== WINNER)) return;
		const [user, since] = [userOf(key), server.world.now()];
		loading.add(key);
		this.leave(key);
		const player = user !== undefined ? server.join(user) : undefined;
		if (player !== undefined) this.present.set(key, player);
		const loaded =
			player !== undefined && shared.attaches
				? this.players.waitForProfile(player)
				: (player !== undefined ? this.players : this.islands).load(key, { waitForLock: true });
		loading.delete(key);
		if (!loaded.success) return this.leave(key);
		const profile = loaded.value;
		// A session that is resumed after a failed release does not count as a load.
		if (profile !== this.profiles.get(key)) {
			shared.judge.loaded({ server, key, ids: idsOf(profile.data as Data), since });
			this.listenTo(profile);
		}
		this.profiles.set(key, profile);
		if (player !== undefined && this.present.get(key) !== player) profile.release();
	}

	public leave(key: string): void {
		const player = this.present.get(key);
		if (player !== undefined) this.server.leave(player);
	}

	/** Makes one edit of a profile or the guild. Returns whether it was accepted. */
	public edit(key: string): boolean {
		const { server, shared } = this;
		const id = shared.newId();
		if (key !== GUILD) {
			const isAccepted = this.profileOf(key)?.edit((data) => enter(data, id)).success === true;
			if (isAccepted) shared.judge.made(server, key, id, SESSION);
			return isAccepted;
		}
		// `queue` has no result, but is refused exactly when `increment` is.
		const isAccepted = this.guild.increment("entries", 1).success;
		this.guild.queue(this.entry, id);
		if (isAccepted) shared.judge.made(server, key, id, { kind: "lockless", hasTails: false, saveSeconds: 30 });
		return isAccepted;
	}

	/** Saves a profile. Yields. */
	public send(key: string): Result<unknown> {
		const { judge, newId } = this.shared;
		const id = newId();
		judge.made(this.server, key, id, { ...SESSION, kind: "message" });
		const sent = this.gift.send(key, { id });
		if (sent.success) judge.confirmed(key, [id]);
		return sent;
	}

	/** Sends a message to `key`. Yields. */
	public save(key: string): void {
		(key === GUILD ? this.guild : this.profileOf(key))?.save();
	}

	/** Fetches the guild, or peeks at an island. Yields. */
	public read(key: string): void {
		if (key === GUILD) this.guild.fetch();
		else this.islands.peek(key);
	}

	/** Changes two profiles atomically. Yields. */
	public transact(keys: readonly [string, string]): void {
		const { server, shared } = this;
		const profiles = keys.mapFiltered((key) => this.profileOf(key));
		if (profiles.size() < 2 || keys[0] === keys[1]) return;
		const id = `deal ${shared.newId()}`;
		let span: CommitSpan | undefined;
		this.openCommits += 1;
		const answer = transaction(profiles, (ctx) => {
			span = shared.judge.commits.begin(server, keys);
			for (const profile of profiles) ctx.edit(profile, (data) => enter(data, id));
		});
		shared.judge.commits.answered(span, answer);
		if (answer.success || answer.error.type !== "undecided") this.openCommits -= 1;
		// A commit that fails can end its sessions.
		if (!answer.success) for (const profile of profiles) this.givenUp.add(profile);
	}

	private listenTo(profile: Profile<Data>): void {
		const { server, shared, givenUp } = this;
		profile.onReleaseRequested.connect(() => {
			givenUp.add(profile);
			profile.release();
		});
		profile.onLockLost.connect(() => {
			givenUp.add(profile);
			shared.judge.toldLost(server, profile.key);
		});
		profile.onReleasing(() => {
			// A stuck commit can delay the handler until after Baton's deadline, while the game's own callback still
			// runs.
			if (!this.edit(GUILD) && !this.isShutDown)
				shared.findings.broken(GUILD, `closed before the handler of ${profile.key} ran`);
		});
	}

	/** Binds Baton's shutdown callback, and checks how long it takes. */
	private bindTimed(callback: () => void): void {
		const { platform, world, name } = this.server;
		platform.bindToClose(() => {
			const since = world.now();
			callback();
			this.isShutDown = true;
			const seconds = world.now() - since;
			if (seconds > SHUTDOWN_SECONDS) this.shared.findings.broken(name, `Baton's shutdown took ${seconds} s`);
		});
	}
}
