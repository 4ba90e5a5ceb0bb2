import { readFileSync } from "node:fs";
import { fromRoot } from "../lib/root.ts";
import type { Colours } from "./colours.ts";

/** One chart: the first number in each library's cell of a row that `npm run bench` has written. */
interface Panel {
	readonly title: string;
	readonly page: string;
	/** How the row begins. */
	readonly row: string;
	readonly unit: string;
}

const PANELS: ReadonlyArray<Panel> = [
	{ title: "Progress lost in a crash, worst case", page: "README.md", row: "Progress lost", unit: " s" },
	{ title: "Wait after a crash, worst case", page: "README.md", row: "Back in the game", unit: " s" },
	{ title: "Wait for a hop, median", page: "docs/internals/benchmarks.md", row: "A hop from", unit: " s" },
	{ title: "Writes per player per minute", page: "README.md", row: "DataStore writes", unit: "" },
];
const LIBRARIES = ["Baton", "ProfileStore", "ProfileService", "Lapis"];

const PANEL = { width: 320, height: 150 };
const BAR = { left: 112, longest: 130, step: 26 };

/** A library's figure in a row of a Markdown table; undefined if its players are kicked. Throws if there is no such cell. */
export function figureIn(markdown: string, row: string, library: string): number | undefined {
	for (const table of markdown.split(/\r?\n\r?\n/)) {
		const lines = table.split("\n").map((line) => line.split("|").map((cell) => cell.trim()));
		const cell = lines.find((cells) => cells[1]?.startsWith(row))?.[lines[0]!.indexOf(library)];
		if (cell !== undefined) return cell.includes("kicked") ? undefined : Number(/\d[\d.]*/.exec(cell)![0]);
	}
	throw new Error(`no table has "${row}" for ${library}`);
}

function panelOf({ title, page, row, unit }: Panel, place: number, { ink, quiet, play, crash }: Colours): string {
	const markdown = readFileSync(fromRoot(page), "utf8");
	const figures = LIBRARIES.map((library) => figureIn(markdown, row, library));
	const most = Math.max(...figures.map((figure) => figure ?? 0));
	const bars = figures.flatMap((figure, at) => {
		const y = 48 + at * BAR.step;
		const name = `<text x="4" y="${y}" fill="${ink}">${LIBRARIES[at]!}</text>`;
		if (figure === undefined) return [name, `<text x="${BAR.left}" y="${y}" fill="${crash}">kicked</text>`];
		const width = Math.max(2, Math.round((figure / most) * BAR.longest));
		return [
			name,
			`<rect x="${BAR.left}" y="${y - 13}" width="${width}" height="16" rx="2" fill="${at === 0 ? play : quiet}"/>`,
			`<text x="${BAR.left + width + 6}" y="${y}" fill="${ink}">${figure}${unit}</text>`,
		];
	});
	return [
		`<g transform="translate(${(place % 2) * PANEL.width} ${Math.floor(place / 2) * PANEL.height})">`,
		`<text x="4" y="20" fill="${ink}" font-weight="600">${title}</text>`,
		...bars,
		"</g>",
	].join("\n");
}

/** The libraries side by side in the pet game, as an SVG. */
export function comparisonOf(colours: Colours): string {
	return [
		`<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${2 * PANEL.width} ${2 * PANEL.height}" role="img" font-family="system-ui, -apple-system, 'Segoe UI', Roboto, 'DejaVu Sans', sans-serif" font-size="14">`,
		`<title>${LIBRARIES.join(", ")} in the pet game. Shorter bars are better.</title>`,
		// The site's theme need not be the system's, by which the page chooses the picture.
		`<rect width="100%" height="100%" rx="6" fill="${colours.onPlay}"/>`,
		...PANELS.map((panel, place) => panelOf(panel, place, colours)),
		"</svg>",
		"",
	].join("\n");
}
