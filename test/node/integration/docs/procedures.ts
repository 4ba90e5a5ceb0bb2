import { readFileSync } from "node:fs";
import { blocksIn } from "../../../../tools/docs/blocks.ts";
import { StepFailure } from "../../../../tools/lib/failure.ts";
import { fromRoot } from "../../../../tools/lib/root.ts";
import { wholeLuau, wholeTypeScript } from "./wholeSamples.ts";

type Language = "ts" | "luau";
type Change = readonly [pattern: RegExp, replacement: string];

/** A block of a procedure, which a spec in `test/docSamples/src/procedures` follows. */
interface Sample {
	readonly page: string;
	/** Matches that block of the page, and no other. */
	readonly has: RegExp;
	/** The names that its module returns. Without any, the module is a function of `playerData` and `userId`. */
	readonly exports?: ReadonlyArray<string>;
	/** Edits to the block: those that the page's steps ask for, or a mistake that a spec demonstrates. */
	readonly changes?: (language: Language) => ReadonlyArray<Change>;
}

const IMPORTING = "docs/importing.md";
const SWITCH = "docs/from-the-drop-in.md";
const RECORDS = "docs/record-server.md";
const DRIVER = ["playerData"];

// The specs attach every driver themselves.
const WITHOUT_ATTACH = [/^playerData.attach\(\)/m, ""] as const;

const sharingDriver = { page: SWITCH, has: /StartSessionAsync[^]*shareWith/, exports: DRIVER };
const repair = { page: "docs/incidents.md", has: /isSound/, exports: DRIVER };

const NEXT_MIGRATION = {
	ts: [/(isSound: true \}\) \})\]/, '$1, { name: "next", migrate: (data) => data }]'],
	luau: [/(\t\tend,\n\t\t\},\n)/, '$1{ name = "next", migrate = function(data) return data end },\n'],
} as const;

// The guilds' driver needs the same backend, or no transaction could have both.
const BACKEND = /((?:const|local) playerData[^]*?backend(?::| =)) ([\w.]*httpBackend\([^]*?\}\))/;
const NAMED_BACKEND = {
	ts: [BACKEND, "const backend = $2;\n$1 backend"],
	luau: [BACKEND, "local backend = $2\n$1 backend"],
} as const;

const STRICT_CHECK = { ts: [/!data\.isSound \|\| /, ""], luau: [/not data\.isSound or /, ""] } as const;

/** Returns the sample of "Waiting gifts". Its message gets another name, since the procedures' game has a "gift". */
function waitingGifts(language: Language): string {
	const sample: Sample = { page: SWITCH, has: /receiveShared/, changes: () => [[/"gift"/, '"old gift"']] };
	return codeOf("waitingGifts", sample, language);
}

const SAMPLES: Readonly<Record<string, Sample>> = {
	plainImport: { page: IMPORTING, has: /Before Baton, each key/, exports: DRIVER },
	laterMigration: { page: IMPORTING, has: /gold becomes coins/, exports: DRIVER },
	locklessField: { page: "docs/lockless.md", has: /level/, exports: ["guilds"] },
	sharingDriver: { ...sharingDriver, changes: () => [WITHOUT_ATTACH] },
	receivingDriver: { ...sharingDriver, changes: (language) => [[WITHOUT_ATTACH[0], waitingGifts(language)]] },
	liveInStudio: { ...sharingDriver, changes: () => [WITHOUT_ATTACH, [/shareWith(:| =)/, 'studio$1 "live", $&']] },
	keyCheck: { page: SWITCH, has: /No data\./ },
	importingDriver: { page: IMPORTING, has: /fromProfileStore\(/, exports: DRIVER },
	newGame: {
		page: RECORDS,
		has: /recordServer/,
		exports: [...DRIVER, "backend"],
		changes: (language) => [NAMED_BACKEND[language]],
	},
	rollback: { page: "docs/support.md", has: /restoreAt\(userId, hour/ },
	repair: { ...repair, changes: () => [WITHOUT_ATTACH] },
	repairAndMigration: { ...repair, changes: (language) => [WITHOUT_ATTACH, NEXT_MIGRATION[language]] },
	repairWithOldCheck: { ...repair, changes: (language) => [WITHOUT_ATTACH, STRICT_CHECK[language]] },
};

function codeOf(name: string, { page, has, changes }: Sample, language: Language): string {
	const found = blocksIn(page, language).filter(({ code }) => has.test(code));
	if (found.length !== 1) throw new StepFailure(`${name} matches ${found.length} ${language} blocks of ${page}`);
	return (changes?.(language) ?? []).reduce((code, [pattern, replacement]) => {
		if (!pattern.test(code)) throw new StepFailure(`${name} cannot find ${String(pattern)} in ${page}`);
		return code.replace(pattern, replacement);
	}, found[0]!.code);
}

function moduleOf(code: string, language: Language, names: ReadonlyArray<string> | undefined): string {
	if (names !== undefined) return (language === "ts" ? wholeTypeScript : wholeLuau)(code, names);
	if (language === "luau") return `return function(playerData, userId)\n${code}\nend\n`;
	return `import type { DataDriver } from "@rbxts/baton";
export = (playerData: DataDriver<{ coins: number }>, userId: number) => {\n${code}\n};\n`;
}

/** Returns the procedures' samples as modules, by their paths in `test/docSamples/src`. Throws if one is missing. */
export function procedureSources(language: Language): Record<string, string> {
	return Object.fromEntries(
		Object.entries(SAMPLES).map(([name, sample]) => [
			`procedures/${language}/${name}.${language}`,
			moduleOf(codeOf(name, sample, language), language, sample.exports),
		]),
	);
}

/** Returns the original ProfileStore as a module, for the way back from the drop-in. */
export function originalSources(): Record<string, string> {
	const path = fromRoot("node_modules", "@rbxts", "profile-store", "src", "init.luau");
	return { "procedures/originalProfileStore.luau": readFileSync(path, "utf8") };
}
