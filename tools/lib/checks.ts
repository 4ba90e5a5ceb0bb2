import { readdirSync, rmSync } from "node:fs";
import { StepFailure } from "./failure.ts";
import { runNode } from "./process.ts";
import { fromRoot } from "./root.ts";
import { unlessUnchanged } from "./unchanged.ts";

async function check(what: string, script: ReadonlyArray<string>, args: ReadonlyArray<string>): Promise<void> {
	const { code, output } = await runNode([fromRoot("node_modules", ...script), ...args]);
	if (code !== 0) throw new StepFailure(what, output);
}

const LINTED = fromRoot("node_modules", ".cache", "eslint", "results");

/** ESLint over the files whose text or rules have changed since it last saw them; warnings count. Needs no git. */
export function lintChanged(): Promise<void> {
	const cache = ["--cache", "--cache-strategy", "content", "--cache-location", LINTED];
	return check("ESLint found problems", ["eslint", "bin", "eslint.js"], [".", "--max-warnings", "0", ...cache]);
}

/** The same over everything: a changed type or import can break a rule in a file that has not changed. */
export function lint(): Promise<void> {
	rmSync(LINTED, { force: true });
	return lintChanged();
}

/** Prettier over everything; it remembers which files were fine, in node_modules/.cache. */
export function checkFormat(): Promise<void> {
	return check(
		"Prettier would change files",
		["prettier", "bin", "prettier.cjs"],
		["--check", ".", "--log-level", "warn", "--cache", "--cache-strategy", "content"],
	);
}

/** Type-checks the Node code, with the parts of `server` that it imports, and the playground. Incremental. */
export async function checkToolTypes(): Promise<void> {
	for (const folder of ["tools", "playground"]) {
		const remembered = fromRoot("node_modules", ".cache", "tsc", folder);
		const options = ["-p", fromRoot(folder), "--incremental", "--tsBuildInfoFile", remembered];
		await check(`${folder} has type errors`, ["typescript", "bin", "tsc"], options);
	}
}

/** The top folders that code for Node and the browser cannot import: what is built, and what has Roblox's types. */
const NOT_OF_TOOLS = /^(\.git|node_modules|build|out|include|src|test|docs)$/;

/** The same, if anything else was touched since it last passed. */
export function checkChangedToolTypes(): Promise<void> {
	const inputs = readdirSync(fromRoot()).filter((name) => !NOT_OF_TOOLS.test(name));
	return unlessUnchanged("tool-types", { inputs: [...inputs, "test/node"] }, checkToolTypes);
}
