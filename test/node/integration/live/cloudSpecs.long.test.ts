import { mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { serialize } from "node:v8";
import { readSavedPlace } from "../../../../kit/cli/savedPlace.js";
import { SERIALIZED } from "../../../../kit/host/built.js";
import { runCloudSpecs } from "../../../../tools/cloud/cloudSpecs.ts";
import { startDouble } from "../../../../tools/cloud/double.ts";
import { OpenCloud } from "../../../../tools/cloud/openCloud.ts";
import { runTask } from "../../../../tools/host/runTask.ts";
import { compileTests } from "../../../../tools/lib/compile.ts";
import { buildBinaryTestPlace } from "../../../../tools/lib/testPlace.ts";
import { tempFolder } from "../../support/tempFolder.ts";

/** Few and quick ones: what is shown is the way there and back. */
const WORDS = ["specs/record"];
/** It also shortens a task's ten minutes, of which a busy machine needs more than a few seconds. */
const HASTE = 0.25;

test("test:cloud runs specs from the place that it uploads to a mock of Open Cloud", async () => {
	await compileTests();
	const folder = tempFolder();
	const target = { key: "a key", universe: "1", place: "2" };
	const double = await startDouble({
		...target,
		runTask: async ({ body }, script) => {
			const scratch = mkdtempSync(join(folder, "task-"));
			const [uploaded, place] = [join(scratch, "uploaded.rbxl"), join(scratch, `place${SERIALIZED}`)];
			writeFileSync(uploaded, body);
			writeFileSync(place, serialize(await readSavedPlace(uploaded, scratch)));
			return runTask(place, script);
		},
	});
	try {
		const cloud = new OpenCloud({ url: double.url, ...target }, HASTE);
		const version = await cloud.upload(await buildBinaryTestPlace(), "Saved");
		const { passed, failures } = await runCloudSpecs(cloud, version, WORDS, 2, () => undefined);
		const [failure] = failures;
		if (failure !== undefined) throw new Error(`${failure.name}: ${failure.message}\n${failure.trace}`);
		if (passed < 50) throw new Error(`only ${passed} specs have run`);
	} finally {
		double.close();
	}
});
