import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { withCodeGroups } from "../../../docs/.vitepress/codeGroups.mts";
import { blocksIn, blocksOf, pages, SAMPLE_LANGUAGES, sampleFiles, sampleNameOf } from "../../../tools/docs/blocks.ts";
import { codeLinks, sitePages, sitePathOf } from "../../../tools/docs/sitePages.ts";
import { fromRoot } from "../../../tools/lib/root.ts";

/** The samples that cannot exist in the other language. */
const WITHOUT_TWIN = [
	{ page: "example/state-stores.md", has: "@rbxts/reflex", reason: "It is for Reflex's roblox-ts package." },
	{ page: "example/state-stores.md", has: "@rbxts/charm", reason: "It is for Charm's roblox-ts package." },
	{ page: "example/wrappers.md", has: "profileservice/globals", reason: "Only TypeScript imports types by name." },
];

/** Returns the samples of a page's text that the site does not show as tabs. */
function loneSamples(text: string): Array<string> {
	const withoutPairs = withCodeGroups(text.replaceAll("\r\n", "\n")).replace(/^::: code-group$[^]*?^:::$/gm, "");
	return withoutPairs.match(/^[ \t]*```(ts|tsx|typescript|lua|luau)\b[^]*?^[ \t]*```$/gm) ?? [];
}

void test("a sample counts as a pair only with both labels and both languages", () => {
	const [ts, luau] = ["```ts\na();\n```", "```luau\na()\n```"];
	assert.deepEqual(loneSamples(`**TypeScript**\n\n${ts}\n\n**Luau**\n\n${luau}\n\n\`\`\`sh\na\n\`\`\`\n`), []);
	assert.deepEqual(loneSamples(`${ts}\n\n${luau}\n`), [ts, luau]);
	assert.deepEqual(loneSamples(`**Luau**\n\n${luau}\n`), [luau]);
});

void test("every sample of the users' pages comes in TypeScript and Luau", () => {
	const lone = pages()
		.filter((page) => !page.startsWith("docs/internals/"))
		.flatMap((page) =>
			loneSamples(readFileSync(fromRoot(page), "utf8")).map(
				(code) => WITHOUT_TWIN.find((each) => each.page === page && code.includes(each.has)) ?? { page, code },
			),
		);
	assert.deepEqual(lone, WITHOUT_TWIN);
});

void test("every sample file has a twin, and each section that links to one links to both", () => {
	const links = codeLinks();
	const sectionsOf = (file: string): Array<string> =>
		links.filter((link) => link.file === file).map(({ page, heading }) => `${page}: ${heading}`);
	for (const name of new Set(sampleFiles().map(sampleNameOf))) {
		const [ts, luau] = SAMPLE_LANGUAGES.map((language) => {
			const file = sampleFiles().find((each) => each.toLowerCase() === `${name}.${language}`);
			assert.ok(file !== undefined, `${name}.${language} is missing`);
			return sectionsOf(file);
		});
		assert.ok(ts!.length > 0, `no page links to ${name}.ts`);
		assert.deepEqual(luau, ts);
	}
});

void test("the site shows each sample file alone, with links to its twin and back, and no next page", () => {
	const site = sitePages();
	for (const file of sampleFiles()) {
		const page = site.get(sitePathOf(file))!;
		assert.match(page, /^---\nprev: false\nnext: false\naside: false\n---\n/);
		assert.deepEqual(
			SAMPLE_LANGUAGES.flatMap((language) => blocksOf(file, page, language)).map(({ code }) => code),
			[readFileSync(fromRoot(file), "utf8").replaceAll("\r\n", "\n").trimEnd()],
		);
	}
	assert.match(site.get("example/trade-window/index.md")!, /\[`Swap\.luau`\]\(swap-luau\.md\)/);
	assert.match(
		site.get("example/saveslots-ts.md")!,
		/^Back to \[Save slots\]\(recipes\.md#save-slots\)\. .*\[saveSlots\.luau\]\(saveslots-luau\.md\)\.$/m,
	);
	assert.match(site.get("sessions.md")!, /\(example\/src\/server\/teleport-ts\.md\)/);
	assert.match(site.get("example/src/server/teleport-ts.md")!, /\(\.\.\/\.\.\/\.\.\/sessions\.md#teleports\)/);
});

void test("no sample has a user id so small that a set of such ids would pass for an array", () => {
	const SMALL_ID = /(\b(join|load|get|peek|send|erase|restoreAt)\(|"Player_)\d{1,6}\b/;
	const found = [...pages(), ...sampleFiles()]
		.filter((page) => !/^docs\/(internals|reference)\//.test(page))
		.flatMap((page) => SAMPLE_LANGUAGES.flatMap((language) => blocksIn(page, language)))
		.filter(({ code }) => SMALL_ID.test(code));
	assert.deepEqual(found, []);
});
