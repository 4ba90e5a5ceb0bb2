import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { dependencySource } from "../lib/dependencies.ts";
import { StepFailure } from "../lib/failure.ts";
import { withoutComments } from "./comments.ts";
import { RUNTIME } from "./luauPackage.ts";

const IMPORT = /TS\.import\(script, game:GetService\("\w+"\)((?:, "[^"]+")+)\)/g;
const HEADER = /^local TS = require\(.*\)\n/m;
/** What the Node side gives Luau: see `admin/node/host.ts`. */
const HOST = ["hostTake", "hostPiece", "hostFetch", "hostTell", "hostGuid"];

/** The path of a module from the names by which the compiled code finds it in the test place. */
function pathOf(names: string): string {
	const parts = [...names.matchAll(/"([^"]+)"/g)].map(([, name]) => name!);
	return parts[0] === "Baton" ? parts.slice(1).join("/") : parts.join("/");
}

/** The source of a module of the compiled test place. */
function sourceOf(compiled: string, path: string): string {
	const found = [`${join(compiled, path)}.luau`, join(compiled, path, "init.luau")].find((each) => existsSync(each));
	if (found === undefined) throw new StepFailure(`the desk needs ${path}, which is not compiled`);
	return readFileSync(found, "utf8");
}

/**
 * Returns `admin` and the modules that it imports as one Luau chunk. `compiled` is where the test place was compiled
 * to.
 */
export function deskBundle(compiled: string): string {
	const modules = new Map<string, string>([
		["runtime", RUNTIME],
		["include/node_modules/@rbxts/t/lib/ts", dependencySource("t")],
	]);
	const add = (path: string): void => {
		if (modules.has(path)) return;
		// Before those that it imports: two modules may import each other's types.
		modules.set(path, "");
		const code = withoutComments(sourceOf(compiled, path))
			.replace(HEADER, "")
			.replace(IMPORT, (_, names: string) => {
				const wanted = pathOf(names);
				add(wanted);
				return `import("${wanted}")`;
			})
			.replaceAll("TS.instanceof(", 'import("runtime").instanceof(');
		const rest = /\bTS\b.*/.exec(code);
		if (rest !== null) throw new StepFailure(`${path} needs more of the runtime library: ${rest[0]}`);
		modules.set(path, code);
	};
	add("admin/node");
	const parts = [...modules].map(([path, code]) => `modules["${path}"] = function()\n${code}end\n`);
	return `local modules, made = {}, {}
local function import(path)
	if made[path] == nil then
		made[path] = modules[path]() or true
	end
	return made[path]
end
local __DESK_HOST = { ${HOST.map((name) => `${name} = ${name}`).join(", ")} }
${parts.join("")}import("admin/node")
`;
}
