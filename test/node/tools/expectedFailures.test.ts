import assert from "node:assert/strict";
import { test } from "node:test";
import { type ExpectedFailure, mismatchesOf } from "../../../tools/suite/releasedFailures.ts";
import { bySpec } from "../../../tools/suite/releasedTests.ts";

const ENTRY: ExpectedFailure = { file: "test/specs/a.spec.ts", spec: "a warns", asserts: "wording", why: "A typo." };
const FAILURE = { path: ENTRY.file, name: ENTRY.spec, message: "another text", trace: "" };

test("a released spec may fail only if it is listed with its file", () => {
	assert.deepEqual(mismatchesOf([FAILURE], [ENTRY]), []);
	assert.deepEqual(mismatchesOf([FAILURE], []), ['test/specs/a.spec.ts: "a warns" fails: another text']);
	for (const other of [{ name: "(loading the module)" }, { path: "test/specs/b.spec.ts" }])
		assert.equal(mismatchesOf([FAILURE, { ...FAILURE, ...other }], [ENTRY]).length, 1);
});

test("a listed spec must fail", () => {
	assert.match(mismatchesOf([], [ENTRY]).join(), /does not fail/);
});

test("an entry needs one of the three reasons, and an explanation", () => {
	for (const wrong of [{ asserts: "Upgrading lists it" as never }, { why: " " }])
		assert.match(mismatchesOf([FAILURE], [{ ...ENTRY, ...wrong }]).join(), /wrong result, wording, internals/);
});

test("no entry can excuse a whole file or describe", () => {
	for (const name of ["(loading the module)", "a group (describing the specs)", "(the file)"])
		assert.match(mismatchesOf([{ ...FAILURE, name }], [{ ...ENTRY, spec: name }]).join(), /never ran/);
});

test("an entry excuses only one of the specs that a Node test runs on the kit", () => {
	const message = "it failed\n\n✖ buys (shop.spec.luau)\n    a text\n\n✖ sells (shop.spec.luau)\n    a dupe";
	const entry = { ...ENTRY, spec: "the shop: buys (shop.spec.luau)" };
	const mismatches = mismatchesOf(bySpec({ ...FAILURE, name: "the shop", message }), [entry]);
	assert.equal(mismatches.length, 1);
	assert.match(mismatches.join(), /"the shop: sells .*a dupe/s);
});
