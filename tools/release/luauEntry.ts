import { StepFailure } from "../lib/failure.ts";
import { LuauTypeWriter } from "./luauTypes.ts";

const EXPORT = /^exports\.(\w+) = (?:TS\.import\(script, script((?:, "\w+")+)\)|(\w+))\.\w+$/gm;
const LOCAL = /^local (\w+) = TS\.import\(script, script((?:, "\w+")+)\)$/gm;

/** The way to a module, as Luau writes it, from the names that `TS.import` gets. */
export function pathOf(names: string): string {
	return [...names.matchAll(/"(\w+)"/g)].map(([, name]) => `.${name}`).join("");
}

/** The module that a Luau game requires: every name of the compiled `index`, with its type. */
export function luauEntry(compiled: string): string {
	const { types, fields } = new LuauTypeWriter().write();
	const locals = new Map([...compiled.matchAll(LOCAL)].map(([, name, names]) => [name!, pathOf(names!)]));
	const paths = new Map<string, string>();
	for (const [, name, names, local] of compiled.matchAll(EXPORT)) {
		paths.set(name!, names !== undefined ? pathOf(names) : locals.get(local!)!);
	}
	const missing = fields.filter(({ name }) => !paths.has(name));
	if (missing.length > 0 || paths.size !== fields.length) {
		throw new StepFailure(
			`the Luau types and the compiled index export different names: ${[...paths.keys()].join(", ")}`,
		);
	}
	const lines = [
		"--!strict",
		"-- Baton: player data for Roblox servers. Made from the TypeScript source: do not edit.",
		"",
		types,
		"",
		"type Baton = {",
		...fields.map(({ name, type, doc }) => `${doc}${name}: ${type},`.replace(/^(?=.)/gm, "\t")),
		"}",
		"",
		"local baton: Baton = {",
		...fields.map(({ name }) => `\t${name} = (require(script${paths.get(name)!}) :: any).${name},`),
		"}",
		"",
		"-- Warn instead of throwing, so that code which only tests for `Baton.new` keeps working.",
		"setmetatable(baton :: any, {",
		"\t__index = function(_: any, name: any): any",
		'\t\tif name == "new" then',
		'\t\t\twarn("Baton: Baton.new is nil. Create a driver with Baton.DataDriver.new({ name = ..., defaults = ... })")',
		"\t\tend",
		"\t\treturn nil",
		"\tend,",
		"})",
		"",
		"return baton",
		"",
	];
	return lines.join("\n");
}
