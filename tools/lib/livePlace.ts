import { runLuauProgram } from "../host/runProgram.ts";
import { makeModel } from "../release/model.ts";
import { compilePackage, compileTests } from "./compile.ts";
import { step } from "./report.ts";
import { buildPlace } from "../../kit/host/rojo.js";
import { fromRoot } from "./root.ts";

/** The place that checks Baton on the real services from one Studio session. */
export const LIVE_PLACE = fromRoot("build", "live-check.rbxlx");

/** Builds {@link LIVE_PLACE} of what is compiled, with the model that a release ships. */
async function buildLivePlace(): Promise<void> {
	await makeModel(fromRoot("build", "live"));
	await buildPlace(fromRoot("live.project.json"), LIVE_PLACE);
}

/** Compiles the package with its tests, and builds {@link LIVE_PLACE}. */
export async function makeLivePlace(): Promise<string> {
	await step("compile the package", compilePackage);
	await step("compile the place of the live check", compileTests);
	await step("build the place of the live check", buildLivePlace);
	return LIVE_PLACE;
}

/** What the place must print in a session on the emulated cloud. The facts are the business of specs. */
const EXPECTED = [
	/An earlier check was stopped\. The keys that it had left are removed: 1\./,
	// The manual says five minutes.
	/done after (?:4 min [3-5]|5 min [0-2])\d s\. (\d+) of \1 as promised/,
	/ ([1-9]\d*) of \1 working, ([1-9]\d*) of \2 enough\./,
	/User\.Id 1, UserId 1/,
	/^the screen has all of/m,
	/^data stores: BatonLiveCheck( CKMarkers)?$/m,
	/All \d+ keys that it wrote are removed/,
	/^0 keys left/m,
];

/**
 * Plays the place of the live check on the emulated cloud, from Play to the report; answers what it printed. Needs the
 * compiled tests and package.
 */
export async function checkLivePlace(): Promise<string> {
	await buildLivePlace();
	const output: Array<string> = [];
	await runLuauProgram(
		{ places: [LIVE_PLACE], program: "live" },
		{
			limitSeconds: 300,
			onEvent: (event) => {
				if (event.type === "log") output.push(event.text);
			},
		},
	);
	const text = output.join("\n");
	for (const pattern of EXPECTED) {
		if (!pattern.test(text)) throw new Error(`the live check should print ${pattern}; it printed:\n${text}`);
	}
	// Over its budget, Roblox lets requests wait, and warns.
	if (text.includes("added to queue")) throw new Error(`the live check has not kept to its budget:\n${text}`);
	return text;
}
