import assert from "node:assert/strict";
import { test } from "node:test";
import { runCloudSpecs } from "../../../../tools/cloud/cloudSpecs.ts";
import { startDouble } from "../../../../tools/cloud/double.ts";
import { runInUpload } from "../../../../tools/cloud/localTasks.ts";
import { OpenCloud } from "../../../../tools/cloud/openCloud.ts";
import { makeUploadPlace } from "../../../../tools/cloud/uploadPlace.ts";
import { hasLastRelease, LAST_RELEASE, RELEASE_MISSING } from "../../../../tools/lib/releases.ts";

/** Few and quick ones: what is shown is the way there and back. */
const WORDS = ["specs/record"];
/** It also shortens a task's ten minutes, of which a busy machine needs more than a few seconds. */
const HASTE = 0.25;

const LIST_RELEASES = `local builds = game:GetService("ReplicatedStorage").include.released:GetChildren()
return #builds, builds[1].Name`;

test("test:cloud runs specs from the place that it uploads to a mock of Open Cloud", async (t) => {
	if (!(await hasLastRelease())) return t.skip(RELEASE_MISSING);
	const target = { key: "a key", universe: "1", place: "2" };
	const double = await startDouble({ ...target, runTask: ({ body }, script) => runInUpload(body, script) });
	try {
		const cloud = new OpenCloud({ url: double.url, ...target }, HASTE);
		const version = await cloud.upload(await makeUploadPlace(), "Saved");
		const { passed, failures } = await runCloudSpecs(cloud, version, WORDS, 2, () => undefined);
		const [failure] = failures;
		if (failure !== undefined) throw new Error(`${failure.name}: ${failure.message}\n${failure.trace}`);
		if (passed < 50) throw new Error(`only ${passed} specs have run`);
		assert.deepEqual((await cloud.run(version, LIST_RELEASES, 60)).results, [1, LAST_RELEASE]);
	} finally {
		double.close();
	}
});
