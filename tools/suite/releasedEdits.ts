import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { buildOnce } from "../lib/buildOnce.ts";
import { importsOf } from "../lib/imports.ts";
import { checkOut, type Release } from "../lib/releases.ts";
import { fromRoot, root } from "../lib/root.ts";
import { pathNow } from "./moves.ts";
import { isSameTestCode } from "./sameTestCode.ts";

/** Returns true if `file`, under its released or current name, is one of `paths` or is in one of those folders. */
export function isWithin(file: string, paths: ReadonlyArray<string>): boolean {
	return [file, pathNow(file)].some((name) => paths.some((path) => `${name}/`.startsWith(`${path}/`)));
}

function isFile(path: string): boolean {
	return statSync(path, { throwIfNoEntry: false })?.isFile() === true;
}

function textAt(path: string): string {
	return isFile(path) ? readFileSync(path, "utf8").replaceAll("\r\n", "\n") : "";
}

/** Compares the files of a release with the working tree. Paths start at the repository's top folder. */
export class ReleasedEdits {
	/** All files of the release, sorted. */
	public readonly files: ReadonlyArray<string>;
	private readonly imports = new Map<string, ReadonlyArray<string>>();

	public constructor(
		private readonly release: Release,
		public readonly folder: string,
		private readonly workingTree = root,
	) {
		const paths = readdirSync(folder, { recursive: true }) as Array<string>;
		this.files = paths
			.filter((path) => isFile(join(folder, path)))
			.map((path) => path.replaceAll("\\", "/"))
			.sort();
	}

	public static async since(release: Release): Promise<ReleasedEdits> {
		const folder = fromRoot("build", "released", `${release}-source`);
		await buildOnce(folder, (_, output) => checkOut(release, ["."], output));
		return new ReleasedEdits(release, folder);
	}

	/** Returns the released and the current text of a file. A missing file is empty. */
	public versionsOf(file: string): Record<"released" | "current", string> {
		// Each release is appended to a list that nearly every spec imports. That weakens no test.
		const listEntry = new RegExp(`,\\s*"${this.release}"`, "g");
		const current = textAt(join(this.workingTree, pathNow(file))).replace(listEntry, "");
		return { released: textAt(join(this.folder, file)), current };
	}

	/** Returns the released files within `paths` that are missing, or whose text differs in any way. */
	public changedWithin(paths: ReadonlyArray<string>): Array<string> {
		return this.files.filter((file) => {
			if (!isWithin(file, paths)) return false;
			const { released, current } = this.versionsOf(file);
			return released !== current;
		});
	}

	/** Like {@link changedWithin}, but without the modules that were only renamed or reworded. */
	public editedWithin(paths: ReadonlyArray<string>): Array<string> {
		return this.changedWithin(paths).filter((file) => {
			const { released, current } = this.versionsOf(file);
			return !(file.endsWith(".ts") && isSameTestCode(file, released, current));
		});
	}

	/** Returns a released module with all the modules that it imports, directly or not. */
	public modulesOf(file: string): Set<string> {
		const modules = new Set([file]);
		for (const module of modules) for (const imported of this.importsOf(module)) modules.add(imported);
		return modules;
	}

	private importsOf(file: string): ReadonlyArray<string> {
		const known = this.imports.get(file);
		if (known !== undefined) return known;
		const imports = importsOf(this.folder, file);
		this.imports.set(file, imports);
		return imports;
	}
}
