import { relative } from "node:path";
import { makeExamplePlace } from "../lib/example.ts";
import { textOf } from "../lib/failure.ts";
import { makeLivePlace } from "../lib/livePlace.ts";
import { note, print } from "../lib/report.ts";
import { root } from "../lib/root.ts";
import { makeCompleteSpecPlace } from "../lib/testPlace.ts";

// `npm run place` builds the test place for Roblox Studio, `npm run place -- example` the example game's, and
// `npm run place -- live` the one that checks Baton on the real services.
try {
	if (process.argv[2] === "example") {
		const place = relative(root, await makeExamplePlace());
		print(
			`Open ${place} in Roblox Studio, or publish it: npm run publish-place. example/README.md lists what to try there.`,
		);
	} else if (process.argv[2] === "live") {
		const place = relative(root, await makeLivePlace());
		print(`Open ${place} in Roblox Studio. Then, once:
  1. File > Publish to Roblox: as a new experience, which has to stay empty.
  2. File > Experience Settings > Security: turn on "Enable Studio Access to API Services".
Press Play. After five minutes the report is on the screen and in the output.`);
	} else {
		const place = relative(root, await makeCompleteSpecPlace());
		print(`Open ${place} in Roblox Studio and press Play: the specs run and print a summary.`);
	}
} catch (error) {
	note(textOf(error));
	process.exitCode = 1;
}
