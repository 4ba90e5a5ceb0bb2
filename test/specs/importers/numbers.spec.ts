import { fromLapis } from "../../../src/importers/fromLapis";
import { fromProfileStore } from "../../../src/importers/fromProfileStore";
import { ImportLegacy } from "../../../src/importers/importLegacy";
import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { expectText, failureOf, holds } from "../assertions";
import { Game, KEY, recordWith, STORE } from "../game";

interface Stats {
	readonly coins: number;
	readonly name: string;
	readonly boost: { readonly factor: number };
	readonly scores: ReadonlyArray<number>;
}

const NAN = 0 / 0;
const BROKEN: Stats = { coins: math.huge, name: "Ann", boost: { factor: NAN }, scores: [3, NAN, -math.huge] };

function server(world: World, importLegacy?: ImportLegacy<Stats>): Game<Stats> {
	const defaults: Stats = { coins: 0, name: "", boost: { factor: 1 }, scores: [] };
	const check = (value: unknown) => (value as Stats).boost.factor >= 1;
	return new Game<Stats>(world, { driver: { defaults, check, importLegacy } }).attach();
}

// Other libraries store NaN and infinity, as Roblox does. A load that refused them would refuse the player for ever.
export = () => {
	/** Lets the player in whose record holds {@link BROKEN}, and expects everything that can be kept. */
	function expectMended(world: World, lobby: Game<Stats>): void {
		const { player, profile } = lobby.join();
		const { coins, name, boost, scores } = profile.data;
		expect(coins).to.equal(1e308);
		expect(name).to.equal("Ann");
		expect(boost.factor).to.equal(1);
		expect(scores.join(" ")).to.equal("3 0 -1e+308");
		const warnings = lobby.server.warnings.filter((text) => holds(text, "[numbers_replaced]"));
		expect(warnings.size()).to.equal(1);
		expectText(
			warnings[0],
			KEY,
			STORE,
			"data.coins is 1e+308 instead of inf",
			"data.boost.factor is 1 instead of NaN",
			"data.scores[1] is 0 instead of NaN",
			"data.scores[2] is -1e+308 instead of -inf",
		);
		// It is saved by itself, and is nothing special from then on.
		lobby.server.leave(player);
		lobby.waitUntilFree();
		const other = server(world);
		expect(other.join().profile.data.coins).to.equal(1e308);
		expect(other.warned("[numbers_replaced]")).to.equal(0);
	}

	it("a ProfileStore profile that contains NaN or infinity can be imported", () => {
		simulate({}, (world) => {
			const old = { Data: BROKEN, MetaData: { SessionLoadCount: 1 }, GlobalUpdates: [0, []], UserIds: [7] };
			world.store(STORE).set(KEY, old);
			const lobby = server(
				world,
				fromProfileStore((data) => data as Stats),
			);
			const { player, profile } = lobby.join();
			expect(profile.data.name).to.equal("Ann");
			lobby.server.leave(player);
		});
	});

	it("a Lapis document that contains NaN or infinity can be imported", () => {
		simulate({}, (world) => {
			world.store(STORE).set(KEY, { migrationVersion: 0, lastCompatibleVersion: 0, data: BROKEN });
			const lobby = server(
				world,
				fromLapis((data) => data as Stats),
			);
			expect(lobby.join().profile.data.coins).to.equal(1e308);
		});
	});

	it("an import replaces NaN and infinity with finite numbers, and lists each in one numbers_replaced warning", () => {
		simulate({}, (world) => {
			world.store(STORE).set(KEY, BROKEN);
			expectMended(
				world,
				server(world, (value) => value as Stats),
			);
		});
	});

	it("a load replaces NaN and infinity in a Baton record, and warns", () => {
		simulate({}, (world) => {
			world.store(STORE).set(KEY, recordWith(BROKEN));
			expectMended(world, server(world));
		});
	});

	it("a flush replaces NaN and infinity in a lockless record, and warns once", () => {
		simulate({}, (world) => {
			world.store(STORE).set(KEY, recordWith(BROKEN));
			const lobby = server(world);
			const profile = lobby.run(() => lobby.driver.lockless(KEY)).unwrap();
			lobby.run(() => profile.set("name", "Bob")).unwrap();
			lobby.save(profile).unwrap();
			const stored = lobby.record()!.Data as Stats;
			expect(stored.coins).to.equal(1e308);
			expect(stored.name).to.equal("Bob");
			expect(lobby.warned("[numbers_replaced]")).to.equal(1);
		});
	});

	it("a load fails if importLegacy or a migration itself introduces NaN or infinity", () => {
		simulate({}, (world) => {
			const wrong = (data: unknown) => ({ ...BROKEN, name: (data as Stats).name });
			const migrations = [{ name: "wrong", migrate: wrong }];
			const lobby = new Game<object>(world, {
				driver: { defaults: {}, migrations, importLegacy: wrong, migrateImports: false },
			});
			world.store(STORE).set("old", { name: "Ann" });
			expectText(failureOf(lobby.tryLoad("old")).message, "importLegacy", "data.");
			world.store(STORE).set("own", recordWith({ name: "Ann" }));
			expect(failureOf(lobby.tryLoad("own")).type).to.equal("invalid_data");
			expect(lobby.warned("[numbers_replaced]")).to.equal(0);
		});
	});

	it("an update with NaN is rejected, and so is a stored record with NaN that also fails the check", () => {
		simulate({}, (world) => {
			const lobby = server(world);
			const { profile } = lobby.join();
			const refused = lobby.run(() => profile.update((data) => ({ ...data, coins: NAN })));
			expect(failureOf(refused).path).to.equal("data.coins");
			world.store(STORE).set("check", recordWith({ coins: NAN, boost: { factor: 0 } }));
			expectText(failureOf(lobby.tryLoad("check")).message, "did not pass the driver's check");
			expect(lobby.warned("[numbers_replaced]")).to.equal(0);
		});
	});
};
