import { existsSync, readdirSync, statSync } from "node:fs";
import { join, resolve } from "node:path";
import { StepFailure } from "../host/failure.js";

/** The game's Rojo project: the one that is named, or `default.project.json` in this folder. */
export function findProject(folder: string, named?: string, command = "test"): string {
	if (named !== undefined) {
		const path = resolve(folder, named);
		const project = existsSync(path) && statSync(path).isDirectory() ? join(path, "default.project.json") : path;
		if (existsSync(project)) return project;
		throw new StepFailure(
			`There is no Rojo project ${project}. Name a project file, or a folder with default.project.json.`,
		);
	}
	const usual = join(folder, "default.project.json");
	if (existsSync(usual)) return usual;
	const others = readdirSync(folder).filter((name) => name.endsWith(".project.json"));
	const [other] = others;
	throw new StepFailure(
		other === undefined
			? `There is no Rojo project in ${folder}: default.project.json is missing. Run this command in the folder of your game. If you build your game in Studio alone, read https://rojo.space/docs first.`
			: `Which Rojo project is it? Name it: npx baton-kit ${command} ${other}`,
	);
}
