import type { SpecResult } from "../../kit/host/protocol.js";
import type { Results } from "./specs.ts";

/** Real seconds from which a spec of the quick run is told to get the mark. */
const LONG_SECONDS = 2;

/** The folder of `test/specs` that a spec file is in. */
function areaOf(file: string): string {
	return file.split("/")[2] ?? file;
}

function byArea(results: Results): ReadonlyArray<readonly [string, ReadonlyArray<SpecResult>]> {
	const areas = new Map<string, Array<SpecResult>>();
	for (const [file, ofFile] of results) areas.set(areaOf(file), [...(areas.get(areaOf(file)) ?? []), ...ofFile]);
	return [...areas].sort(([a], [b]) => a.localeCompare(b));
}

function isLeftOut({ status }: SpecResult): boolean {
	return status === "leftOut";
}

/** The areas of which the quick run has played nothing. */
export function emptyAreas(results: Results): ReadonlyArray<string> {
	const isRun = ({ status }: SpecResult): boolean => status === "passed" || status === "failed";
	return byArea(results).flatMap(([area, specs]) => (specs.some(isRun) ? [] : [area]));
}

/** How many specs were left out, in all and of each area. */
export function leftOutText(results: Results): string {
	const counts = byArea(results).map(([area, specs]) => ({ area, count: specs.filter(isLeftOut).length }));
	const total = counts.reduce((sum, { count }) => sum + count, 0);
	const areas = counts.filter(({ count }) => count > 0).map(({ area, count }) => `${area} ${count}`);
	return `${total} specs that are [long] or further cases of a loop${total === 0 ? "" : ` (${areas.join(", ")})`}`;
}

/** A line for each spec that has made the quick run slow. Times vary, so this fails nothing. */
export function unmarkedLines(results: Results): ReadonlyArray<string> {
	return [...results].flatMap(([file, specs]) =>
		specs
			.filter(({ seconds = 0 }) => seconds > LONG_SECONDS)
			.map(
				({ name, seconds = 0 }) =>
					`${seconds.toFixed(1)} s, so its title should have [long]: ${name} (${file})`,
			),
	);
}
