import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { blocksOf } from "../../../tools/docs/blocks.ts";
import { problemsIn } from "./compileSamples.ts";
import { crashOf, pictureOf, THEMES } from "../../../tools/docs/picture.ts";
import { fromRoot } from "../../../tools/lib/root.ts";
import { rowsOf } from "../../../tools/simulate/tables.ts";

const PAGE = [
	"# Title",
	"",
	"```ts",
	"const a = 1;",
	"```",
	"",
	"- item",
	"",
	"    ```ts",
	"    b();",
	"    ```",
	"```luau",
	"c()",
	"```",
	"```json",
	"{}",
	"```",
];

void test("the code blocks of a page are found, with their lines and without their indentation", () => {
	assert.deepEqual(blocksOf("docs/page.md", PAGE.join("\n")), [
		{ page: "docs/page.md", line: 4, code: "const a = 1;" },
		{ page: "docs/page.md", line: 10, code: "b();" },
	]);
	assert.deepEqual(blocksOf("docs/page.md", PAGE.join("\n"), "luau"), [
		{ page: "docs/page.md", line: 13, code: "c()" },
	]);
});

void test("a complaint about a program names the page and its line, once", () => {
	const blocks = blocksOf("docs/page.md", PAGE.join("\n"));
	const complaint = "TS2304: Cannot find name 'b'.";
	const output = `x/program0.ts(2,1): error ${complaint}\nx/program1.ts(1,1): error ${complaint}\ny/other.ts(1,1): error TS1: no`;
	assert.deepEqual(problemsIn(output, [blocks, [blocks[1]!]]), [`docs/page.md:10: ${complaint}`]);
});

void test("the picture has the coins of the trace, before the crash and after it", () => {
	const at = (seconds: number, text: string) => ({ at: seconds, server: "S1", text });
	const timeline = [
		at(1, "Player7 is in, with 5 coins"),
		at(2, "Player_7 earns 20 coins"),
		at(3, "crash"),
		at(15, "Player7 is in, with 24 coins"),
	];
	const costs = { durableWrites: 1, removes: 0, rounds: 1, messages: 0, presenceOps: 0 };
	const measured = { ...costs, outcome: "joined", waitSeconds: 11.7, lostSeconds: 2.2 };
	assert.deepEqual(crashOf({ measured, timeline }), {
		coinsBefore: 25,
		coinsAfter: 24,
		waitSeconds: 12,
		lostSeconds: 3,
	});
	assert.throws(() => crashOf({ measured, timeline: timeline.slice(0, 2) }), /has no crash/);
	assert.throws(() => crashOf({ measured, timeline: timeline.slice(0, 3) }), /never came back/);
});

const read = (file: string): string => readFileSync(fromRoot(file), "utf8");

void test("the versions of the other libraries that the docs name are those that are installed", () => {
	const { devDependencies } = JSON.parse(read("package.json")) as { devDependencies: Record<string, string> };
	const profileStore = devDependencies["@rbxts/profile-store"]!;
	const lapis = devDependencies["@rbxts/lapis"]!;
	const named = {
		"README.md": [`ProfileStore ${profileStore} `, `Lapis ${lapis} `],
		"docs/quotas.md": [`(\`@rbxts/profile-store\` ${profileStore})`, `(\`@rbxts/lapis\` ${lapis})`],
	};
	for (const [page, texts] of Object.entries(named)) {
		for (const text of texts) assert.ok(read(page).includes(text), `${page} does not name ${text}`);
	}
});

void test("the text in place of the picture says what the picture shows", () => {
	const [, title] = /<title>(.*)<\/title>/.exec(read("docs/public/crash-light.svg"))!;
	for (const page of ["README.md", "docs/index.md"]) {
		assert.ok(read(page).includes(`alt="${title}"`), `${page} needs alt="${title}"`);
	}
});

void test("the picture promises the seconds that the search checks, and shows no crash that costs more", async () => {
	const drawn = /at most (\d+) seconds of progress.*Up to (\d+) s for .* and (\d+) s while/s;
	const scenarios = await rowsOf("strained/scenarios.ts", "SCENARIOS");
	const seconds = ["healthy", "one player", "trading"].map((wanted) =>
		String(scenarios.find(({ name }) => name === wanted)!.lossSeconds),
	);
	assert.deepEqual(drawn.exec(read("docs/public/crash-light.svg"))?.slice(1), seconds);
	const crash = { coinsBefore: 25, coinsAfter: 25, waitSeconds: 12, lostSeconds: Number(seconds[0]) + 1 };
	assert.throws(() => pictureOf(crash, THEMES.light), /more than the picture promises/);
});

void test("the guides install the tarballs that the release command builds", () => {
	const { version } = JSON.parse(read("package.json")) as { version: string };
	assert.ok(read("README.md").includes(`/build/release/rbxts-baton-${version}.tgz`));
	assert.ok(read("CONTRIBUTING.md").includes(`/build/release/rbxts-baton-${version}.tgz`));
	assert.ok(read("docs/getting-started.md").includes(`/build/release/rbxts-baton-${version}.tgz`));
	assert.ok(read("server/admin-cli.md").includes(`build/release/rbxts-baton-server-${version}.tgz`));
	assert.ok(read("docs/testing.md").includes(`/build/release/rbxts-baton-kit-${version}.tgz`));
});

void test("the docs say how many games the specs play", () => {
	const [, seeds] = /const SEEDS = (\d+);/.exec(read("test/specs/simulation/games.ts"))!;
	assert.ok(read("docs/internals/testing.md").includes(`${seeds} fixed seeds`));
});
