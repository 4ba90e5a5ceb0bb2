import { dirname } from "node:path";
import ts from "typescript";
import { StepFailure } from "../../../tools/lib/failure.ts";

/** The declaration files of a package, in memory. Paths have forward slashes, as TypeScript's own. */
export interface Declarations {
	readonly entry: string;
	readonly files: ReadonlyMap<string, string>;
	readonly options: ts.CompilerOptions;
}

/** Roblox's types take most of the time, and are the same in every program. */
const libraries = new Map<string, ts.SourceFile | undefined>();

/** Returns a program of `roots`, in which `files` are read in place of the disk's. */
export function programOf(
	roots: ReadonlyArray<string>,
	options: ts.CompilerOptions,
	files: ReadonlyMap<string, string> = new Map(),
): ts.Program {
	const disk = ts.createCompilerHost(options, true);
	return ts.createProgram(roots, options, {
		...disk,
		directoryExists: (path) =>
			ts.sys.directoryExists(path) || [...files.keys()].some((file) => file.startsWith(path)),
		fileExists: (path) => files.has(path) || disk.fileExists(path),
		getSourceFile: (path, target) => {
			const text = files.get(path);
			if (text !== undefined) return ts.createSourceFile(path, text, target, true);
			if (!path.includes("/node_modules/")) return disk.getSourceFile(path, target);
			if (!libraries.has(path)) libraries.set(path, disk.getSourceFile(path, target));
			return libraries.get(path);
		},
	});
}

/**
 * Returns the declarations that the settings in `tsconfig` give for `entry`, a path below `rootDir`. Writes nothing.
 */
export function declarationsOf(tsconfig: string, rootDir: string, entry: string): Declarations {
	const { config } = ts.readConfigFile(tsconfig, (path) => ts.sys.readFile(path)) as { config: unknown };
	const { options } = ts.parseJsonConfigFileContent(config, ts.sys, dirname(tsconfig));
	const top = rootDir.replaceAll("\\", "/");
	const outDir = `${top}/declarations`;
	const files = new Map<string, string>();
	const settings = { rootDir: top, outDir, declaration: true, emitDeclarationOnly: true, noEmit: false };
	// Type errors are for the compiling steps to find.
	const program = programOf([`${top}/${entry}`], { ...options, ...settings, incremental: false, noCheck: true });
	const { emitSkipped, diagnostics } = program.emit(undefined, (path, text) => files.set(path, text));
	if (emitSkipped) {
		throw new StepFailure(
			`${entry} has no declarations`,
			ts.formatDiagnostics(diagnostics, ts.createCompilerHost({})),
		);
	}
	// TypeScript does not emit hand-written declarations, which the emitted ones may import.
	for (const { fileName, isDeclarationFile, text } of program.getSourceFiles()) {
		if (isDeclarationFile && fileName.startsWith(top) && !fileName.includes("/node_modules/"))
			files.set(outDir + fileName.slice(top.length), text);
	}
	return { entry: `${outDir}/${entry.replace(/\.ts$/, ".d.ts")}`, files, options };
}
