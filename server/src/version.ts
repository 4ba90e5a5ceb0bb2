import { readFileSync } from "node:fs";

/** Returns the version of the package. Its manifest is one folder up from the source and from the bundle alike. */
export function packageVersion(): string {
	const manifest = readFileSync(new URL("../package.json", import.meta.url), "utf8");
	return (JSON.parse(manifest) as { readonly version: string }).version;
}
