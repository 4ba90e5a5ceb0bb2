import { filesBelow, fromRoot } from "../lib/root.ts";

/**
 * The tests of `npm test`, of `npm run test:rest` and of `npm run test:all`. The first two have no test in common.
 * The third adds measurements and the slowest tests.
 */
export type Scope = "short" | "rest" | "all";

/** These tests need Chromium or other package managers, or take too long for CI. They run only by name, or through their own commands. */
const BY_NAME_ONLY = /^test\/node\/(browser|chaos|install)\//;

/** Whether a test file writes to the shared build folders, and so cannot run beside another such file. */
export function usesBuilds(file: string): boolean {
	return file.startsWith("test/node/integration/") || BY_NAME_ONLY.test(file);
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
	const scopeOf = (file: string): Scope =>
		file.endsWith(".full.test.ts") ? "all" : file.endsWith(".long.test.ts") ? "rest" : "short";
	return filesBelow("test/node", ".test.ts").filter(
		(file) => !BY_NAME_ONLY.test(file) && (scope === "all" || scope === scopeOf(file)),
	);
}

/** Returns the spec files and the Node test files whose path contains every word. */
export function filesMatching(words: ReadonlyArray<string>): Record<"specs" | "node", Array<string>> {
	const matches = (file: string): boolean => matchesWords(file, words);
	return {
		specs: filesBelow("test/specs", ".spec.ts").filter(matches),
		node: filesBelow("test/node", ".test.ts").filter(matches),
	};
}
