import { rmSync, writeFileSync } from "node:fs";
import { readCloudArguments } from "../cloud/arguments.ts";
import { findTarget } from "../cloud/findTarget.ts";
import { playEmulated, playLive } from "../cloud/live.ts";
import { buildInput } from "../cloud/liveInput.ts";
import { reportOf } from "../cloud/liveReport.ts";
import { OpenCloud } from "../cloud/openCloud.ts";
import { readTarget } from "../cloud/target.ts";
import { compilePackage, compileTests } from "../lib/compile.ts";
import { textOf } from "../lib/failure.ts";
import { note, print, step } from "../lib/report.ts";
import { fromRoot } from "../lib/root.ts";
import { makeModel } from "../release/model.ts";

const REPORT = fromRoot("build", "live-report.md");

const { isDryRun } = readCloudArguments(
	"npm run test:live   runs Baton.rbxm on two real servers, and compares their measurements with the emulator",
);
try {
	let target = isDryRun ? undefined : readTarget(process.env, "key");
	if (target?.universe === "" || target?.place === "") {
		const given = target;
		target = await step("find the key's experience", () => findTarget(given));
	}
	if (!isDryRun) rmSync(REPORT, { force: true });
	await step("compile the package", compilePackage);
	await step("compile the check", compileTests);
	const input = await step("build Baton.rbxm and the tasks' input", async () =>
		buildInput(fromRoot("build", "tasks", "input.rbxm"), await makeModel(fromRoot("build", "tasks"))),
	);
	const emulated = await step("play on the emulated cloud", () => playEmulated(input));
	if (target === undefined) {
		print(`Dry run: ${input} would be uploaded. Nothing was sent to Roblox.`);
	} else {
		const real = await step(`play in experience ${target.universe}`, () => playLive(new OpenCloud(target), input));
		const { text, failures } = reportOf(
			real,
			emulated,
			target.url.startsWith("https:") ? "Roblox" : "A local double",
		);
		writeFileSync(REPORT, text);
		print(text);
		if (failures.length > 0) process.exitCode = 1;
	}
} catch (error) {
	note(textOf(error));
	process.exitCode = 1;
}
