import { DataDriver } from "../../src/driver/dataDriver";
import { Profile } from "../../src/session/profile";
import { LocklessProfile } from "../../src/lockless/locklessProfile";
import { Result } from "../../src/result";
import { MARKER_STORE } from "../../src/recovery/markerStore";
import { transaction } from "../../src/transaction/transaction";
import { TransactionOutcome } from "../../src/transaction/options";
import { World } from "../../kit/cloud/world";
import { allOrNothing } from "./operation";
import { GameData, GameServer, joined, lostSeconds, playOn } from "./game";
import { Ending, Outcome, defineScenario } from "./scenario";
import { beginOperation, confirmOperation, openingFrame } from "./shownWorld";

const GROUP = "transaction";
const GUILDS = "Guilds";
const GUILD = "Guild_7";
const BANK = "Guild bank";
/** The coins that a player pays. */
const PRICE = 10;

/** The data of a guild. */
interface GuildData {
	readonly bank: number;
}

/** A server of the game, with its guilds. */
class GuildServer extends GameServer {
	public readonly guilds: DataDriver<GuildData>;

	public constructor(cloud: World) {
		super(cloud);
		this.guilds = this.server.run(
			() => new DataDriver<GuildData>({ name: GUILDS, defaults: { bank: 0 }, platform: this.server.platform }),
		);
	}

	public override another(): GuildServer {
		return new GuildServer(this.server.world);
	}

	public override sharedCoins(): ReadonlyMap<string, number> {
		return new Map([[BANK, this.bank()]]);
	}

	public guild(): LocklessProfile<GuildData> {
		return this.server.run(() => this.guilds.lockless(GUILD)).unwrap();
	}

	/** Returns what the guild's bank holds. Yields. */
	public bank(): number {
		const guild = this.guild();
		return this.server.run(() => guild.fetch()).unwrap().bank;
	}

	/** Joins a player, and saves them with 100 coins. Yields. */
	public rich(user: number): Profile<GameData> {
		const profile = joined(this.join(user));
		this.earn(profile, 100);
		this.server.run(() => profile.save()).unwrap();
		return profile;
	}

	/** The player pays into the guild's bank. Yields. */
	public donate(player: Profile<GameData>, guild: LocklessProfile<GuildData>): Result<TransactionOutcome> {
		return this.server.run(() =>
			transaction([player, guild], (ctx) => {
				const [mine, ours] = [ctx.get(player), ctx.get(guild)];
				if (mine.coins < PRICE) return false;
				ctx.set(player, { ...mine, coins: mine.coins - PRICE });
				ctx.set(guild, { bank: ours.bank + PRICE });
			}),
		);
	}

	/** One player pays another. Yields. */
	public pay(from: Profile<GameData>, receiver: Profile<GameData>, price: number): Result<TransactionOutcome> {
		return this.server.run(() =>
			this.driver.transaction([from, receiver], ([mine, yours]) =>
				mine.coins < price ? false : [{ coins: mine.coins - price }, { coins: yours.coins + price }],
			),
		);
	}
}

function outcomeOf(result: Result<TransactionOutcome>): Outcome {
	if (result.success) return result.value || "cancelled";
	if (result.error.type === "undecided") return "unknown";
	return result.error.type === "aborted" ? "aborted" : "refused";
}

/** Joins two players on one server, and saves each with 100 coins. */
function twoPlayers(world: World) {
	const host = new GuildServer(world);
	world.wait(20);
	return { host, a: host.rich(1), b: host.rich(2) };
}

/** Tells the playground to check that player 1 pays exactly what the bank gets. */
function beginDonation(world: World): void {
	beginOperation<GameData>(world, ({ stored, shared }) =>
		allOrNothing("payment", [
			[stored(1).coins, 100, 100 - PRICE],
			[shared.get(BANK)!, 0, PRICE],
		]),
	);
}

function between(price: number): (world: World) => Ending {
	return (world) => {
		const { host, a, b } = twoPlayers(world);
		const since = world.now();
		const outcome = outcomeOf(host.pay(a, b, price));
		const upTo = world.now();
		return { outcome, waitSeconds: upTo - since, since, upTo };
	};
}

function oneChanged(world: World): Ending {
	const { host, a, b } = twoPlayers(world);
	const since = world.now();
	const result = host.server.run(() =>
		transaction([a, b], (ctx) => ctx.set(a, { coins: ctx.get(a).coins + ctx.get(b).coins })),
	);
	const upTo = world.now();
	return { outcome: outcomeOf(result), waitSeconds: upTo - since, since, upTo };
}

function mixedStores(world: World): Ending {
	const { host, a } = twoPlayers(world);
	const guild = host.guild();
	host.server.run(() => guild.fetch()).unwrap();
	openingFrame(world, 0.3, "payment");
	const since = world.now();
	beginDonation(world);
	const result = host.donate(a, guild);
	if (outcomeOf(result) === "committed") confirmOperation(world);
	const upTo = world.now();
	const isMoved = a.data.coins === 100 - PRICE && guild.data?.bank === PRICE;
	return { outcome: isMoved ? outcomeOf(result) : "refused", waitSeconds: upTo - since, since, upTo };
}

/** The server crashes at the marker's write; a fresh one loads the player and fetches the guild. */
function crashAtMarker(effect: "crashBefore" | "crashAfter"): (world: World) => Ending {
	return (world) => {
		const { host, a } = twoPlayers(world);
		const guild = host.guild();
		playOn(host.server, () => host.play(a));
		openingFrame(world, 0.3, "payment");
		const since = world.now();
		const fault = { service: "DataStore", store: MARKER_STORE, server: host.server, durableOnly: true } as const;
		const crash = world.faults.add({ ...fault, effect });
		beginDonation(world);
		host.server.spawn(() => host.donate(a, guild));
		world.waitUntil(() => crash.hits > 0, 60);
		const crashedAt = world.now();
		const fresh = new GuildServer(world);
		const answer = fresh.joinUntilIn(1, 1, 400);
		const bank = fresh.bank();
		const { coins, played: after } = "profile" in answer ? answer.profile.data : { coins: -1, played: undefined };
		const isOff = coins === 100 && bank === 0;
		const outcome = coins === 100 - PRICE && bank === PRICE ? "committed" : isOff ? "aborted" : "refused";
		const lost = lostSeconds([{ before: a.data.played, after }]);
		return { outcome, waitSeconds: world.now() - crashedAt, lostSeconds: lost, since };
	};
}

/** Nobody can reach the markers for a while: both profiles wait for the outcome, and then have it. */
function unknownMarker(world: World): Ending {
	const { host, a, b } = twoPlayers(world);
	const since = world.now();
	const outage = world.faults.add({ service: "DataStore", store: MARKER_STORE, effect: "loseAnswer" });
	const result = host.pay(a, b, PRICE);
	const upTo = world.now();
	const playsOn = host.server.run(() => a.update((data) => ({ ...data, coins: data.coins + 1 }))).success;
	outage.remove();
	world.wait(60);
	const isSaved = host.server.run(() => a.save()).success;
	const isSettled = isSaved && a.data.coins === 101 - PRICE && b.data.coins === 100 + PRICE;
	return { outcome: playsOn && isSettled ? outcomeOf(result) : "refused", waitSeconds: upTo - since, since, upTo };
}

/** Two servers pay into the same bank at once: both are served. */
function contention(world: World): Ending {
	const hosts = [new GuildServer(world), new GuildServer(world)];
	world.wait(20);
	const players = hosts.map((host, index) => host.rich(index + 1));
	const since = world.now();
	const outcomes = new Array<Outcome>();
	hosts.forEach((host, index) => {
		const guild = host.guild();
		host.server.spawn(() => outcomes.push(outcomeOf(host.donate(players[index], guild))));
	});
	world.waitUntil(() => outcomes.size() === 2, 60);
	const waitSeconds = world.now() - since;
	const fresh = new GuildServer(world);
	const bank = fresh.bank();
	const isServed = bank === 2 * PRICE && outcomes.every((outcome) => outcome === "committed");
	return { outcome: isServed ? "committed" : "refused", waitSeconds, since };
}

export const transactionCases = [
	defineScenario(
		"transaction-committed",
		GROUP,
		"Two players in a transaction: both prepares, then the marker",
		{ outcome: "committed", maxSeconds: 2 },
		between(PRICE),
	),
	defineScenario(
		"transaction-cancelled",
		GROUP,
		"The function returns false: nothing is written",
		{ outcome: "cancelled", maxSeconds: 0.1 },
		between(1000),
	),
	defineScenario(
		"transaction-one-changed",
		GROUP,
		"Only one of two profiles changes: one save, no marker",
		{ outcome: "committed", maxSeconds: 2 },
		oneChanged,
	),
	defineScenario(
		"transaction-mixed-stores",
		GROUP,
		"A player pays into a guild bank in another store, on a lockless key",
		{ outcome: "committed", maxSeconds: 3 },
		mixedStores,
	),
	defineScenario(
		"transaction-crash-before-marker",
		GROUP,
		"The server crashes before the marker: player and guild are read on a fresh server",
		{ outcome: "aborted", maxSeconds: 30 },
		crashAtMarker("crashBefore"),
	),
	defineScenario(
		"transaction-crash-after-marker",
		GROUP,
		"The server crashes right after the marker: player and guild are read on a fresh server",
		{ outcome: "committed", maxSeconds: 30 },
		crashAtMarker("crashAfter"),
	),
	defineScenario(
		"transaction-unknown-marker",
		GROUP,
		"The marker write times out: the players keep playing, and lose nothing",
		{ outcome: "unknown", minSeconds: 14, maxSeconds: 30 },
		unknownMarker,
	),
	defineScenario(
		"transaction-lockless-contention",
		GROUP,
		"Two servers pay into one guild bank at once: both commit, one waits",
		{ outcome: "committed", maxSeconds: 10 },
		contention,
	),
];
