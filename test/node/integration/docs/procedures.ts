import { readFileSync } from "node:fs";
import { blocksIn } from "../../../../tools/docs/blocks.ts";
import { StepFailure } from "../../../../tools/lib/failure.ts";
import { fromRoot } from "../../../../tools/lib/root.ts";
import { wholeLuau } from "./wholeSamples.ts";

type Change = readonly [pattern: RegExp, replacement: string];

/** A block of a procedure, which a spec in `test/docSamples/src/procedures` follows. */
interface Sample {
	readonly page: string;
	/** Matches that block of the page, and no other. */
	readonly has: RegExp;
	/** The names that its module returns. Without any, the module is a function of `playerData` and `userId`. */
	readonly exports?: ReadonlyArray<string>;
	/** Edits to the block: those that the page's steps ask for, or a mistake that a spec demonstrates. */
	readonly changes?: ReadonlyArray<Change>;
}

const IMPORTING = "docs/importing.md";
const SWITCH = "docs/from-profilestore.md";
const RECORDS = "server/record-server.md";
const DRIVER = ["playerData"];

// The specs attach every driver themselves.
const WITHOUT_ATTACH = [/^playerData.attach\(\)/m, ""] as const;

const sharingDriver = { page: SWITCH, has: /StartSessionAsync[^]*shareWith/, exports: DRIVER };
const repair = { page: "example/recipes.md", has: /isSound/, exports: DRIVER };

const NEXT_MIGRATION: Change = [
	/(\t\tend,\n\t\t\},\n)/,
	'$1{ name = "next", migrate = function(data) return data end },\n',
];

// The guilds' driver needs the same backend, or no transaction could have both.
const NAMED_BACKEND: Change = [
	/(local playerData[^]*?backend =) (Baton.httpBackend\([^]*?\}\))/,
	"local backend = $2\n$1 backend",
];

const STRICT_CHECK: Change = [/not data\.isSound or /, ""];

/** The sample of "Waiting gifts". Its message gets another name, since the procedures' game has a "gift". */
const WAITING_GIFTS = codeOf("waitingGifts", {
	page: SWITCH,
	has: /receiveShared/,
	changes: [[/"gift"/, '"old gift"']],
});

const SAMPLES: Readonly<Record<string, Sample>> = {
	plainImport: { page: IMPORTING, has: /Before Baton, each key/, exports: DRIVER },
	sharingDriver: { ...sharingDriver, changes: [WITHOUT_ATTACH] },
	receivingDriver: { ...sharingDriver, changes: [[WITHOUT_ATTACH[0], WAITING_GIFTS]] },
	liveInStudio: { ...sharingDriver, changes: [WITHOUT_ATTACH, [/shareWith =/, 'studio = "live", $&']] },
	keyCheck: { page: IMPORTING, has: /No data\./ },
	importingDriver: { page: IMPORTING, has: /fromProfileStore\(/, exports: DRIVER },
	newGame: {
		page: RECORDS,
		has: /recordServer/,
		exports: [...DRIVER, "backend"],
		changes: [NAMED_BACKEND],
	},
	rollback: { page: "docs/support.md", has: /restoreAt\(userId, hour/ },
	repair: { ...repair, changes: [WITHOUT_ATTACH] },
	repairAndMigration: { ...repair, changes: [WITHOUT_ATTACH, NEXT_MIGRATION] },
	repairWithOldCheck: { ...repair, changes: [WITHOUT_ATTACH, STRICT_CHECK] },
};

function codeOf(name: string, { page, has, changes = [] }: Sample): string {
	const found = blocksIn(page, "luau").filter(({ code }) => has.test(code));
	if (found.length !== 1) throw new StepFailure(`${name} matches ${found.length} blocks of ${page}`);
	return changes.reduce((code, [pattern, replacement]) => {
		if (!pattern.test(code)) throw new StepFailure(`${name} cannot find ${String(pattern)} in ${page}`);
		return code.replace(pattern, replacement);
	}, found[0]!.code);
}

/** Returns the procedures' samples as modules, by their paths in `test/docSamples/src`. Throws if one is missing. */
export function procedureSources(): Record<string, string> {
	return Object.fromEntries(
		Object.entries(SAMPLES).map(([name, sample]) => {
			const code = codeOf(name, sample);
			const asFunction = `return function(playerData, userId)\n${code}\nend\n`;
			return [`procedures/samples/${name}.luau`, sample.exports ? wholeLuau(code, sample.exports) : asFunction];
		}),
	);
}

/** Returns the original ProfileStore as a module, for the way back from the drop-in. */
export function originalSources(): Record<string, string> {
	const path = fromRoot("node_modules", "@rbxts", "profile-store", "src", "init.luau");
	return { "procedures/originalProfileStore.luau": readFileSync(path, "utf8") };
}
