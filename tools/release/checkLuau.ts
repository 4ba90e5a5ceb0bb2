import { copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { copyFolder } from "../../kit/host/copyFolder.js";
import { growingPrograms, placeOfLine, singleBlocks, textOfProgram } from "../docs/blocks.ts";
import { checkLuauTutorials } from "../docs/luauTutorials.ts";
import { runLuauProgram } from "../host/runProgram.ts";
import { buildPlace } from "../../kit/host/rojo.js";
import { StepFailure } from "../lib/failure.ts";
import { fromRoot } from "../lib/root.ts";
import { reportLuauTypes } from "./checkTypes.ts";
import { lostDirectives } from "./directives.ts";
import { makeModel } from "./model.ts";

/** The place of a Luau game of the repository, with the built model in it. */
async function placeOf(game: ReadonlyArray<string>, model: string, folder: string): Promise<string> {
	const copy = join(folder, game.join("-"));
	copyFolder(fromRoot(...game), copy);
	copyFileSync(model, join(copy, "Baton.rbxm"));
	const place = `${copy}.rbxlx`;
	await buildPlace(join(copy, "default.project.json"), place);
	return place;
}

/** The place with the Luau code of the documentation: the program of "Getting started" after each step, and all other blocks. */
async function docsPlace(model: string, folder: string): Promise<string> {
	const game = join(folder, "docs");
	for (const name of ["Started", "Blocks"]) mkdirSync(join(game, name), { recursive: true });
	copyFileSync(model, join(game, "Baton.rbxm"));
	const steps = growingPrograms("luau");
	steps.forEach((program, index) => {
		const exported = index === steps.length - 1 ? "{ sellPet = sellPet }" : "{}";
		writeFileSync(join(game, "Started", `step${index + 1}.luau`), `${textOfProgram(program)}return ${exported}\n`);
	});
	for (const program of singleBlocks("luau")) {
		// Specs are compiled, too, but only the kit can run them.
		const kind = textOfProgram(program).includes('require("@baton-kit")') ? "spec " : "";
		const name = kind + placeOfLine(program, 1).replace(/\W+/g, " ");
		writeFileSync(join(game, "Blocks", `${name}.luau`), textOfProgram(program));
	}
	const services = { $className: "ServerScriptService", $path: game };
	const project = { name: "docs", tree: { $className: "DataModel", ServerScriptService: services } };
	writeFileSync(join(folder, "docs.project.json"), JSON.stringify(project));
	await buildPlace(join(folder, "docs.project.json"), `${game}.rbxlx`);
	return `${game}.rbxlx`;
}

/**
 * Plays the Luau example, the script that uses the whole API, and the Luau code of the documentation, all with the model
 * that a game drags into Studio. Checks the types for Luau if there is a type checker.
 */
export async function checkLuau(testPlace: string): Promise<void> {
	const folder = mkdtempSync(join(tmpdir(), "baton-luau-"));
	try {
		const model = await makeModel(folder);
		const lost = [fromRoot("out"), join(folder, "luau", "src")].flatMap((each) =>
			lostDirectives(fromRoot("src"), each),
		);
		if (lost.length > 0) {
			throw new StepFailure("Luau would ignore directives; an `export … from` moves them down", lost.join("\n"));
		}
		await reportLuauTypes(join(folder, "luau", "src", "init.luau"));
		const example = await placeOf(["example", "luau"], model, folder);
		const api = await placeOf(["test", "luau"], model, folder);
		await runLuauProgram({ places: [testPlace, example, api], program: "luauGames" });
		const docs = await docsPlace(model, folder);
		await runLuauProgram({ places: [testPlace, docs], program: "gettingStarted" });
		await checkLuauTutorials(model, folder);
	} finally {
		rmSync(folder, { recursive: true, force: true });
	}
}
