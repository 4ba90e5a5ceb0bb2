import { LAST_RELEASE } from "../lib/releases.ts";
import { filesBelow, fromRoot } from "../lib/root.ts";
import type { Scope } from "./scope.ts";

/** These tests need Chromium or other package managers, or take too long for CI. They run only by name, or through their own commands. */
const BY_NAME_ONLY = /^test\/node\/(browser|chaos|install)\//;

/** Whether a test file writes to the shared build folders, and so cannot run beside another such file. */
export function usesBuilds(file: string): boolean {
	return file.startsWith("test/node/integration/") || BY_NAME_ONLY.test(file);
}

/** Whether an integration test works on copies, and so can run beside the others once the builds are current. */
export function onlyReadsBuilds(file: string): boolean {
	return file === "test/node/integration/releases/releasedSpecs.long.test.ts";
}

/** Whether a path contains every word, in any case. A word can also be a path that starts with `./`, or an absolute one. */
export function matchesWords(file: string, words: ReadonlyArray<string>): boolean {
	const normalize = (text: string): string => text.toLowerCase().replaceAll("\\", "/");
	const top = normalize(fromRoot("/"));
	return words
		.map(normalize)
		.every((word) => normalize(`./${file}`).includes(word.startsWith(top) ? word.slice(top.length) : word));
}

/** Returns the Node test files that a scope runs. */
export function nodeFilesOf(scope: Scope): Array<string> {
	const scopeOf = (file: string): Scope => (file.endsWith(".long.test.ts") ? "rest" : "short");
	return filesBelow("test/node", ".test.ts").filter(
		(file) => !BY_NAME_ONLY.test(file) && (scope === "all" || scope === scopeOf(file)),
	);
}

/** Returns the files of which a scope runs only some tests, each with a part of those tests' titles. */
export function titlesOf(scope: Scope): Record<string, string> {
	return scope === "rest" ? { "test/node/integration/games/releasedExamples.long.test.ts": LAST_RELEASE } : {};
}

/** Returns the spec files and the Node test files whose path contains every word. */
export function filesMatching(words: ReadonlyArray<string>): Record<"specs" | "node", Array<string>> {
	const matches = (file: string): boolean => matchesWords(file, words);
	return {
		specs: filesBelow("test/specs", ".spec.ts").filter(matches),
		node: filesBelow("test/node", ".test.ts").filter(matches),
	};
}
