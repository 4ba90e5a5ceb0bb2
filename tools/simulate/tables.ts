import { readFileSync } from "node:fs";
import { format, resolveConfig } from "prettier";
import { withTable } from "../bench/document.ts";
import { importRobloxModule } from "../lib/robloxModule.ts";
import { fromRoot } from "../lib/root.ts";

export const SEARCH_PAGE = fromRoot("docs", "internals", "search.md");
export const WRITE_COMMAND = "npm run simulate -- --write";

type Row = Readonly<Record<string, string | number | undefined>>;

/** The rows of a table that a module of the search exports. */
export async function rowsOf(file: string, name: string): Promise<Array<Row>> {
	const module = await importRobloxModule<Record<string, Record<string, Row>>>("test", "simulation", file);
	return Object.values(module[name]!);
}

/** `columns` maps each field to its heading. */
function tableOf(rows: ReadonlyArray<Row>, columns: Readonly<Record<string, string>>): string {
	const line = (row: Row): string =>
		`| ${Object.keys(columns)
			.map((field) => row[field] ?? "-")
			.join(" | ")} |`;
	return [columns, {}, ...rows].map(line).join("\n");
}

/** The text of {@link SEARCH_PAGE} with its table generated from the source. */
export async function generateSearchPage(): Promise<string> {
	const table = tableOf(await rowsOf("strained/scenarios.ts", "SCENARIOS"), {
		name: "Scenario",
		lossSeconds: "Progress lost, s",
		joinSeconds: "Wait to join, s",
		warnSeconds: "Warning within, s",
	});
	const text = withTable(readFileSync(SEARCH_PAGE, "utf8"), "the scenarios", table, WRITE_COMMAND);
	return format(text, { ...(await resolveConfig(SEARCH_PAGE)), filepath: SEARCH_PAGE });
}
