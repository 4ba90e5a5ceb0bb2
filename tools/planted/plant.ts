import { readdirSync, readFileSync } from "node:fs";
import { StepFailure } from "../lib/failure.ts";
import { fromRoot } from "../lib/root.ts";
import type { Edit } from "./bugs.ts";

/** Returns the scripts of `test/economy` with the edits applied, by their path in a game. */
export function plant(edits: ReadonlyArray<Edit>): Record<string, string> {
	const scripts = readdirSync(fromRoot("test", "economy")).map((name) => ({
		path: `src/${name}`,
		text: readFileSync(fromRoot("test", "economy", name), "utf8").replaceAll("\r\n", "\n"),
	}));
	for (const [correct, faulty] of edits) {
		const count = scripts.reduce((sum, { text }) => sum + text.split(correct).length - 1, 0);
		if (count !== 1)
			throw new StepFailure(
				`test/economy has "${correct}" ${count} times instead of once. Update tools/planted.`,
			);
		for (const script of scripts) script.text = script.text.replace(correct, () => faulty);
	}
	return Object.fromEntries(scripts.map(({ path, text }) => [path, text]));
}
