import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fromRoot } from "../lib/root.ts";

/**
 * Matches a string, a comment, or the brace that opens a table. roblox-ts puts a space, a line break or the closing brace
 * after that brace, and never after the one that opens an interpolation.
 */
const TOKEN = /"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|`(?:\\.|[^`\\])*`|--.*|\{(?=[ }]|$)/g;
const ASSIGNED_NAME = /(\w+) = (?:setmetatable\(|table\.freeze\()?$/;

/**
 * Makes every table constructor of a compiled module pass its table to `tools/host/luau/census.luau`. Its site is the
 * module with the variable or field that gets the table, or else with the line. Line numbers stay the same. That lets
 * the soak test see tables that only a closure holds.
 */
export function trackTables(module: string, source: string): string {
	const trackLine = (line: string, index: number): string =>
		line.replace(TOKEN, (token, at: number) => {
			if (token !== "{") return token;
			const name = ASSIGNED_NAME.exec(line.slice(0, at))?.[1] ?? `line ${index + 1}`;
			return `__sites["${module} ${name}"]{`;
		});
	return source.split(/\r?\n/).map(trackLine).join("\n");
}

/** Returns the tracked sources of the library's modules, by their paths in the test place. */
export function trackedBuild(): Record<string, string> {
	const folder = fromRoot("build", "test", "src");
	const files = readdirSync(folder, { recursive: true, encoding: "utf8" }).filter((file) => file.endsWith(".luau"));
	return Object.fromEntries(
		files.map((file) => {
			const module = `src/${file.replaceAll("\\", "/")}`.replace(/(\/init)?\.luau$/, "");
			return [
				`ServerScriptService/Baton/${module}`,
				trackTables(module, readFileSync(join(folder, file), "utf8")),
			];
		}),
	);
}
