import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { fromRoot } from "./root.ts";

/**
 * Creates the file or folder `target` below `build`, unless it exists. `build` works in `scratch`, an empty folder
 * outside the repository, and writes its result to `output`. That is renamed last, so an interrupted build is not reused.
 */
export async function buildOnce(
	target: string,
	build: (scratch: string, output: string) => Promise<void>,
): Promise<void> {
	if (existsSync(target)) return;
	mkdirSync(dirname(target), { recursive: true });
	const scratch = mkdtempSync(join(tmpdir(), "baton-build-"));
	// A rename cannot cross file systems, and Rojo would include a partial build that lay beside the target.
	const staging = mkdtempSync(fromRoot("build", "partial-"));
	try {
		const output = join(staging, basename(target));
		await build(scratch, output);
		// Another process may have built it meanwhile.
		if (!existsSync(target)) renameSync(output, target);
	} finally {
		for (const folder of [scratch, staging]) rmSync(folder, { recursive: true, force: true });
	}
}
