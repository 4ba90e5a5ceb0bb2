import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** Creates a folder outside the repository, which is removed when the test file ends. */
export function tempFolder(): string {
	const folder = mkdtempSync(join(tmpdir(), "baton-test-"));
	process.once("exit", () => rmSync(folder, { recursive: true, force: true }));
	return folder;
}
