import { DataDriver, DriverOptions, fromDataStore2, fromLapis, fromProfileStore } from "../../../src";
import { simulate } from "../../../kit/cloud/simulate";
import { same, thrownBy } from "../assertions";
import { Coins, STORE, USER } from "../game";

type Options = Partial<DriverOptions<Coins>>;

const convert = (old: unknown): Coins => old as Coins;

/** Creates a driver without the specs' default `key`, and passes it to `body` on its server. */
function withDriver(options: Options, body: (driver: DataDriver<Coins>, join: () => Player) => void): void {
	simulate({}, (world) => {
		const server = world.startServer();
		const { platform } = server;
		server.run(() =>
			body(new DataDriver({ name: STORE, defaults: { coins: 0 }, platform, ...options }), () =>
				server.join(USER),
			),
		);
	});
}

export = () => {
	const SAME_KEYS: Record<string, () => Options> = {
		shareWith: () => ({ shareWith: "ProfileStore" }),
		fromProfileStore: () => ({ importLegacy: fromProfileStore(convert) }),
		fromLapis: () => ({ importLegacy: fromLapis(convert) }),
	};
	for (const [name, options] of pairs(SAME_KEYS)) {
		it(`attach throws without key for ${name}, and tells a live game to keep its keys`, () =>
			withDriver(options(), (driver) => {
				thrownBy(
					() => driver.attach(),
					`"${STORE}"`,
					'"key"',
					"already live",
					"`Player_{player.UserId}`",
					"old code",
				);
				same(driver.load("Guild").unwrap().data.coins, 0, "the coins of a key that load names");
			}));
	}

	it("attach works with key, and for an importer that finds its own data", () => {
		const key = (player: Player): string => tostring(player.UserId);
		for (const options of [{ ...SAME_KEYS.shareWith(), key }, { importLegacy: fromDataStore2("DATA", convert) }]) {
			withDriver(options, (driver, join) => {
				driver.attach();
				same(driver.waitForProfile(join()).unwrap().data.coins, 0, "the coins");
			});
		}
	});
};
