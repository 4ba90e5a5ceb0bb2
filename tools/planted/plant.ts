import { readdirSync, readFileSync } from "node:fs";
import { StepFailure } from "../lib/failure.ts";
import { fromRoot } from "../lib/root.ts";
import type { Edit } from "./bugs.ts";

/** Returns the scripts of a game in `test` with the edits applied, by their path in a project. */
export function plant(edits: ReadonlyArray<Edit>, game = "economy"): Record<string, string> {
	const scripts = readdirSync(fromRoot("test", game)).map((name) => ({
		path: `src/${name}`,
		text: readFileSync(fromRoot("test", game, name), "utf8").replaceAll("\r\n", "\n"),
	}));
	for (const [correct, faulty] of edits) {
		const count = scripts.reduce((sum, { text }) => sum + text.split(correct).length - 1, 0);
		if (count !== 1)
			throw new StepFailure(
				`test/${game} has "${correct}" ${count} times instead of once. Update tools/planted.`,
			);
		for (const script of scripts) script.text = script.text.replace(correct, () => faulty);
	}
	return Object.fromEntries(scripts.map(({ path, text }) => [path, text]));
}
