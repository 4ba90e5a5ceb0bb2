import { existsSync, readFileSync } from "node:fs";
import { join, posix } from "node:path";
import ts from "typescript";

/** Returns the TypeScript files that `file` imports directly, without packages. All paths are relative to `folder`. */
export function importsOf(folder: string, file: string): Array<string> {
	return ts
		.preProcessFile(readFileSync(join(folder, file), "utf8"))
		.importedFiles.filter(({ fileName }) => fileName.startsWith("."))
		.map(({ fileName }) => posix.join(file, "..", fileName.replace(/\.[jt]s$/, "")))
		.flatMap((base) => [`${base}.ts`, `${base}/index.ts`].filter((path) => existsSync(join(folder, path))));
}
