import { simulate } from "../../../kit/cloud/simulate";
import { WriteAheadLog } from "../../../src/wal/writeAheadLog";
import { Game } from "../game";
import { coreOf } from "../session/inside";

const BUG = "[internal_error]";

const CORRUPTIONS: ReadonlyArray<readonly [what: string, corrupt: (tails: WriteAheadLog) => void]> = [
	["a log write that reuses a number", (tails) => (tails["writer"]["G"] = 0)],
	["a log that is ahead of a session's data", (tails) => (tails["slots"].listed[0].collectedVersion = math.huge)],
];

export = () => {
	for (const [what, corrupt] of CORRUPTIONS) {
		it(`${what} is reported as a bug, and the profile can still be saved`, () => {
			simulate({}, (world) => {
				world.expectThreadErrors.push(BUG);
				const host = new Game(world).attach();
				const { profile } = host.join(1);
				host.join(2);
				world.wait(5);
				host.earn(profile, 5);
				corrupt(coreOf(profile).context.tails!);
				world.wait(10);
				expect(host.warned(BUG)).to.equal(1);
				host.save(profile).unwrap();
				expect(host.coins(profile.key)).to.equal(5);
			});
		});
	}
};
