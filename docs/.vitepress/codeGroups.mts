import type { MarkdownRenderer } from "vitepress";

const PAIR = /^\*\*TypeScript\*\*\n\n```ts\n((?:.*\n)*?)```\n\n\*\*Luau\*\*\n\n```luau\n((?:.*\n)*?)```$/gm;

/** Converts each pair of labelled code blocks to tabs. The pages use plain labels because GitHub has no tabs. */
export function withCodeGroups(page: string): string {
	return page.replace(PAIR, "::: code-group\n\n```ts [TypeScript]\n$1```\n\n```luau [Luau]\n$2```\n\n:::");
}

/** Applies {@link withCodeGroups} to every page before it is parsed. */
export function groupCode(markdown: MarkdownRenderer): void {
	markdown.core.ruler.after("normalize", "code_groups", (state) => {
		state.src = withCodeGroups(state.src);
	});
}
