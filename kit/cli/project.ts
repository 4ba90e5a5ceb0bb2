import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { dirname, join, parse as parsePath, resolve } from "node:path";
import { parse } from "jsonc-parser";

/** A node of a Rojo project's tree; its other keys are children. */
interface ProjectNode {
	readonly $className?: string;
	readonly $path?: string | { readonly optional: string };
	readonly $ignoreUnknownInstances?: boolean;
}

/** The details of a Rojo project that Rojo's own commands do not report. */
export interface Project {
	/** The project file that has the root's class: the named one, or the one that it wraps. */
	file: string;
	isPlace: boolean;
	/** This and all nested project files. */
	readonly files: Array<string>;
	/** The files and folders that it syncs, each with its path in the tree (`/Workspace/Map`). */
	readonly mounts: Array<{ readonly path: string; readonly at: string; readonly isOptional: boolean }>;
	/** Rojo's `ignoreUnknownInstances`, by path in the tree. */
	readonly keeps: Map<string, boolean>;
}

/** Parses JSON with comments, ignoring syntax errors, which Rojo reports later. */
function readJson<T>(file: string): Partial<T> {
	return (parse(readFileSync(file, "utf8")) as Partial<T> | undefined) ?? {};
}

export function isFolder(path: string): boolean {
	return statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
}

/** The files at or below a path. */
export function filesAt(path: string): Array<string> {
	if (isFolder(path)) return readdirSync(path).flatMap((name) => filesAt(join(path, name)));
	return existsSync(path) ? [path] : [];
}

export function readProject(named: string): Project {
	const project: Project = { file: named, isPlace: false, files: [], mounts: [], keeps: new Map() };
	const visitFile = (file: string, at: string): void => {
		if (project.files.includes(file)) return;
		project.files.push(file);
		if (at === "") project.file = file;
		visit(readJson<{ tree: ProjectNode }>(file).tree ?? {}, dirname(file), at);
	};
	const visit = (node: ProjectNode, folder: string, at: string): void => {
		if (at === "" && node.$className === "DataModel") project.isPlace = true;
		if (node.$path === undefined) project.keeps.set(at, true);
		else {
			const path = resolve(folder, typeof node.$path === "string" ? node.$path : node.$path.optional);
			const nested = /\.project\.jsonc?$/.test(path) ? path : join(path, "default.project.json");
			if (existsSync(nested) && !project.files.includes(nested)) visitFile(nested, at);
			else project.mounts.push({ path, at, isOptional: typeof node.$path !== "string" });
		}
		if (node.$ignoreUnknownInstances !== undefined) project.keeps.set(at, node.$ignoreUnknownInstances);
		for (const [name, child] of Object.entries(node)) {
			if (!name.startsWith("$") && child instanceof Object) visit(child as ProjectNode, folder, `${at}/${name}`);
		}
	};
	visitFile(named, "");
	return project;
}

/** Whether `rojo serve` leaves children alone that the project does not have, by path in the tree. */
export function keptPaths({ mounts, keeps }: Project): Map<string, boolean> {
	const fromMetaFiles = new Map<string, boolean>();
	for (const { path, at } of mounts) {
		for (const file of filesAt(path).filter((each) => each.endsWith(".meta.json"))) {
			const { dir, base } = parsePath(file);
			const name = base === "init.meta.json" ? "" : `/${base.replace(".meta.json", "")}`;
			const { ignoreUnknownInstances = false } = readJson<{ ignoreUnknownInstances: boolean }>(file);
			fromMetaFiles.set(at + dir.slice(path.length).replaceAll("\\", "/") + name, ignoreUnknownInstances);
		}
	}
	return new Map([...fromMetaFiles, ...keeps]);
}
