import { simulate } from "../../../kit/cloud/simulate";
import { expectText, same } from "../assertions";
import { Game } from "../game";
import { COMMITS, Data, defaults, EDITS, Scene, Ways } from "./scene";

const WAYS: Ways = { ...EDITS, ...COMMITS, "a product": (scene, change) => scene.buy(change) };

/** Returns the `slow_edit` warnings of `rounds` functions that read `profile.data` `reads` times, at `seconds` each. */
function warningsOf(way: Ways[string], reads: number, seconds: number, rounds = 2): Array<string> {
	let warnings = new Array<string>();
	simulate({}, (world) => {
		const server = world.startServer();
		let [spent, step] = [0, 0];
		const clock = (): number => {
			// A read asks for the time as it begins, and again when it has taken `step`.
			const now = server.platform.clock() + spent;
			[spent, step] = [spent + step, 0];
			return now;
		};
		const platform = { ...server.platform, shared: new Map<unknown, object>(), clock };
		const driver = { defaults, platform };
		const scene = new Scene(new Game<Data>(world, { on: server, driver }));
		const sellAll = (data: Data): void => {
			for (const _ of $range(1, reads)) {
				step = seconds;
				data.coins = scene.ann.data.coins + 1;
			}
		};
		for (const _ of $range(1, rounds)) server.run(() => way(scene, sellAll));
		same(scene.ann.data.coins, 50 + rounds * reads, "the coins");
		warnings = server.warnings.filter((text) => text.match("%[slow_edit%]")[0] !== undefined);
	});
	return warnings;
}

export = () => {
	for (const [name, way] of pairs(WAYS)) {
		it(`slow_edit warns once, with the line and the fix, if reads of profile.data in a loop slow down ${name}`, () => {
			const warnings = warningsOf(way, 40, 0.01);
			same(warnings.size(), 1, `the size of [${warnings.join()}]`);
			expectText(warnings[0], "10 reads of profile.data", "once, before the loop");
			expect(warnings[0].match("such as the one at %S+slowReads%.spec:%d+")[0]).to.be.ok();
		});
	}

	it("a few slow reads, or many quick ones, cause no slow_edit warning", () => {
		same(warningsOf(EDITS.edit, 3, 0.01).join(), "", "the warnings of three reads");
		same(warningsOf(EDITS.edit, 100, 0.0001).join(), "", "the warnings of quick reads");
	});

	it("if such reads take over 2% of the server's time, slow_edit suggests reading once", () => {
		expectText(warningsOf(EDITS.edit, 5, 0.002, 100)[0], "over 2 %", "once, before the loop");
	});
};
