import assert from "node:assert/strict";
import { test } from "node:test";
import { moduleOf } from "../../../tools/lib/testPlace.ts";
import { type ExpectedFailure, mismatchesOf } from "../../../tools/suite/releasedSpecs.ts";

const ENTRY: ExpectedFailure = { file: "test/specs/a.spec.ts", spec: "a warns", asserts: "wording", why: "A typo." };
const FAILURE = { path: moduleOf(ENTRY.file), name: ENTRY.spec, message: "another text", trace: "" };

test("a released spec may fail only if it is listed with its file", () => {
	assert.deepEqual(mismatchesOf([FAILURE], [ENTRY]), []);
	assert.deepEqual(mismatchesOf([FAILURE], []), ['test/specs/a.spec.ts: "a warns" fails: another text']);
	for (const other of [{ name: "(loading the module)" }, { path: moduleOf("test/specs/b.spec.ts") }])
		assert.equal(mismatchesOf([FAILURE, { ...FAILURE, ...other }], [ENTRY]).length, 1);
});

test("a listed spec must fail", () => {
	assert.match(mismatchesOf([], [ENTRY]).join(), /does not fail/);
});

test("an entry needs one of the three reasons, and an explanation", () => {
	for (const wrong of [{ asserts: "Upgrading lists it" as never }, { why: " " }])
		assert.match(mismatchesOf([FAILURE], [{ ...ENTRY, ...wrong }]).join(), /wrong result, wording, internals/);
});
