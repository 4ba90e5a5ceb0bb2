import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { readWarnings } from "../../../tools/docs/warnings.ts";
import { filesBelow, fromRoot } from "../../../tools/lib/root.ts";

const read = (file: string): string => readFileSync(fromRoot(file), "utf8");
const codes = readWarnings().map(({ name }) => name);
const sources = filesBelow("src", ".ts");

void test("every code is used", () => {
	const source = sources.map(read).join("\n");
	assert.deepEqual(
		codes.filter((code) => !source.includes(`"${code}"`)),
		[],
	);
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
