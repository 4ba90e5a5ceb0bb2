import { readdirSync, readFileSync } from "node:fs";
import { fromRoot } from "../lib/root.ts";

/** One code block of the documentation. */
export interface CodeBlock {
	/** From the repository's root. */
	readonly page: string;
	/** The line of its first line of code. */
	readonly line: number;
	readonly code: string;
}

/** Blocks that a reader pastes into one file, one below the other. */
export type Program = ReadonlyArray<CodeBlock>;

/** Every sample comes in these languages. Each name is also the ending of its files. */
export const SAMPLE_LANGUAGES = ["ts", "luau"] as const;

export type SampleLanguage = (typeof SAMPLE_LANGUAGES)[number];

export type Language = SampleLanguage | "js" | "json" | "txt";

/** The page whose server blocks are one program that grows. */
export const GROWING_PAGE = "docs/getting-started.md";

/** The page whose first block ends that program. */
export const GROWN_PAGE = "docs/trades.md";

/** The folder of the trade window, whose files require each other. */
export const WINDOW_FOLDER = "example/trade-window";

const within = (folder: string, ending: string): Array<string> =>
	readdirSync(fromRoot(folder))
		.filter((name) => name.endsWith(ending))
		.map((name) => `${folder}/${name}`);

/** The pages of the documentation, from the repository's root. */
export function pages(): ReadonlyArray<string> {
	const folders = [
		"docs",
		"docs/reference",
		"docs/troubleshooting",
		"docs/internals",
		"example",
		WINDOW_FOLDER,
		"kit",
		"server",
	];
	return ["README.md", ...folders.flatMap((folder) => within(folder, ".md"))];
}

/** The samples that are files of their own, which pages link to. Each counts as a page with one block. */
export function sampleFiles(): ReadonlyArray<string> {
	return ["example", WINDOW_FOLDER]
		.flatMap((folder) => SAMPLE_LANGUAGES.flatMap((language) => within(folder, `.${language}`)))
		.filter((file) => !file.endsWith(".d.ts"));
}

/** Returns the name that a sample file shares with its twin in the other language. */
export function sampleNameOf(file: string): string {
	return file.replace(/\.\w+$/, "").toLowerCase();
}

/** The blocks of a page's text in one language. */
export function blocksOf(page: string, text: string, language: Language = "ts"): ReadonlyArray<CodeBlock> {
	const blocks = new Array<CodeBlock>();
	let open: { language: string; line: number; indent: string; lines: Array<string> } | undefined;
	text.split(/\r?\n/).forEach((content, index) => {
		const fence = /^(\s*)```(\w*)\s*$/.exec(content);
		if (open === undefined) {
			if (fence !== null) open = { language: fence[2]!, line: index + 2, indent: fence[1]!, lines: [] };
			return;
		}
		if (fence === null) {
			open.lines.push(content.startsWith(open.indent) ? content.slice(open.indent.length) : content);
			return;
		}
		if (open.language === language) blocks.push({ page, line: open.line, code: open.lines.join("\n") });
		open = undefined;
	});
	return blocks;
}

/** The samples of a page in one language. The reference has none, because its blocks are signatures. */
export function blocksIn(page: string, language: Language): ReadonlyArray<CodeBlock> {
	if (page.startsWith("docs/reference/")) return [];
	const text = readFileSync(fromRoot(page), "utf8");
	if (page.endsWith(".md")) return blocksOf(page, text, language);
	return page.endsWith(`.${language}`) ? [{ page, line: 1, code: text.replaceAll("\r\n", "\n").trimEnd() }] : [];
}

/** Returns the code of the first sample of a page that contains `text`. Throws if there is none. */
export function sampleWith(page: string, language: Language, text: string): string {
	const block = blocksIn(page, language).find(({ code }) => code.includes(text));
	if (block === undefined) throw new Error(`${page} has no ${language} sample with "${text}"`);
	return `${block.code}\n`;
}

function growingBlocks(language: Language): Program {
	const isOfServer = ({ code }: CodeBlock): boolean => !/^(\/\/|--) In a LocalScript/.test(code);
	return [...blocksIn(GROWING_PAGE, language).filter(isOfServer), blocksIn(GROWN_PAGE, language)[0]!];
}

/** Whether a block is a step of the program that grows. */
function isGrowing({ page, line }: CodeBlock, language: Language): boolean {
	return growingBlocks(language).some((step) => step.page === page && step.line === line);
}

/** The program of {@link GROWING_PAGE} as it is after each step. */
export function growingPrograms(language: Language): ReadonlyArray<Program> {
	const blocks = growingBlocks(language);
	return blocks.map((_, index) => blocks.slice(0, index + 1));
}

/** All other blocks of the documentation: each stands for itself. */
export function singleBlocks(language: Language): ReadonlyArray<Program> {
	const blocks = [...pages(), ...sampleFiles()].flatMap((page) => blocksIn(page, language));
	return blocks.filter((block) => !isGrowing(block, language)).map((block) => [block]);
}

/** The text of the file into which the blocks are pasted. */
export function textOfProgram(program: Program): string {
	return program.map(({ code }) => `${code}\n`).join("");
}

/** Where a line of that text, counted from 1, stands in the documentation: "docs/page.md:12". */
export function placeOfLine(program: Program, line: number): string {
	let rest = line;
	for (const block of program) {
		const lines = block.code.split("\n").length;
		if (rest <= lines) return `${block.page}:${block.line + rest - 1}`;
		rest -= lines;
	}
	const last = program.at(-1)!;
	return `${last.page}:${last.line + last.code.split("\n").length - 1}`;
}
