import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { makeModel } from "../release/model.ts";
import { StepFailure } from "./failure.ts";
import { runBuiltKit, runBuiltKitIn, writeGame } from "./kitGames.ts";
import { fromRoot } from "./root.ts";

/** A game of `test/tutorials`, and the library that it runs on. */
interface Tutorial {
	readonly title: string;
	readonly game: string;
	/** The original's module; without it, Baton's field of the title's name stands in. */
	readonly original?: string;
}

const TUTORIALS: ReadonlyArray<Tutorial> = [
	{ title: "ProfileStore", game: "profileStore", original: "profile-store/src" },
	{ title: "Baton.ProfileStore", game: "profileStore" },
	{ title: "ProfileService", game: "profileService", original: "profileservice/src" },
	{ title: "Baton.ProfileService", game: "profileService" },
];

/** The game that ProfileStore's tutorial becomes when it moves on to a driver. */
const ON_DRIVER: Tutorial = { title: "Baton.DataDriver", game: "driver" };

/** Writes a tutorial's Rojo project into `folder`, with one of the modules in `test/tutorials` as its "chaos". */
export function writeTutorial(title: string, chaos: string, folder: string, model: string): string {
	const { game, original } = [...TUTORIALS, ON_DRIVER].find((each) => each.title === title)!;
	const project = writeGame(folder, {
		"default.project.json": { $className: "DataModel", ServerScriptService: { $path: "src" } },
	});
	const files = { Game: game, "Shop.luau": "Shop.luau", "promised.luau": "promised.luau", "chaos.luau": chaos };
	const copy = (from: string, name: string): void => cpSync(from, join(project, "src", name), { recursive: true });
	for (const [name, source] of Object.entries(files)) copy(fromRoot("test", "tutorials", source), name);
	if (original !== undefined) copy(fromRoot("node_modules", "@rbxts", original), "Library");
	else {
		copy(model, "Baton.rbxm");
		writeGame(project, {
			"src/Library.luau": `return require(script.Parent.Baton).${title.replace("Baton.", "")}\n`,
		});
	}
	return project;
}

export interface TutorialOptions {
	readonly games: number;
	/** Also prints the tally of each original beside that of Baton, with a rule that gifts make and lose no cash. */
	readonly compares?: boolean;
	readonly onResult: (text: string) => void;
}

/** Plays both libraries' tutorial games under chaos, on the originals and on Baton. Needs the test place and `out`. */
export async function checkTutorials({ games, compares = false, onResult }: TutorialOptions): Promise<void> {
	const folder = mkdtempSync(join(tmpdir(), "baton-tutorials-"));
	try {
		const model = await makeModel(folder);
		const flags = ["--games", String(games), "--keep-going"];
		for (const tutorial of TUTORIALS) {
			const { code, output } = await runBuiltKit(
				"chaos",
				writeTutorial(tutorial.title, "promised.luau", join(folder, tutorial.title), model),
				...flags,
			);
			if (code !== 0) {
				const failure = `the tutorial game on ${tutorial.title} breaks a rule`;
				throw new StepFailure(failure, `${failure}:\n${output}`);
			}
			onResult(`${tutorial.title}: ${output.split("\n")[0]}`);
		}
		if (!compares) return;
		for (const { title } of TUTORIALS) writeTutorial(title, "gifts.luau", join(folder, title), model);
		for (const { title } of TUTORIALS.filter(({ original }) => original !== undefined)) {
			const { output } = await runBuiltKitIn(folder, ["chaos", title, "--compare", `Baton.${title}`, ...flags]);
			onResult(`\n${output.trim()}`);
		}
	} finally {
		rmSync(folder, { recursive: true, force: true });
	}
}
