import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fromRoot } from "./root.ts";

/** Changes whenever packages are installed. */
const INSTALLED = "node_modules/.package-lock.json";

function statesOf(path: string): Array<string> {
	const stats = statSync(path, { throwIfNoEntry: false });
	if (stats === undefined) return [];
	// A file that was renamed or restored keeps its mtime, but not its ctime.
	if (!stats.isDirectory()) return [`${path} ${stats.size} ${stats.mtimeMs} ${stats.ctimeMs}`];
	return readdirSync(path).flatMap((name) => (name === "node_modules" ? [] : statesOf(join(path, name))));
}

function fingerprint(paths: ReadonlyArray<string>): string {
	const states = paths.flatMap((path) => statesOf(fromRoot(path)));
	return createHash("sha256").update(states.sort().join("\n")).digest("hex");
}

/**
 * Does `work` unless no file of its inputs and outputs was touched since it last succeeded: an incremental compiler takes
 * seconds to find that out. Paths are files or folders, from the repository's top folder.
 */
export async function unlessUnchanged(
	name: string,
	{ inputs, outputs = [] }: { readonly inputs: ReadonlyArray<string>; readonly outputs?: ReadonlyArray<string> },
	work: () => Promise<void>,
): Promise<void> {
	const stamp = fromRoot("node_modules", ".cache", "unchanged", name);
	// Taken before the work, so that an edit made meanwhile counts as a change.
	const before = fingerprint([...inputs, INSTALLED]);
	if (existsSync(stamp) && readFileSync(stamp, "utf8") === before + fingerprint(outputs)) return;
	rmSync(stamp, { force: true });
	await work();
	mkdirSync(dirname(stamp), { recursive: true });
	writeFileSync(stamp, before + fingerprint(outputs));
}
