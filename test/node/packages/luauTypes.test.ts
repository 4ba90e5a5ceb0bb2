import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { fromRoot } from "../../../tools/lib/root.ts";
import { LuauTypeWriter } from "../../../tools/release/luauTypes.ts";

/** The Luau of a package that exports one type. */
function luauOf(type: string): string {
	const folder = mkdtempSync(join(tmpdir(), "baton-types-"));
	try {
		writeFileSync(join(folder, "index.ts"), 'export { Sample } from "./sample";');
		writeFileSync(join(folder, "sample.ts"), `export type Sample = ${type};`);
		return new LuauTypeWriter().write(join(folder, "index.ts")).types.replace("export type Sample = ", "");
	} finally {
		rmSync(folder, { recursive: true, force: true });
	}
}

test("a literal number is a number in Luau, also a negative one; other literals stay", () => {
	for (const type of ["1", "-1", "-0.5"]) assert.equal(luauOf(type), "number");
	assert.doesNotMatch(luauOf("{ readonly sign: 1 | -1 }"), /\d/);
	for (const type of ['"-1"', "true"]) assert.equal(luauOf(type), type);
});

test("a static method takes a self, and Recovery.valid also accepts a dot", () => {
	const written = JSON.stringify(new LuauTypeWriter().write(fromRoot("src", "index.ts")));
	assert.ok(
		written.includes("valid: ((value: any, token: string) -> boolean) & ((self: any, value: any, token: string)"),
	);
	assert.ok(written.includes("shared: (self: any, platform: Platform, jobId: string)"));
});
