import { simulate } from "../../../kit/cloud/simulate";
import { DriverOptions } from "../../../src/driver/options";
import { expectText, same } from "../assertions";
import { Coins, Game, KEY, recordOf, STORE, USER } from "../game";

/** Returns the `studio_data_only` warnings of a server on which `body` runs. `USER` has a live record. */
function warningsOf(driver: Partial<DriverOptions<Coins>>, body: (game: Game) => void, isStudio = true): Array<string> {
	let warnings = new Array<string>();
	simulate({}, (world) => {
		world.store(STORE).set(KEY, recordOf(5));
		const studio = new Game(world, { server: { isStudio }, driver }).attach();
		body(studio);
		warnings = studio.server.warnings.filter((text) => text.match("%[studio_data_only%]")[0] !== undefined);
	});
	return warnings;
}

/** `outcome` is the error type that the erasure must return, if it must fail. */
function eraseAndRestore(studio: Game, who: number | string = USER, outcome = "erased"): void {
	const erased = studio.run(() => studio.driver.erase(who));
	same(erased.success ? "erased" : erased.error.type, outcome, `the erasure of ${who}`);
	studio.run(() => studio.driver.restoreAt(who, studio.world.cloudTime() - 60));
}

export = () => {
	describe("support calls in Studio", () => {
		for (const [mode, place] of [
			["separate", 'scope "Studio"'],
			["memory", "mock store"],
		] as const) {
			it(`erase fails, and it and restoreAt each warn once that they left the live record alone, with studio: "${mode}"`, () => {
				const warnings = warningsOf({ studio: mode }, (studio) => {
					eraseAndRestore(studio, USER, "unsupported");
					eraseAndRestore(studio, 8, "unsupported");
					expect(studio.world.store(STORE).get(KEY)).to.be.ok();
				});
				same(warnings.size(), 2, "the number of warnings");
				expectText(warnings[0], `driver.erase of "${KEY}"`, place, "admin CLI", 'studio to "live"');
				expectText(warnings[1], `driver.restoreAt of "${KEY}"`, place);
			});
		}

		it("warn of a key that names no tester, but not of a tester's save slot", () => {
			const erasing = (key: string, outcome?: string) => (studio: Game) => {
				for (const user of [USER, -1]) studio.join(user);
				eraseAndRestore(studio, key, outcome);
			};
			for (const key of ["Arena", "Player_77_slot2", "Plot_1"])
				same(warningsOf({}, erasing(key, "unsupported")).size(), 2, key);
			for (const key of ["Player_7_slot2", "Plot_-1"]) same(warningsOf({}, erasing(key)).size(), 0, key);
		});

		it("stay quiet about a player who is in the test, has left it, or has a test player's id", () => {
			const warnings = warningsOf({}, (studio) => {
				studio.join();
				eraseAndRestore(studio);
				studio.world.wait(5);
				same(studio.server.players().size(), 0, "the number of players");
				eraseAndRestore(studio);
				eraseAndRestore(studio, -2);
			});
			same(warnings.join(), "", "the warnings");
		});

		it("stay quiet for send and peek, with live data, without any, and on a live server", () => {
			const sendAndPeek = (studio: Game): void => {
				const { driver } = studio.another("Mail");
				const gift = studio.run(() => driver.message("gift", (data) => data));
				studio.run(() => gift.send(USER, 1)).unwrap();
				studio.run(() => driver.peek(USER)).unwrap();
			};
			const warnings = [
				...warningsOf({}, sendAndPeek),
				...warningsOf({ studio: "live" }, eraseAndRestore),
				...warningsOf({ backend: "Memory" }, eraseAndRestore),
				...warningsOf({}, eraseAndRestore, false),
			];
			same(warnings.join(), "", "the warnings");
		});
	});
};
