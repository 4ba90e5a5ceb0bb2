import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join, sep } from "node:path";
import { DEPENDENCIES, dependencySource } from "../lib/dependencies.ts";
import { StepFailure } from "../lib/failure.ts";
import { fromRoot } from "../lib/root.ts";
import { withoutComments } from "./comments.ts";
import { makeLuauClient } from "./luauClient.ts";
import { DROP_INS } from "./luauDropIns.ts";
import { luauEntry, pathOf } from "./luauEntry.ts";
import { luauReadonly } from "./luauReadonly.ts";

/** What the compiled code needs of the runtime library of roblox-ts, in place of all of it. */
export const RUNTIME = `local runtime = {}
-- Whether a value is an object of a class, or of one that extends it.
function runtime.instanceof(value, class)
	local meta = type(value) == "table" and getmetatable(value) or nil
	while meta ~= nil do
		if meta == class then
			return true
		end
		local parent = getmetatable(meta)
		meta = parent and parent.__index
	end
	return false
end
return runtime
`;

const IMPORT = /TS\.import\(script, (script(?:\.Parent)*)((?:, "\w+")*)\)/g;
const LIBRARY = /TS\.import\(script, TS\.getModule\(script, "@rbxts", "(\w+)"\)[\w.]*\)/g;

/** Keeps a module without types out of Studio's Script Analysis, where its false alarms would hide the game's own. */
const UNCHECKED = "--!nocheck\n--!nolint\n";

/** A compiled module that needs no runtime library of roblox-ts. `depth`: how many folders it is below the top one. */
function standalone(source: string, depth: number, file: string): string {
	const top = `script${".Parent".repeat(depth + 1)}`;
	const code = withoutComments(source)
		.replace(/^local TS = _G\[script\]\n/m, "")
		.replace(IMPORT, (_, from: string, names: string) => `require(${from}${pathOf(names)})`)
		.replace(LIBRARY, (_, name: string) => `require(${top}.vendor.${name})`)
		.replace(/TS\.instanceof\(/g, `require(${top}.vendor.runtime).instanceof(`);
	const rest = /\bTS\b.*/.exec(code);
	if (rest !== null) throw new StepFailure(`${file} needs more of the runtime library: ${rest[0]}`);
	// Such as `--!native`, which counts only before all code.
	const directives = /^(?:--!.*\n)*/.exec(source)![0];
	return UNCHECKED + directives + code;
}

/** Makes the Luau package of what is compiled in `out`: a folder that works by itself, with a typed entry. */
export function makeLuauPackage(folder: string): void {
	rmSync(folder, { recursive: true, force: true });
	const compiled = fromRoot("out");
	for (const name of readdirSync(compiled, { recursive: true }) as Array<string>) {
		if (!name.endsWith(".luau") || name === "init.luau") continue;
		// A folder's `init.luau` becomes the folder's own ModuleScript, so it is one level less deep.
		const depth = name.split(sep).length - (basename(name) === "init.luau" ? 2 : 1);
		const target = join(folder, name);
		mkdirSync(dirname(target), { recursive: true });
		writeFileSync(target, standalone(readFileSync(join(compiled, name), "utf8"), depth, name));
	}
	const vendor = join(folder, "vendor");
	mkdirSync(vendor, { recursive: true });
	writeFileSync(join(vendor, "runtime.luau"), UNCHECKED + RUNTIME);
	for (const name of DEPENDENCIES) writeFileSync(join(vendor, `${name}.luau`), UNCHECKED + dependencySource(name));
	writeFileSync(join(folder, "data", "firstIndex.luau"), `${UNCHECKED}return { FIRST_INDEX = 1 }\n`);
	makeLuauClient(folder);
	const entry = luauEntry(readFileSync(join(compiled, "init.luau"), "utf8"));
	writeFileSync(join(folder, "init.luau"), entry);
	writeFileSync(join(folder, "readonly.luau"), luauReadonly(entry));
	for (const [name, source] of Object.entries(DROP_INS)) writeFileSync(join(folder, `${name}.luau`), source);
	cpSync(fromRoot("LICENSE"), join(folder, "..", "LICENSE"));
}
