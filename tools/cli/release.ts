import { join, relative } from "node:path";
import { StepFailure, textOf } from "../lib/failure.ts";
import { note, print, step } from "../lib/report.ts";
import { root } from "../lib/root.ts";
import { reportLuauTypes } from "../release/checkTypes.ts";
import {
	checkLuauPackage,
	checkTarball,
	missingForRelease,
	publishLuauPackage,
	publishTarball,
} from "../release/publish.ts";
import { type Artifact, buildRelease, manifest } from "../release/release.ts";

const USAGE = `npm run release -- --dry-run   builds all that is published into build/release, and publishes nothing
npm run release                builds it and publishes it; docs/internals/releasing.md says what that needs`;

function line({ path, bytes, use }: Artifact): string {
	return `${relative(root, path).padEnd(42)} ${`${Math.ceil(bytes / 1024)} KB`.padStart(8)}   ${use}`;
}

/** What goes to npm, and the package for Wally and pesde. */
function sorted(artifacts: ReadonlyArray<Artifact>): { tarballs: ReadonlyArray<Artifact>; luau: Artifact } {
	const luau = artifacts.find(({ name }) => name === "luau")!;
	return { tarballs: artifacts.filter(({ name }) => name.endsWith(".tgz")), luau };
}

async function check(artifacts: ReadonlyArray<Artifact>): Promise<void> {
	const { tarballs, luau } = sorted(artifacts);
	for (const { name, path } of tarballs) await step(`npm checks ${name}`, () => checkTarball(path));
	await checkLuauPackage(luau.path);
	await reportLuauTypes(join(luau.path, "src", "init.luau"));
}

async function publish(artifacts: ReadonlyArray<Artifact>): Promise<void> {
	const { tarballs, luau } = sorted(artifacts);
	for (const { name, path } of tarballs) {
		await step(`publish ${name} to npm`, () => publishTarball(path));
	}
	await step("publish to Wally and pesde", () => publishLuauPackage(luau.path, process.env));
}

try {
	const [option, ...others] = process.argv.slice(2);
	const isDry = option === "--dry-run";
	if ((option !== undefined && !isDry) || others.length > 0) throw new StepFailure(USAGE);
	const missing = (await missingForRelease(process.env)).map((problem) => `\n- ${problem}`).join("");
	if (!isDry && missing !== "") throw new StepFailure(`Nothing was published. Missing:${missing}`);
	const artifacts = await step(`build version ${manifest().version}`, buildRelease);
	for (const artifact of artifacts) print(line(artifact));
	await check(artifacts);
	if (!isDry) await publish(artifacts);
	else if (missing !== "") print(`Still missing for a release:${missing}`);
} catch (error) {
	note(textOf(error));
	process.exitCode = 1;
}
