import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { backUpOnce, restoreBackup } from "../../../tools/lib/backup.ts";

test("a restore discards every partial build since the last complete one, and no later build", (t) => {
	const parent = mkdtempSync(join(tmpdir(), "baton-backup-"));
	t.after(() => rmSync(parent, { recursive: true }));
	const folder = join(parent, "build");
	mkdirSync(folder);
	writeFileSync(join(folder, "complete"), "");
	for (const name of ["first edit", "second edit"]) {
		backUpOnce(folder);
		writeFileSync(join(folder, name), "");
	}
	restoreBackup(folder);
	writeFileSync(join(folder, "later"), "");
	restoreBackup(folder);
	assert.deepEqual(readdirSync(folder).sort(), ["complete", "later"]);
});
