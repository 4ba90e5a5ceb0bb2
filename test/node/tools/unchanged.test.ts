import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { test } from "node:test";
import { fromRoot } from "../../../tools/lib/root.ts";
import { unlessUnchanged } from "../../../tools/lib/unchanged.ts";

test("work is done again after a changed, new or lost file, and after a failure", async (t) => {
	mkdirSync(fromRoot("build"), { recursive: true });
	const folder = mkdtempSync(fromRoot("build", "unchanged-"));
	t.after(() => rmSync(folder, { recursive: true }));
	mkdirSync(join(folder, "in"));
	const paths = { inputs: [`build/${basename(folder)}/in`], outputs: [`build/${basename(folder)}/out`] };
	const works = async (): Promise<boolean> => {
		let isDone = false;
		await unlessUnchanged("test", paths, () => {
			isDone = true;
			return Promise.resolve(writeFileSync(join(folder, "out"), ""));
		});
		return isDone;
	};
	for (const change of [
		() => writeFileSync(join(folder, "in", "a"), "1"),
		() => writeFileSync(join(folder, "in", "a"), "12"),
		() => rmSync(join(folder, "out")),
		() => rmSync(join(folder, "in", "a")),
	]) {
		change();
		assert.deepEqual([await works(), await works()], [true, false]);
	}
	writeFileSync(join(folder, "in", "b"), "");
	await assert.rejects(unlessUnchanged("test", paths, () => Promise.reject(new Error("bad"))));
	assert.equal(await works(), true);
});
