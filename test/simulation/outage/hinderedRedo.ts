import { Server } from "../../../kit/cloud/server";
import { World } from "../../../kit/cloud/world";
import { DataDriver, Profile, trade, transaction } from "../../../src";
import { MARKER_STORE } from "../../../src/recovery/markerStore";

export const HINDRANCES = ["a lobby without a driver", "an older check", "slow requests", "a failing key"] as const;
export type Hindrance = (typeof HINDRANCES)[number];

interface Wallet {
	readonly coins: number;
	readonly hat?: true;
}

const [ANN, BOB, CAT] = [1, 2, 3];
const [WALLETS, BANKS] = ["Wallets", "Banks"];
/** Within this time, a running server has swept any crashed one. */
const SWEPT_SECONDS = 1800;

/** A server with drivers for these stores. */
class Place {
	public readonly server: Server;
	private readonly drivers: ReadonlyArray<DataDriver<Wallet>>;

	public constructor(world: World, names = [WALLETS, BANKS], knowsHats = true) {
		this.server = world.startServer();
		const { platform } = this.server;
		const check = (data: unknown): data is Wallet => knowsHats || (data as Wallet).hat === undefined;
		this.drivers = this.server.run(() =>
			names.map((name) => {
				const driver = new DataDriver<Wallet>({ name, defaults: { coins: 100 }, check, platform });
				driver.attach();
				return driver;
			}),
		);
	}

	/** Rejoins after each kick, for up to `seconds`. Yields. Returns a profile for each driver once all have loaded. */
	public join(user: number, seconds = 600): Array<Profile<Wallet>> | undefined {
		const { server, drivers } = this;
		const deadline = server.world.now() + seconds;
		while (server.world.now() < deadline) {
			const player = server.join(user);
			const loaded = server.run(() => drivers.map((driver) => driver.waitForProfile(player)));
			if (loaded.every(({ success }) => success)) return loaded.map((each) => each.unwrap());
			server.leave(player);
			server.world.wait(3);
		}
		return undefined;
	}
}

/** During a stuck commit with Bob, Ann gives Cat 50 coins and Bob gets a hat. Then their server crashes. Yields. */
function leaveRedo(world: World, needsBank: boolean): void {
	const place = new Place(world);
	const { server } = place;
	const [[ann], [bob, bank], [cat]] = [ANN, BOB, CAT].map((user) => place.join(user)!);
	world.wait(world.random.between(5, 20));
	world.faults.add({ service: "DataStore", server, effect: "failBefore" });
	server.spawn(() => {
		if (!needsBank) return trade(ann, bob, (a, b) => [{ coins: a.coins - 10 }, { coins: b.coins + 10 }]);
		transaction([ann, bob, bank], (ctx) => {
			ctx.edit(ann, (data) => (data.coins -= 10));
			for (const each of [bob, bank]) ctx.edit(each, (data) => (data.coins += 5));
		});
	});
	world.wait(1);
	server.run(() => {
		ann.increment("coins", -50).unwrap();
		cat.increment("coins", 50).unwrap();
		bob.update((data) => ({ ...data, hat: true })).unwrap();
	});
	world.wait(world.random.between(12, 30));
	server.crash();
}

/**
 * Leaves a redo record to a server that cannot replay it, at least at first. Throws if the redo record is abandoned.
 * Yields.
 */
export function playHinderedRedo(world: World, hindrance: Hindrance): void {
	const { random, faults } = world;
	leaveRedo(world, hindrance === "a lobby without a driver" || random.chance(0.5));
	if (hindrance === "a lobby without a driver") {
		const lobby = new Place(world, [WALLETS]);
		if (random.chance(0.5)) new Place(world);
		world.wait(SWEPT_SECONDS);
		assert(lobby.join(CAT, 1) !== undefined, "a player outside the redo record cannot join the lobby");
	} else if (hindrance === "an older check") {
		const older = new Place(world, undefined, false);
		if (random.chance(0.3)) world.wait(SWEPT_SECONDS);
		older.join(random.integer(ANN, BOB), random.between(1, 400));
	} else if (hindrance === "slow requests") {
		const stage = random.chance(0.5) ? "arrive" : "respond";
		faults.add({ service: "DataStore", effect: "delay", seconds: random.between(11, 15), stage, chance: 0.15 });
	} else {
		const where = random.chance(0.5) ? { store: MARKER_STORE } : { key: `Player_${BOB}` };
		const effect = random.chance(0.5) ? "failBefore" : "loseAnswer";
		faults.add({ service: "DataStore", ...where, effect, until: world.now() + random.between(30, 440) });
	}
	const place = new Place(world);
	const [[ann], [bob, bank], [cat]] = [ANN, BOB, CAT].map(
		(user) => place.join(user) ?? error(`user ${user} is locked out`),
	);
	const found = `${ann.data.coins} ${bob.data.coins + bank.data.coins} ${cat.data.coins} ${bob.data.hat}`;
	assert(found === "40 210 150 true", `the redo record is not applied: the coins and the hat are ${found}`);
}
