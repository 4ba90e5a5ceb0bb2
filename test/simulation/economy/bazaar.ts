import { Server, ServerOptions } from "../../../kit/cloud/server";
import { World } from "../../../kit/cloud/world";
import {
	DataDriver,
	DriverOptions,
	editing,
	Escrow,
	escrow,
	EscrowPlayers,
	EscrowProfile,
	Profile,
	Stock,
	stock,
	trade,
} from "../../../src";
import { create as createService } from "../../../src/dropIn/profileService";
import { create as createStore } from "../../../src/dropIn/profileStore";

export const APIS = ["driver", "shareWith", "ProfileStore", "ProfileService"] as const;
export type Api = (typeof APIS)[number];

export const START_COINS = 1000;
export const SWORD_PRICE = 7;
export const BANK = "Bank";

export interface Wallet {
	coins: number;
	items: Array<string>;
	serials: Array<number>;
	/** What has happened to each request, by its tag: `t` for taken, then `g` for given or `r` for refunded. */
	log: Record<string, string>;
}

/** A bank, or a stall. */
export interface Counter {
	coins: number;
	lots: Record<string, number>;
	/** How many times `decide` was applied for each tag. */
	served: Record<string, number>;
}

export interface Order {
	readonly tag: string;
	readonly coins: number;
	readonly item?: string;
}

export const wallet = (): Wallet => ({ coins: START_COINS, items: [], serials: [], log: {} });

/** A player on a server, with one interface for all APIs. */
export interface Guest {
	readonly user: number;
	readonly profile: EscrowProfile<Wallet>;
	readonly data: () => Readonly<Wallet>;
	readonly isActive: () => boolean;
	/** Replaces the whole data with a changed copy. */
	readonly replace: (change: (data: Wallet) => void) => void;
	/** Makes the player leave. Does not yield. */
	readonly leave: () => void;
}

export interface BazaarOptions {
	readonly api?: Api;
	readonly count?: number;
	readonly shards?: number;
	readonly server?: ServerOptions;
	/** Called for each step that changes a wallet. */
	readonly onStep?: (server: Server, tag: string, step: string) => void;
	/** Options for both drivers. */
	readonly driver?: Partial<Pick<DriverOptions<object>, "backend" | "migrations" | "check" | "scope" | "tails">>;
}

function copyOf({ coins, items, serials, log }: Readonly<Wallet>): Wallet {
	return { coins, items: [...items], serials: [...serials], log: { ...log } };
}

function note(data: Wallet, { tag }: Order, what: string): void {
	data.log[tag] = (data.log[tag] ?? "") + what;
}

/** Returns an escrow's `take` and `refund`, for an order that is paid with coins, an item or nothing. */
function steps(paysWith: "coins" | "item" | "nothing", tell: (order: Order, step: string) => void) {
	return {
		take: (data: Wallet, order: Order) => {
			// Change the data before the check, so that a rejection has something to undo.
			note(data, order, "t");
			if (paysWith === "coins" && (data.coins -= order.coins) < 0) return undefined;
			if (paysWith === "item" && !data.items.includes(order.item!)) return undefined;
			if (paysWith === "item") data.items.remove(data.items.indexOf(order.item!));
			tell(order, "t");
			return order;
		},
		refund: (data: Wallet, order: Order) => {
			note(data, order, "r");
			tell(order, "r");
			if (paysWith === "coins") data.coins += order.coins;
			if (paysWith === "item") data.items.push(order.item!);
		},
	};
}

/** A server of a game with a guild bank, stalls and a limited sword. */
export class Bazaar {
	public readonly server: Server;
	public readonly players: EscrowPlayers<Wallet>;
	public readonly counters: DataDriver<Counter>;
	public readonly deposit: Escrow<Wallet, Order, unknown>;
	public readonly withdraw: Escrow<Wallet, Order, unknown>;
	public readonly list: Escrow<Wallet, Order, unknown>;
	public readonly buy: Escrow<Wallet, Order, unknown>;
	public readonly sword: Stock<Wallet, Order>;
	public readonly api: Api;

	/** Sets up the game on a server. Does not yield. */
	public constructor(
		public readonly world: World,
		{ api = "driver", count = 10, shards, server: options, driver, onStep }: BazaarOptions = {},
	) {
		const server = world.startServer(options);
		const { platform } = server;
		this.server = server;
		this.api = api;
		const defaults: Counter = { coins: 0, lots: {}, served: {} };
		this.counters = server.run(() => new DataDriver<Counter>({ name: "Counters", defaults, platform, ...driver }));
		this.players = server.run((): EscrowPlayers<Wallet> => {
			if (api === "ProfileStore") return createStore(platform).New("Players", wallet());
			if (api === "ProfileService") return createService(platform).GetProfileStore("Players", wallet());
			const shareWith = api === "shareWith" ? "ProfileStore" : undefined;
			const key = shareWith && ((player: Player) => `Player_${player.UserId}`);
			const own = new DataDriver<Wallet>({
				name: "Players",
				defaults: wallet(),
				platform,
				shareWith,
				key,
				...driver,
			});
			own.attach();
			return own;
		});
		const tell = ({ tag }: Order, step: string): void => onStep?.(server, tag, step);
		const define = (
			name: string,
			paysWith: Parameters<typeof steps>[0],
			decide: (counter: Counter, order: Order) => defined | undefined,
			give?: (data: Wallet, answer: unknown) => void,
		) =>
			escrow(this.players, this.counters, name, {
				...steps(paysWith, tell),
				decide: (counter, order) => {
					counter.served[order.tag] = (counter.served[order.tag] ?? 0) + 1;
					return decide(counter, order);
				},
				give: (data, order, answer) => {
					note(data, order, "g");
					tell(order, "g");
					give?.(data, answer);
				},
			});
		this.deposit = define("deposit", "coins", (bank, { coins }) => (bank.coins += coins));
		this.withdraw = define(
			"withdraw",
			"nothing",
			(bank, { coins }) => ((bank.coins -= coins) >= 0 ? coins : undefined),
			(data, coins) => (data.coins += coins as number),
		);
		this.list = define("list", "item", (stall, { item, coins }) => (stall.lots[item!] = coins));
		this.buy = define(
			"buy",
			"coins",
			(stall, { item, coins }) => {
				if (stall.lots[item!] !== coins) return undefined;
				delete stall.lots[item!];
				stall.coins += coins;
				return { item };
			},
			(data, lot) => data.items.push((lot as { item: string }).item),
		);
		this.sword = stock(this.players, "Sword", {
			count,
			shards,
			...steps("coins", tell),
			give: (data, order, serial) => {
				note(data, order, "g");
				tell(order, "g");
				data.serials.push(serial);
			},
		});
	}

	/** Joins a user. Returns undefined if the load fails. Call it on the server. Yields. */
	public enter(user: number): Guest | undefined {
		const { players, server } = this;
		const player = server.join(user);
		const leave = (): undefined => {
			server.leave(player);
		};
		if ("attach" in players) {
			const loaded = players.waitForProfile(player);
			if (!loaded.success) return leave();
			const profile = loaded.value;
			const data = () => profile.data as Wallet;
			const replace: Guest["replace"] = (change) => {
				const copy = copyOf(data());
				change(copy);
				profile.update(() => copy);
			};
			return { user, profile, data, isActive: () => profile.active, replace, leave };
		}
		const key = `Player_${user}`;
		const [isOk, profile] = pcall(() =>
			"StartSessionAsync" in players ? players.StartSessionAsync(key) : players.LoadProfileAsync(key),
		);
		if (!isOk || profile === undefined) return leave();
		return {
			user,
			profile,
			data: () => profile.Data,
			isActive: () => profile.IsActive(),
			replace: (change) => {
				profile.Data = copyOf(profile.Data);
				change(profile.Data);
			},
			leave: () => {
				server.spawn(() => ("EndSession" in profile ? profile.EndSession() : profile.Release()));
				leave();
			},
		};
	}

	/** Like {@link enter}, but is called from outside the server, and throws if the load fails. */
	public guest(user = 1): Guest {
		return this.server.run(() => this.enter(user)) ?? error(`user ${user} was not let in`, 2);
	}

	/** Moves coins, and the first item, in a trade. Call it on the server. Yields. */
	public trade(from: Guest, to: Guest, coins: number): void {
		const swap = (giver: Wallet, taker: Wallet): boolean => {
			if (giver.coins < coins) return false;
			giver.coins -= coins;
			taker.coins += coins;
			if (!giver.items.isEmpty()) taker.items.push(giver.items.shift()!);
			return true;
		};
		const { players } = this;
		if ("attach" in players) trade(from.profile as Profile<Wallet>, to.profile as Profile<Wallet>, editing(swap));
		else players.TradeAsync([from.profile, to.profile] as never, () => swap(from.data(), to.data()));
	}

	/** Returns a key's data, including the outcome of a decided commit. Yields. */
	public counter(key = BANK): Counter {
		const found = this.server.run(() => this.counters.peek(key)).unwrap();
		return found ?? { coins: 0, lots: {}, served: {} };
	}
}
