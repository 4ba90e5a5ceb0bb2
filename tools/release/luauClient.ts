import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, posix } from "node:path";
import { LuauTypeWriter } from "./luauTypes.ts";

/** The child of the Luau package that `replicate` copies to ReplicatedStorage. */
export const CLIENT_MODULE = "BatonClient";

const REQUIRE = /require\(script\.([\w.]+)\)/g;

/** A source that waits for each module that it requires: Roblox sends new instances to a client in no fixed order. */
function patient(source: string): string {
	return source.replace(REQUIRE, (_, path: string) => {
		const steps = path.split(".").map((step) => (step === "Parent" ? ".Parent" : `:WaitForChild("${step}")`));
		return `require(script${steps.join("")})`;
	});
}

/** Modules of the Luau package, and all that they require. */
function modulesFrom(folder: string, first: ReadonlyArray<string>): Set<string> {
	const modules = new Set(first);
	for (const module of modules) {
		const source = readFileSync(join(folder, `${module}.luau`), "utf8");
		for (const [, path] of source.matchAll(REQUIRE)) {
			modules.add(posix.join(module, ...path!.split(".").map((step) => (step === "Parent" ? ".." : step))));
		}
	}
	return modules;
}

/** Turns `client` of the Luau package in `folder` into a typed module that works by itself, wherever it is put. */
export function makeLuauClient(folder: string): void {
	for (const module of modulesFrom(folder, ["client/replica", "data/robloxValues"])) {
		const target = join(folder, CLIENT_MODULE, `${module}.luau`);
		mkdirSync(dirname(target), { recursive: true });
		writeFileSync(target, patient(readFileSync(join(folder, `${module}.luau`), "utf8")));
	}
	rmSync(join(folder, "client"), { recursive: true });
	const { types, fields } = new LuauTypeWriter().write("client/index.ts");
	const members = ["replica", "replicas", "fromStored"]
		.map((name) => fields.find((field) => field.name === name)!)
		.map(({ name, type, doc }) => `${doc}${name}: ${type},`);
	const entry = `--!strict
-- Baton for clients. Made from the TypeScript source: do not edit.

${types}

type Baton = {
${members.join("\n")}
}

local baton: Baton = {
	replica = (require(script.client.replica) :: any).replica,
	replicas = (require(script.client.replica) :: any).replicas,
	fromStored = (require(script.data.robloxValues) :: any).fromStored,
}

return baton
`;
	writeFileSync(join(folder, CLIENT_MODULE, "init.luau"), patient(entry));
}
