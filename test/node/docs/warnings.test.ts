import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { generateWarningsPage, readWarnings, WARNINGS_PAGE } from "../../../tools/docs/warnings.ts";
import { filesBelow, fromRoot } from "../../../tools/lib/root.ts";

const read = (file: string): string => readFileSync(fromRoot(file), "utf8");
const warnings = [...readWarnings().values()].flat();
const codes = warnings.map(({ code }) => code);
const sources = filesBelow("src", ".ts");

void test("the page of warnings is up to date", () => {
	const page = readFileSync(WARNINGS_PAGE, "utf8").replaceAll("\r\n", "\n");
	assert.ok(page === generateWarningsPage(), "Run npm run docs -- --write");
});

void test("every code has a cause and a fix, and is used", () => {
	const code = sources.map(read).join("\n");
	const incomplete = warnings.filter(
		(each) => each.cause === "" || each.fix === "" || !code.includes(`"${each.code}"`),
	);
	assert.deepEqual(incomplete, []);
});

void test("no code contains another, so expectWarning matches only the one that it gets", () => {
	assert.deepEqual(
		codes.filter((code, index) => codes.some((other, place) => place !== index && other.includes(code))),
		[],
	);
});

void test("no warning bypasses logWarning", () => {
	const direct = sources.filter((file) => /\.warn\b|[^\w.]warn\(/.test(read(file)));
	assert.deepEqual(direct.sort(), ["src/platform/roblox.ts", "src/util/diagnostics/warnings.ts"]);
});

void test("the manual has the first sentence of every kick", () => {
	const kicks = [...read("src/driver/sessionEnd.ts").matchAll(/"(Your? [^."]*)\./g)].map((match) => match[1]!);
	assert.ok(kicks.length > 0);
	assert.deepEqual(
		kicks.filter((text) => !read("docs/troubleshooting.md").includes(text)),
		[],
	);
});
