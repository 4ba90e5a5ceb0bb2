import { blocksIn } from "../../../../tools/docs/blocks.ts";
import { StepFailure } from "../../../../tools/lib/failure.ts";
import { wholeLuau, wholeTypeScript } from "./wholeSamples.ts";

type Language = "ts" | "luau";

/** A block of a procedure, which a spec in `test/docSamples/src/procedures` follows. */
interface Sample {
	readonly page: string;
	/** Matches that block of the page, and no other. */
	readonly has: RegExp;
	/** The names that its module returns. Without any, the module is a function of `playerData` and `userId`. */
	readonly exports?: ReadonlyArray<string>;
	/** What the page's steps change in the block, or what the old advice lacked. */
	readonly changes?: (language: Language) => ReadonlyArray<readonly [RegExp, string]>;
}

const IMPORTING = "docs/importing.md";
const SWITCH = "docs/from-profilestore.md";
const RECORDS = "docs/record-server.md";
const DRIVER = ["playerData"];

// The specs attach every driver themselves.
const WITHOUT_ATTACH = [/^playerData.attach\(\)/m, ""] as const;

const laterMigration = { page: IMPORTING, has: /gold becomes coins/, exports: DRIVER };
const sharingDriver = { page: SWITCH, has: /StartSessionAsync[^]*shareWith/, exports: DRIVER };
const repair = { page: "docs/support.md", has: /isSound/, exports: DRIVER };

const NEXT_MIGRATION = {
	ts: [/(isSound: true \}\) \})\]/, '$1, { name: "next", migrate: (data) => data }]'],
	luau: [/(\t\tend,\n\t\t\},\n)/, '$1{ name = "next", migrate = function(data) return data end },\n'],
} as const;

const SAMPLES: Readonly<Record<string, Sample>> = {
	plainImport: { page: IMPORTING, has: /Before Baton, each key/, exports: DRIVER },
	markingCode: { page: IMPORTING, has: /isImported/, exports: ["load", "save"] },
	markedImport: { page: IMPORTING, has: /our old code/, exports: DRIVER },
	laterMigration,
	skippedMigration: { ...laterMigration, changes: () => [[/^\tmigrateImports.*/m, ""]] },
	locklessField: { page: "docs/lockless.md", has: /level/, exports: ["guilds"] },
	sharingDriver: { ...sharingDriver, changes: () => [WITHOUT_ATTACH] },
	liveInStudio: { ...sharingDriver, changes: () => [WITHOUT_ATTACH, [/shareWith(:| =)/, 'studio$1 "live", $&']] },
	keyCheck: { page: SWITCH, has: /No data\./ },
	importingDriver: { page: IMPORTING, has: /fromProfileStore\(/, exports: DRIVER },
	newGame: { page: RECORDS, has: /^(?![^]*Moved)[^]*recordServer/, exports: DRIVER },
	movedGame: { page: RECORDS, has: /Moved/, exports: DRIVER },
	rollback: { page: "docs/support.md", has: /restoreAt\(userId, hour/ },
	repair: { ...repair, changes: () => [WITHOUT_ATTACH] },
	repairAndMigration: { ...repair, changes: (language) => [WITHOUT_ATTACH, NEXT_MIGRATION[language]] },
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
