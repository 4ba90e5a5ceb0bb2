import { checkCostTable } from "../bench/check.ts";
import { checkCloudRun } from "../cloud/check.ts";
import { checkDesk } from "../cloud/checkDesk.ts";
import { checkLiveTasks, checkSlowHop, SLOW_RELEASE } from "../cloud/checkLive.ts";
import { checkPublishFlags } from "../cloud/checkPublish.ts";
import { checkScriptTimeout } from "../cloud/checkTimeout.ts";
import { checkReleasedExample } from "../compat/examples.ts";
import { checkDocCode } from "../docs/check.ts";
import { checkImpatientPlayer } from "../docs/impatient.ts";
import { checkPictures } from "../docs/picture.ts";
import { checkChaosCommand } from "../lib/chaosCommand.ts";
import { checkFormat, checkToolTypes, lint } from "../lib/checks.ts";
import { compilePackage } from "../lib/compile.ts";
import { checkConsumer } from "../lib/consumer.ts";
import { checkExample } from "../lib/example.ts";
import { checkLivePlace } from "../lib/livePlace.ts";
import { checkOtherProjects } from "../lib/otherProjects.ts";
import { type Packed, whilePacked } from "../lib/packedGame.ts";
import { isInHistory, RELEASES } from "../lib/releases.ts";
import { checkStudioScript } from "../lib/studio.ts";
import { checkLuau } from "../release/checkLuau.ts";
import { checkTutorials } from "../lib/tutorials.ts";
import { checkHighlights } from "../scenarios/checkHighlights.ts";
import { makeScenarioPlace } from "../scenarios/place.ts";
import { runNodeTests } from "./nodeTests.ts";
import type { Scope } from "./scope.ts";
import type { Tally } from "./tally.ts";

/** Describes the steps of this file that `npm test` omits. */
export const LONG_STEPS =
	"lint, format, the code, tables and pictures of the docs, the Studio and Open Cloud runners, the published desk, " +
	"the live check, the kit's commands, and the Luau, tutorial and other games, including those of earlier releases";

async function checkPlace(tally: Tally, testPlace: string): Promise<void> {
	await tally.check("cost tables of the docs", (progress) => checkCostTable(testPlace, progress));
	await tally.check("picture of a crash", () => checkPictures(testPlace));
	await tally.check("cases that npm start tells", async () => checkHighlights(await makeScenarioPlace()));
	await tally.check("Studio script", checkStudioScript);
	await tally.check("specs by way of Open Cloud's double", checkCloudRun);
	await tally.check("specs within Roblox's script timeout", checkScriptTimeout);
	await tally.check("the desk, as it is published", checkDesk);
}

async function checkPackage(tally: Tally, testPlace: string): Promise<void> {
	await tally.check("flags of the commands that publish", checkPublishFlags);
	await tally.check("live check", checkLivePlace);
	await tally.check("test:live by way of Open Cloud's double", checkLiveTasks);
	const slowHop = `test:live fails on the hop of ${SLOW_RELEASE}`;
	if (await isInHistory(SLOW_RELEASE)) await tally.check(slowHop, checkSlowHop);
	else tally.lack(SLOW_RELEASE, slowHop);
	await tally.check("Luau games", () => checkLuau(testPlace));
	await tally.check("chaos in the tutorial games", (onResult) => checkTutorials({ games: 8, onResult }));
	await tally.check("the kit's chaos command", checkChaosCommand);
	await tally.check("the kit's servers from other projects", checkOtherProjects);
}

async function checkPackedGames(tally: Tally, scope: Scope, packed: Packed, testPlace: string): Promise<void> {
	if (scope !== "rest") await tally.check("example", (progress) => checkExample(packed, testPlace, progress));
	if (scope === "short") return;
	await tally.check("consumer", (progress) => checkConsumer(packed, testPlace, progress));
	await tally.check("examples with an impatient player", (progress) => checkImpatientPlayer(packed, progress));
	for (const release of RELEASES) {
		const title = `example of ${release}`;
		if (!(await isInHistory(release))) tally.lack(release, title);
		else await tally.check(title, (progress) => checkReleasedExample(release, packed, progress));
	}
}

/** These steps write to shared output folders, so they run one at a time. */
async function checkBuilds(tally: Tally, scope: Scope, placeReady: Promise<string | undefined>): Promise<void> {
	const isCompiled = await tally.check("compile the package", compilePackage);
	const testPlace = await placeReady;
	if (testPlace === undefined) return;
	if (scope !== "short") await checkPlace(tally, testPlace);
	if (!isCompiled) return;
	if (scope !== "short") await checkPackage(tally, testPlace);
	await tally.guard("packed games", () =>
		whilePacked((packed) => checkPackedGames(tally, scope, packed, testPlace), testPlace),
	);
}

/** These steps need no build. */
async function checkSources(tally: Tally, scope: Scope): Promise<void> {
	await tally.guard("tests of the tools", () => runNodeTests(tally, scope));
	if (scope !== "rest") await tally.check("types of the tools and the page", checkToolTypes);
	if (scope === "short") return;
	await tally.check("code in the documentation", checkDocCode);
	await tally.check("lint", lint);
	await tally.check("format", checkFormat);
}

/** Runs everything in a scope except the specs. `placeReady` resolves to undefined if the test place fails to build. */
export async function runSteps(tally: Tally, scope: Scope, placeReady: Promise<string | undefined>): Promise<void> {
	await Promise.all([checkBuilds(tally, scope, placeReady), checkSources(tally, scope)]);
}
