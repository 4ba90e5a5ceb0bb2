import { simulate } from "../../../kit/cloud/simulate";
import { Profile } from "../../../src";
import { expectText, same } from "../assertions";
import { Game } from "../game";
import { COMMITS, Data, defaults, EDITS, Scene, Ways } from "./scene";

const WAYS: Ways = { ...EDITS, ...COMMITS, "a product": (scene, change) => scene.buy(change) };
const HELPERS: ReadonlyArray<(profile: Profile<Data>) => unknown> = [
	(profile) => profile.increment("coins", 1),
	(profile) => profile.edit((data) => data.coins++),
	(profile) => profile.update((data) => ({ ...data, coins: data.coins + 1 })),
];

/** Returns the `slow_edit` warnings of `rounds` functions that call `helper` `calls` times, at `seconds` each. */
function warningsOf(way: Ways[string], calls: number, seconds: number, helper = HELPERS[0], rounds = 2): Array<string> {
	let warnings = new Array<string>();
	simulate({}, (world) => {
		const server = world.startServer();
		let [spent, step] = [0, 0];
		const clock = (): number => {
			// A nested call reads the clock as it begins, and again when it has taken `step`.
			const now = server.platform.clock() + spent;
			[spent, step] = [spent + step, 0];
			return now;
		};
		const platform = { ...server.platform, shared: new Map<unknown, object>(), clock };
		const scene = new Scene(new Game<Data>(world, { on: server, driver: { defaults, platform } }));
		const sellAll = (): void => {
			for (const _ of $range(1, calls)) {
				step = seconds;
				helper(scene.ann);
			}
		};
		for (const _ of $range(1, rounds)) server.run(() => way(scene, sellAll));
		same(scene.ann.data.coins, 50 + rounds * calls, "the coins");
		warnings = server.warnings.filter((text) => text.match("%[slow_edit%]")[0] !== undefined);
	});
	return warnings;
}

export = () => {
	for (const [name, way] of pairs(WAYS)) {
		it(`slow_edit warns once, with the line and the fix, if nested edits in a loop slow down ${name}`, () => {
			for (const helper of HELPERS) {
				const warnings = warningsOf(way, 40, 0.01, helper);
				same(warnings.size(), 1, `the size of [${warnings.join()}]`);
				expectText(warnings[0], "call each helper once");
				expect(
					warnings[0].match("function at %S+specs.editing%S+:%d+ .* at %S+slowHelpers%.spec:%d+")[0],
				).to.be.ok();
			}
		});
	}

	it("a few slow nested edits, or many quick ones, cause no slow_edit warning", () => {
		same(warningsOf(EDITS.edit, 3, 0.01).join(), "", "the warnings of three calls");
		same(warningsOf(EDITS.edit, 100, 0.0001).join(), "", "the warnings of quick calls");
	});

	it("if nested edits take over 2% of the server's time, slow_edit suggests calling each helper once", () => {
		const [warning] = warningsOf(EDITS.edit, 5, 0.002, HELPERS[0], 100);
		expectText(warning, "over 2 %", "call each helper once");
	});
};
