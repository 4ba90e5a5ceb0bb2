import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { StepFailure } from "../lib/failure.ts";
import { fromRoot } from "../lib/root.ts";
import type { Edit } from "./bugs.ts";

type Scripts = Readonly<Record<string, string>>;

/** Returns the Luau and TypeScript files below `folder` of `top`, by their path from `top`. */
export function scriptsIn(top: string, folder = "."): Scripts {
	const names = readdirSync(join(top, folder), { recursive: true, encoding: "utf8" });
	const paths = names.filter((name) => /\.(luau|ts)$/.test(name)).map((name) => join(folder, name));
	return Object.fromEntries(
		paths.map((path) => [path, readFileSync(join(top, path), "utf8").replaceAll("\r\n", "\n")]),
	);
}

/** Returns the scripts with the edits applied. Throws unless each edit matches exactly once. */
export function edited(scripts: Scripts, edits: ReadonlyArray<Edit>): Record<string, string> {
	const result = { ...scripts };
	for (const [correct, faulty] of edits) {
		const count = Object.values(result).reduce((sum, text) => sum + text.split(correct).length - 1, 0);
		if (count !== 1)
			throw new StepFailure(`The game has "${correct}" ${count} times instead of once. Update tools/planted.`);
		for (const [path, text] of Object.entries(result)) result[path] = text.replace(correct, () => faulty);
	}
	return result;
}

/** Returns the scripts of a game in `test` with the edits applied, by their path in a project. */
export function plant(edits: ReadonlyArray<Edit>, game = "economy"): Record<string, string> {
	const scripts = Object.entries(scriptsIn(fromRoot("test", game))).map(
		([name, text]) => [`src/${name}`, text] as const,
	);
	return edited(Object.fromEntries(scripts), edits);
}
