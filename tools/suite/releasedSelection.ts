import { blocksOf, type Language } from "../docs/blocks.ts";
import { isWithin, type ReleasedEdits } from "./releasedEdits.ts";

const INTEGRATION = "test/node/integration";
const IMPATIENT = `${INTEGRATION}/docs/impatient.long.test.ts`;
const LUAU_TUTORIALS = `${INTEGRATION}/docs/luauTutorials.long.test.ts`;
const EARLY_CHECK = `${INTEGRATION}/docs/earlyCheck.long.test.ts`;
const TRADE_WINDOW = `${INTEGRATION}/docs/tradeWindow.long.test.ts`;
const CONSUMER = `${INTEGRATION}/games/consumer.long.test.ts`;
const EXAMPLE = `${INTEGRATION}/games/example.test.ts`;
const LUAU_GAMES = `${INTEGRATION}/games/luauGames.long.test.ts`;
const OPERATIONS = "test/node/server/operations.long.test.ts";
const PACKED_KIT = `${INTEGRATION}/kit/packedKit.long.test.ts`;

/** The Node tests of what Baton ships. The others test the repository's own tools and pages. */
const PRODUCT_TESTS = [
	...["admin", "kit", "packages", "server", "docs/samples.long.test.ts"].map((path) => `test/node/${path}`),
	...["admin", "games", "kit"].map((path) => `${INTEGRATION}/${path}`),
	IMPATIENT,
	LUAU_TUTORIALS,
	EARLY_CHECK,
	TRADE_WINDOW,
];

/** The games and data that tests read instead of importing them, each with those tests. */
export const FIXTURES: Readonly<Record<string, ReadonlyArray<string>>> = {
	"docs/incidents.md": [`${INTEGRATION}/admin/cleanUp.long.test.ts`, OPERATIONS],
	"docs/record-server.md": [OPERATIONS],
	example: [EXAMPLE, IMPATIENT],
	"example/luau": [LUAU_GAMES],
	"test/consumer": [CONSUMER],
	"test/engine": [PACKED_KIT],
	"test/frameworks": [PACKED_KIT],
	"test/headless": [PACKED_KIT],
	"test/docSamples": [IMPATIENT],
	"test/luau": [LUAU_GAMES],
	"test/luau/firstExample.spec.luau": [`${INTEGRATION}/games/releasedExamples.long.test.ts`],
	"test/node/server/released": [OPERATIONS],
	"test/node/support/luau": [CONSUMER, EXAMPLE, LUAU_GAMES],
	"test/exampleBugs": [EXAMPLE],
	"test/tutorials": [LUAU_TUTORIALS, EARLY_CHECK, TRADE_WINDOW, `${INTEGRATION}/games/tutorials.long.test.ts`],
};

/** The module through which tests read the manual's samples. */
const SAMPLE_READER = "tools/docs/blocks.ts";
const LANGUAGES: ReadonlyArray<Language> = ["ts", "luau", "js", "txt"];
const MANUAL = ["README.md", "docs", "example/market.md"];

/** The Node tests, their fixtures, and the helpers in `tools` that make their calls and assertions. */
const TEST_CODE = [
	"test/node",
	...Object.keys(FIXTURES),
	SAMPLE_READER,
	"tools/cloud/deskScene.ts",
	"tools/docs/strictLuau.ts",
	"tools/docs/tradeWindows.ts",
	"tools/host/recordServer.ts",
	"tools/host/serverClient.ts",
	"tools/lib/kitGames.ts",
	"tools/lib/packedGame.ts",
	"tools/lib/tutorials.ts",
	"tools/release/checkTypes.ts",
];

/** What a released Node test takes from its release. Everything else is today's. */
export const RELEASED_PATHS = [...TEST_CODE, ...MANUAL];

/** Whether a released sample is no longer on its page, exactly as it was. The reference has only signatures. */
function hasEditedSample(edits: ReleasedEdits): boolean {
	const pages = edits.editedWithin(MANUAL).filter((file) => !isWithin(file, ["docs/reference"]));
	return pages.some((page) => {
		const samplesOf = (text: string): Array<string> =>
			LANGUAGES.flatMap((language) => blocksOf(page, text, language)).map(({ code }) => code);
		const { released, current } = edits.versionsOf(page);
		const kept = samplesOf(current);
		return samplesOf(released).some((code) => !kept.includes(code));
	});
}

/** Returns the released Node tests of the product that were edited, or that use an edited helper, fixture or sample. */
export function editedTests(edits: ReleasedEdits): Array<string> {
	const edited = [...edits.editedWithin(TEST_CODE), ...(hasEditedSample(edits) ? [SAMPLE_READER] : [])];
	return edits.files
		.filter((file) => isWithin(file, PRODUCT_TESTS) && file.endsWith(".test.ts"))
		.filter((test) => {
			const fixtures = Object.keys(FIXTURES).filter((path) => FIXTURES[path]!.includes(test));
			const used = [...edits.modulesOf(test), ...fixtures];
			return edited.some((file) => isWithin(file, used));
		});
}
