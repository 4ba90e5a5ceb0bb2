import {
	DataDriver,
	DriverOptions,
	editing,
	Leaderboard,
	leaderboard,
	Profile,
	receipts,
	Result,
	trade,
	transaction,
} from "../../../src";
import { Replica } from "../../../src/client/receiver";
import { sameData } from "../../../src/util/sameData";
import { SeededRandom } from "../../../kit/cloud/random";
import { World } from "../../../kit/cloud/world";
import { Game } from "../game";
import { PRODUCT, receiptOf } from "../receipts/shop";
import { Network } from "../replication/network";

export interface Hero {
	/** Gems move only in trades and transactions. */
	readonly gems: number;
	/** Coins move in two edits within one frame. */
	readonly coins: number;
	readonly packs: number;
	readonly playedAt: number;
	readonly items: ReadonlyArray<{ readonly name: string; readonly level: number }>;
}

export const NEW_HERO: Hero = { gems: 0, coins: 0, packs: 0, playedAt: 0, items: [] };

export interface RealmOptions {
	readonly driver?: Partial<DriverOptions<Hero>>;
	/** The size of the item that a player finds each second. */
	readonly itemBytes: number;
	/** Mean seconds between a player's saves, gifts, purchases, trades, deposits and server changes. */
	readonly actionSeconds: number;
}

/** The results that any server has confirmed to a user. */
interface Account {
	playedAt: number;
	savedAt: number;
	bought: number;
	readonly unpaid: Set<string>;
}

/** A game that uses all of Baton at once. Gems and coins only change hands, so each sum stays 0. */
export class Realm {
	public readonly zones = new Array<Zone>();
	public readonly accounts = new Map<number, Account>();
	/** The seconds that calls took, by call and answer, as in `save ok`. `loss` has the play that joins did not get back. */
	public readonly seconds = new Map<string, Array<number>>();
	public readonly problems = new Array<string>();
	public readonly random: SeededRandom;
	public isPlaying = true;

	public constructor(
		public readonly world: World,
		public readonly options: RealmOptions,
	) {
		this.random = world.random.fork("realm");
	}

	/** Starts a server, which the users join in one frame. */
	public open(users: ReadonlyArray<number>): Zone {
		const zone = new Zone(this);
		this.zones.push(zone);
		for (const user of users) zone.enter(user);
		return zone;
	}

	/** Ends a server, and sends its players to a new one. */
	public replace({ server, users }: Zone, how: "crash" | "shutdown"): Zone {
		if (how === "crash") server.crash();
		else server.spawn(() => server.shutdown());
		const moving = [...users];
		users.clear();
		return this.open(moving);
	}

	/** The user joins any open server a moment later. */
	public travel(user: number, seconds: number): void {
		this.world.after(seconds, () => this.any(this.openZones())?.enter(user));
	}

	public note(name: string, seconds: number): void {
		if (!this.seconds.has(name)) this.seconds.set(name, []);
		this.seconds.get(name)!.push(seconds);
	}

	public any<V extends defined>(values: ReadonlyArray<V>): V | undefined {
		return values.isEmpty() ? undefined : values[this.random.integer(0, values.size() - 1)];
	}

	/** Stops the play, closes all servers, and adds to `problems` what is wrong with the stored data. */
	public audit(): void {
		const { world, problems } = this;
		this.isPlaying = false;
		world.wait(45);
		for (const zone of this.openZones()) {
			zone.auditClients();
			zone.server.shutdown();
		}
		const { server, driver, vaults, board } = this.open([]);
		server.run(() => {
			const scores = board.top(100).unwrap();
			let { gems, coins } = driver.peek("Bank").unwrap() ?? NEW_HERO;
			for (const [user, { bought, unpaid, playedAt }] of this.accounts) {
				const hero = driver.peek(user).unwrap() ?? NEW_HERO;
				gems += hero.gems;
				coins += hero.coins + (vaults.peek(user).unwrap()?.coins ?? 0);
				if (hero.packs > bought || hero.packs < bought - unpaid.size())
					problems.push(`user ${user} has ${hero.packs} of ${bought} packs`);
				if (hero.playedAt !== playedAt) problems.push(`user ${user} lacks the last edit`);
				const score = scores.find(({ userId }) => userId === user)?.value;
				if (score !== hero.gems && (score !== undefined || scores.size() < 100))
					problems.push(`user ${user} has ${hero.gems} gems and the score ${score}`);
			}
			if (gems !== 0 || coins !== 0) problems.push(`${gems} gems and ${coins} coins were made`);
		});
		server.shutdown();
	}

	private openZones(): Array<Zone> {
		return this.zones.filter(({ server }) => server.alive && !server.closing);
	}
}

/** A server of the {@link Realm}. */
export class Zone extends Game<Hero> {
	public readonly vaults: DataDriver<Hero>;
	public readonly board: Leaderboard;
	/** The users who are on this server, or have left and not yet joined another. */
	public readonly users = new Set<number>();
	private readonly network: Network<Hero, Hero>;
	private readonly replicas = new Map<Player, Replica<Hero>>();
	private readonly process: (receipt: ReceiptInfo) => Enum.ProductPurchaseDecision;
	/** The profiles whose edits may yield, which would split a gift. */
	private readonly reserved = new Set<Profile<Hero>>();

	public constructor(private readonly realm: Realm) {
		const driver: Partial<DriverOptions<Hero>> = {
			defaults: NEW_HERO,
			onMetric: (name, _, { cause }) => {
				if (name === "tails.uncovered") realm.note(`uncovered ${cause}`, realm.world.now());
			},
			...realm.options.driver,
		};
		super(realm.world, { driver });
		this.board = this.run(() => leaderboard(this.driver, "Gems", ({ gems }) => gems));
		this.process = receipts(this.driver, { [PRODUCT]: editing((data) => data.packs++, []) });
		this.network = new Network<Hero, Hero>(this, (data) => data);
		this.attach();
		this.vaults = new Game<Hero>(this.world, {
			on: this.server,
			driver: { ...driver, name: "Vaults" },
		}).attach().driver;
	}

	public enter(user: number): void {
		const { realm, server, world } = this;
		const account = realm.accounts.get(user) ?? { playedAt: 0, savedAt: 0, bought: 0, unpaid: new Set<string>() };
		realm.accounts.set(user, account);
		const player = server.join(user);
		this.users.add(user);
		this.replicas.set(player, this.network.start(player));
		const isHere = () => server.players().includes(player);
		server.spawn(() => {
			const loaded = this.timed("join", () => this.driver.waitForProfile(player));
			if (loaded.success) {
				const profile = loaded.value;
				if (profile.data.playedAt < account.savedAt) realm.problems.push(`user ${user} has lost a save`);
				if (profile.data.playedAt < account.playedAt)
					realm.note("loss", account.playedAt - profile.data.playedAt);
				account.playedAt = profile.data.playedAt;
				for (const id of [...account.unpaid]) server.spawn(() => this.pay(user, account, id));
				while (realm.isPlaying && isHere()) {
					this.loot(profile, account);
					if (realm.random.chance(1 / realm.options.actionSeconds))
						server.spawn(() => this.act(player, profile, account));
					world.wait(realm.random.between(0.5, 1.5));
				}
			}
			if (!(loaded.success && isHere()) && this.users.delete(user)) realm.travel(user, loaded.success ? 0.5 : 10);
		});
	}

	public auditClients(): void {
		for (const player of this.server.players()) {
			if (!sameData(this.replicas.get(player)!.get(), this.driver.get(player.UserId)?.data))
				this.realm.problems.push(`the client of user ${player.UserId} is behind`);
		}
	}

	private loot(profile: Profile<Hero>, account: Account): void {
		const { random, options } = this.realm;
		const name = string.rep(`${random.integer(10000, 99999)}`, options.itemBytes / 5);
		const edited = this.timed("edit", () =>
			profile.edit((data) => {
				data.playedAt = math.floor(this.world.now() * 8) / 8;
				if (data.items.push({ name, level: 1 }) > 30) data.items.remove(random.integer(0, 29));
				this.realm.any(data.items)!.level += 1;
			}),
		);
		if (edited.success) account.playedAt = profile.data.playedAt;
	}

	private act(player: Player, profile: Profile<Hero>, account: Account): void {
		const { realm, driver, server, reserved } = this;
		const user = player.UserId;
		const friend = driver.get((realm.any(server.players()) ?? player).UserId);
		const roll = realm.random.integer(1, 10);
		if (roll <= 3) {
			const { playedAt } = profile.data;
			if (this.timed("save", () => profile.save()).success) account.savedAt = math.max(account.savedAt, playedAt);
		} else if (roll === 4) {
			account.bought += 1;
			this.pay(user, account, `${user}-${account.bought}`);
		} else if (roll === 5) {
			server.leave(player);
		} else if (roll === 6) {
			const bank = driver.lockless("Bank");
			if (!bank.success) return;
			this.reserving("deposit", [profile], () =>
				transaction([profile, bank.value], (ctx) => {
					ctx.edit(profile, (data) => data.gems--, []);
					ctx.edit(bank.value, (data) => data.gems++);
				}),
			);
		} else if (roll === 7) {
			if (friend === undefined || friend === profile) return;
			this.reserving("trade", [profile, friend], () =>
				trade(
					profile,
					friend,
					editing((mine, theirs) => {
						mine.gems -= 3;
						theirs.gems += 3;
						[mine.items, theirs.items] = [theirs.items, mine.items];
					}),
				),
			);
		} else {
			const taker = roll === 8 ? this.vaults.get(user) : friend;
			if (taker === undefined || reserved.has(profile) || reserved.has(taker)) return;
			const coins = realm.random.integer(1, 1000);
			const add = (to: Profile<Hero>, more: number) => to.edit((data) => (data.coins += more), []).success;
			if (add(profile, -coins) && !add(taker, coins)) add(profile, coins);
		}
	}

	private pay(user: number, { unpaid }: Account, id: string): void {
		unpaid.add(id);
		const since = this.world.now();
		const isGranted =
			this.process(receiptOf(id, { PlayerId: user })) === Enum.ProductPurchaseDecision.PurchaseGranted;
		if (isGranted) unpaid.delete(id);
		this.realm.note(isGranted ? "purchase ok" : "purchase later", this.world.now() - since);
	}

	private reserving(name: string, profiles: ReadonlyArray<Profile<Hero>>, call: () => Result<unknown>): void {
		if (profiles.some((profile) => this.reserved.has(profile))) return;
		for (const profile of profiles) this.reserved.add(profile);
		this.timed(name, call);
		for (const profile of profiles) this.reserved.delete(profile);
	}

	private timed<V>(name: string, call: () => Result<V>): Result<V> {
		const since = this.world.now();
		const result = call();
		this.realm.note(`${name} ${result.success ? "ok" : result.error.type}`, this.world.now() - since);
		return result;
	}
}
