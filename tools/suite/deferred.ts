import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { StepFailure } from "../lib/failure.ts";
import { fromRoot } from "../lib/root.ts";

const FILE = fromRoot("build", "deferred-specs.json");

/** Records the short specs that `npm test` could not run, because it does not compile earlier releases. */
export function writeDeferred(names: ReadonlyArray<string>): void {
	writeFileSync(FILE, JSON.stringify(names));
}

/** Returns the specs that the last `npm test` deferred. */
export function readDeferred(): ReadonlyArray<string> {
	if (!existsSync(FILE)) throw new StepFailure("Run npm test first, or use npm run test:all.");
	return JSON.parse(readFileSync(FILE, "utf8")) as Array<string>;
}
