import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { StepFailure } from "../lib/failure.ts";
import { runProgram } from "../lib/process.ts";
import { growingPrograms, placeOfLine, singleBlocks, textOfProgram } from "./blocks.ts";

/** The names that a block may use without making them. One line, so that a line's number still leads to its page. */
const PRELUDE = [
	"type Player = any",
	"type Part = any",
	...[
		"game",
		"workspace",
		"script",
		"task",
		"warn",
		"Instance",
		"Enum",
		"Vector3",
		"CFrame",
		"Color3",
		"it",
		"expect",
	].map((name) => `local ${name}: any = nil`),
	'local Baton = require("./Baton")',
	'local playerData = Baton.DataDriver.new({ name = "A", defaults = { coins = 0, pets = {} :: { string } } })',
	"local profile = playerData:load(1):unwrap()",
	"local seller, buyer = playerData:load(2):unwrap(), playerData:load(3):unwrap()",
	'local guild = Baton.DataDriver.new({ name = "C", defaults = { bank = 0 } }):lockless("G"):unwrap()',
	"local listing: Baton.LocklessProfile<{ seller: number, price: number, item: string? }> = nil :: any",
	"local payment: Baton.Message<number> = nil :: any",
	"local player: Player, userId, placeId = nil :: any, 1, 1",
].join("; ");

/** Has Baton's modules required by their files, and takes any other module for `any`. */
function withoutRoblox(code: string): string {
	return code.replace(/require\((?:[^()]|\([^()]*\))*\)/g, (call) => {
		const [, name] = /[."](Baton|BatonClient|readonly|ProfileStore|ProfileService)(?:"\))?\)$/.exec(call) ?? [];
		return name !== undefined ? `require("./${name}")` : "(game :: any)";
	});
}

/** Sees that the Luau of the documentation passes `--!strict`. `folder` has the types of Baton's modules. */
export async function checkStrictDocs(checker: string, folder: string, solver: string): Promise<void> {
	const programs = [...singleBlocks("luau"), ...growingPrograms("luau")];
	const files = programs.map((program, index) => {
		const file = `program${index}.luau`;
		writeFileSync(join(folder, file), `--!strict\n${PRELUDE}\n${withoutRoblox(textOfProgram(program))}`);
		return file;
	});
	// So that a checker which has read nothing does not pass for content.
	writeFileSync(join(folder, "wrong.luau"), `--!strict\n${PRELUDE}\nprint(profile.data.gems)\n`);
	const { output } = await runProgram(checker, [`--solver=${solver}`, ...files, "wrong.luau"], { cwd: folder });
	if (!/wrong\.luau\(3,\d+\): TypeError/.test(output))
		throw new StepFailure(`Luau's ${solver} type checker has missed a wrong field.\n${output}`);
	const problems = [...output.matchAll(/program(\d+)\.luau\((\d+),\d+\): ((?:Type|Syntax)Error.*)/g)].map(
		([, index, line, text]) => `${placeOfLine(programs[Number(index)]!, Number(line) - 2)}: ${text}`,
	);
	if (problems.length === 0) return;
	const failure = `Luau's ${solver} type checker refuses code in the documentation`;
	throw new StepFailure(failure, [`${failure}:`, ...new Set(problems)].join("\n"));
}
