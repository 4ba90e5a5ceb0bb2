import { stock } from "../../src/escrow/escrow";
import { shardKey, ShardData } from "../../src/escrow/shards";
import { STOCK_STORE } from "../../src/escrow/sharedKeys";
import { Stock } from "../../src/escrow/types";
import { requestsIn } from "../../src/record/openRequests";
import { StoredRecord } from "../../src/record/types";
import { Profile } from "../../src/session/profile";
import { World } from "../../kit/cloud/world";
import { GameData, GameServer, joined } from "./game";
import { exactly } from "./operation";
import { Ending, defineScenario } from "./scenario";
import { beginOperation, openingFrame } from "./shownWorld";

const SWORD = "Sword";
const SWORDS = 3;
const PRICE = 60;
/** Each player's coins before the drop. */
const COINS = 100;
/** The users of the server that crashes, and those of the other. These are too few to buy all the swords. */
const UNLUCKY = [7, 8];
const OTHERS = [9, 10];
/** How long a settlement may take to be saved. */
const SAVE_SECONDS = 10;

/** A server of the game, with its limited item. */
class ShopServer extends GameServer {
	private readonly swords: Stock<GameData, undefined>;

	public constructor(private readonly cloud: World) {
		super(cloud);
		this.swords = this.server.run(() =>
			stock(this.driver, SWORD, {
				count: SWORDS,
				take: (data) => {
					if (data.coins < PRICE) return undefined;
					data.coins -= PRICE;
					return { price: PRICE };
				},
				give: (data, _, serial) => {
					data.sword = serial;
				},
				refund: (data, { price }) => {
					data.coins += price;
				},
			}),
		);
	}

	public override another(): ShopServer {
		return new ShopServer(this.cloud);
	}

	/** Joins the users, saves each with the coins for one sword, and reads the remaining stock. Yields. */
	public open(users: ReadonlyArray<number>): Array<Profile<GameData>> {
		this.server.run(() => this.swords.left()).unwrap();
		return users.map((user) => {
			const profile = joined(this.join(user));
			this.server.run(() => profile.update(() => ({ coins: COINS }))).unwrap();
			this.note(profile, `earns ${COINS} coins`);
			this.server.run(() => profile.save()).unwrap();
			return profile;
		});
	}

	/** Starts the purchase of a sword. Does not yield. */
	public buy(profile: Profile<GameData>): void {
		if (!this.server.alive) return;
		this.note(profile, `pays ${PRICE} coins for a sword`);
		this.server.spawn(() => {
			this.swords.run(profile, undefined);
			this.noteOutcome(profile);
		});
	}

	/** Joins a buyer from the crashed server, and waits for the sword or the refund. Yields. */
	public takeIn(user: number): void {
		const profile = joined(this.joinUntilIn(user, 1, 400));
		this.cloud.waitUntil(() => isServed(profile.data), 120);
		this.noteOutcome(profile);
	}

	private noteOutcome(profile: Profile<GameData>): void {
		const { data } = profile;
		if (data.sword !== undefined) this.note(profile, `gets sword no. ${data.sword}`);
		else if (isServed(data)) this.note(profile, `gets the ${PRICE} coins back`);
	}

	private note({ key }: Profile<GameData>, text: string): void {
		this.cloud.trace.note(this.server.name, `${key} ${text}`);
	}
}

/** Whether a buyer has paid and has a sword, or has neither. */
function isServed({ coins, sword }: GameData): boolean {
	return coins === (sword !== undefined ? COINS - PRICE : COINS);
}

function soldIn(world: World): number {
	return (world.store(STOCK_STORE).get<StoredRecord>(shardKey(SWORD, 1))!.Data as ShardData).Sold;
}

/** Returns true if, in the stored records, each sword that was sold has one owner, who has paid, and nobody else has lost coins. */
function isFair(world: World): boolean {
	const dataOf = (store: string, key: string): unknown => world.store(store).get<StoredRecord>(key)!.Data;
	const buyers = [...UNLUCKY, ...OTHERS].map((user) => dataOf("PlayerData", `Player_${user}`) as GameData);
	const serials = buyers.mapFiltered(({ sword }) => sword).sort();
	return (
		serials.size() === soldIn(world) &&
		serials.every((serial, index) => serial === index + 1) &&
		buyers.every((data) => isServed(data) && requestsIn(data) === undefined)
	);
}

/** All players buy at the same moment. S1 crashes once its write of the shard is applied, before the response. */
function limitedDrop(world: World): Ending {
	// The first sale would otherwise create the shard, and S1 must crash at a write that sells.
	const Data: ShardData = { Sold: 0, Shards: 1 };
	world.store(STOCK_STORE).set(shardKey(SWORD, 1), { Data, Meta: { Turn: 0, Migrations: [] } });
	const [first, second] = [new ShopServer(world), new ShopServer(world)];
	world.wait(20);
	const [unlucky, others] = [first.open(UNLUCKY), second.open(OTHERS)];
	world.wait(5);
	openingFrame(world, 0.3, "sale");

	const since = world.now();
	const { server } = first;
	world.faults.add({ service: "DataStore", store: STOCK_STORE, server, durableOnly: true, effect: "crashAfter" });
	beginOperation(world, () =>
		isFair(world)
			? exactly("whole", "Each sword that was sold has one owner, and nobody else has paid.")
			: exactly("split", "The swords and the payments do not match."),
	);
	for (const profile of unlucky) first.buy(profile);
	for (const profile of others) second.buy(profile);
	world.waitUntil(() => !server.alive, 60);

	const crashedAt = world.now();
	let away = UNLUCKY.size();
	for (const user of UNLUCKY) {
		second.server.spawn(() => {
			second.takeIn(user);
			away -= 1;
		});
	}
	world.waitUntil(() => away === 0, 600);
	const waitSeconds = world.now() - crashedAt;
	world.wait(SAVE_SECONDS);
	return { outcome: soldIn(world) === SWORDS && isFair(world) ? "committed" : "refused", waitSeconds, since };
}

export const dropCases = [
	defineScenario(
		"limited-drop",
		"escrow",
		"Four players on two servers race for three numbered swords; one server crashes right after its sale",
		{ outcome: "committed", maxSeconds: 30 },
		limitedDrop,
	),
];
