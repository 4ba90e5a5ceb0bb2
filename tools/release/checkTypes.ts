import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { checkStrictDocs } from "../docs/strictLuau.ts";
import { StepFailure } from "../lib/failure.ts";
import { runProgram } from "../lib/process.ts";
import { note, skip } from "../lib/report.ts";
import { fromRoot } from "../lib/root.ts";
import { CLIENT_MODULE } from "./luauClient.ts";
import { DROP_INS } from "./luauDropIns.ts";

/** Luau's own type checker. Its releases have it: https://github.com/luau-lang/luau/releases */
const CHECKER = "luau-analyze";
/** Roblox still has both of its type checkers. */
const SOLVERS = ["new", "old"];
/** The scripts of test/luau/types, and which checkers read each. */
const USES = {
	"Use.luau": SOLVERS,
	"Edit.luau": SOLVERS,
	"DropIn.luau": SOLVERS,
	"Escrow.luau": SOLVERS,
	"Habits.luau": SOLVERS,
	"Frozen.luau": ["new"],
};

/** Types that only Roblox has, as far as Baton's types name them. */
const ROBLOX =
	"type Player = { UserId: number, Name: string, Kick: any }\ntype DataStoreService = any\n" +
	"type DataStoreKeyInfo = any\ntype DateTime = { UnixTimestampMillis: number }\ntype RBXScriptConnection = any\n" +
	["Vector2", "Vector3", "CFrame", "Color3", "BrickColor", "EnumItem", "UDim", "UDim2"]
		.map((name) => `type ${name} = { is${name}: true }\n`)
		.join("");

/** The entry of the Luau package with its types alone, so that it can be checked without Roblox. */
function typesOf(entry: string): string {
	const [types] = entry.split("\nlocal baton: Baton = ");
	return `${types!.replace("--!strict\n", `--!strict\n${ROBLOX}`).replace(/\bEnum\.\w+/g, "any")}\nreturn (nil :: any) :: Baton\n`;
}

/** The checker must refuse the lines of a script that say so, and nothing else in it or the modules that it requires. */
async function checkUse(folder: string, script: string, solver: string): Promise<void> {
	const use = readFileSync(fromRoot("test", "luau", "types", script), "utf8");
	writeFileSync(join(folder, script), use);
	const refused = use.split(/\r?\n/).flatMap((line, index) => (line.endsWith("-- refused") ? [index + 1] : []));
	const { output } = await runProgram(CHECKER, [`--solver=${solver}`, script], { cwd: folder });
	const errors = [...output.matchAll(/(\w+\.luau)\((\d+),\d+\): (?:Type|Syntax)Error/g)];
	const found = new Set(errors.map(([, file, line]) => (file === script ? Number(line) : 0)));
	if (found.size === refused.length && refused.every((line) => found.has(line))) return;
	const wanted = `Errors in lines ${refused.join(", ")} of ${script} and nowhere else were wanted`;
	throw new StepFailure(`Luau's ${solver} type checker: ${wanted}.\n${output}`);
}

/**
 * Has Luau's type checkers look at the types of the Luau package, at scripts that use them, and at the manual's code. Returns false if there is
 * no type checker on this computer.
 */
export async function checkLuauTypes(entry: string): Promise<boolean> {
	const folder = mkdtempSync(join(tmpdir(), "baton-types-"));
	try {
		const modules = {
			Baton: "init.luau",
			readonly: "readonly.luau",
			[CLIENT_MODULE]: join(CLIENT_MODULE, "init.luau"),
		};
		for (const [name, file] of Object.entries(modules)) {
			writeFileSync(join(folder, `${name}.luau`), typesOf(readFileSync(join(dirname(entry), file), "utf8")));
		}
		for (const [name, source] of Object.entries(DROP_INS)) {
			writeFileSync(join(folder, `${name}.luau`), source.replace("script.Parent", '"./Baton"'));
		}
		for (const [script, solvers] of Object.entries(USES))
			for (const solver of solvers) await checkUse(folder, script, solver);
		for (const solver of SOLVERS) await checkStrictDocs(CHECKER, folder, solver);
		return true;
	} catch (error) {
		if ((error as NodeJS.ErrnoException).code === "ENOENT") return false;
		throw error;
	} finally {
		rmSync(folder, { recursive: true, force: true });
	}
}

/** The same, with a line that says whether the check has run. */
export async function reportLuauTypes(entry: string): Promise<void> {
	const title = "Luau checks its types";
	if (await checkLuauTypes(entry)) note(`✔ ${title}`);
	else skip(title, `${CHECKER} is not installed`);
}
