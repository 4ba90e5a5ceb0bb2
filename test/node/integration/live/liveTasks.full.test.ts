import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { type Double, type DoubleEnd, startDouble } from "../../../../tools/cloud/double.ts";
import { EmulatedTasks, type EmulationOptions } from "../../../../tools/cloud/emulatedTasks.ts";
import { findTarget } from "../../../../tools/cloud/findTarget.ts";
import { playEmulated, playLive } from "../../../../tools/cloud/live.ts";
import { buildInput, buildTree } from "../../../../tools/cloud/liveInput.ts";
import { type LiveReport, reportOf } from "../../../../tools/cloud/liveReport.ts";
import { OpenCloud } from "../../../../tools/cloud/openCloud.ts";
import { fromRoot } from "../../../../tools/lib/root.ts";
import { makeTestPlace } from "../../../../tools/lib/testPlace.ts";
import { makeLuauPackage } from "../../../../tools/release/luauPackage.ts";
import { builtModel } from "../builds.ts";

const FOLDER = fromRoot("build", "tasks-check");
/** It also shortens a task's ten minutes, of which a busy machine needs more than a few seconds. */
const HASTE = 0.25;
/** Virtual seconds by which the second task's server boots later. */
const BOOT_SECONDS = 20;

/** The data stores that were ever written, and the keys that the check's own still has. */
const STORED = `
local keys = world:store("BatonLiveCheck"):keys()
for key in world.dataStores:orderedValues("BatonLiveCheck", "CKServers") do table.insert(keys, key) end
return { stores = world.dataStores:storeNames(), keys = keys }`;

/** The data stores and maps that calls have changed, since this was last asked. */
const WRITTEN = `
local names = {}
for _, call in world.trace.calls do
	if call.wrote and call.service ~= "Messaging" then table.insert(names, call.store) end
end
table.clear(world.trace.calls)
return names`;

await makeTestPlace();
const currentInput = await buildInput(join(FOLDER, "input.rbxm"), await builtModel(FOLDER));
/** The emulator's column of the report. */
const emulated = await playEmulated(currentInput);

interface Experience {
	readonly double: Double;
	/** Does what `npm run test:live` does after its build, with nothing but a key. */
	readonly check: () => Promise<LiveReport>;
	/** Runs Luau in the cloud as `world`, before the next tasks. */
	readonly prepare: (luau: string) => void;
	/** The same now, once tasks have run. */
	readonly evaluate: (luau: string) => Promise<unknown>;
}

/** An experience behind the double of Open Cloud. Its tasks share one emulated cloud, and get the bytes that were uploaded. */
async function withExperience(
	options: EmulationOptions,
	body: (experience: Experience) => Promise<void>,
	input = currentInput,
): Promise<void> {
	let cloud: EmulatedTasks | undefined;
	const preparations: Array<string> = [];
	const queued: Array<{ bytes: Buffer; script: string; end: (end: DoubleEnd) => void }> = [];
	const play = async (tasks: typeof queued): Promise<Array<DoubleEnd>> => {
		cloud ??= await EmulatedTasks.start(tasks[0]!.bytes, { seed: 2, ...options });
		for (const luau of preparations.splice(0)) await cloud.evaluate(luau);
		return cloud.play(
			tasks.map(({ script }) => script),
			BOOT_SECONDS,
		);
	};
	const double = await startDouble({
		key: "a key",
		universe: "1",
		place: "2",
		runWithInput: (bytes, script) => new Promise((end) => queued.push({ bytes, script, end })),
		// Virtual time waits for nobody, so the tasks begin when all are started.
		onLook: () => {
			const tasks = queued.splice(0);
			if (tasks.length === 0) return;
			void play(tasks)
				.catch((error: unknown) =>
					tasks.map(() => ({ error: { code: "INTERNAL_ERROR", message: String(error) } })),
				)
				.then((ends) => tasks.forEach(({ end }, index) => end(ends[index]!)));
		},
	});
	const check = async (): Promise<LiveReport> => {
		const target = await findTarget({ url: double.url, key: "a key", universe: "", place: "" });
		return reportOf(await playLive(new OpenCloud(target, HASTE), input), emulated, "A local double");
	};
	try {
		await body({
			double,
			check,
			prepare: (luau) => preparations.push(luau),
			evaluate: (luau) => cloud!.evaluate(luau),
		});
	} finally {
		double.close();
		await cloud?.close();
	}
}

function tasksOf({ requests }: Double): number {
	return requests.filter((request) => request.endsWith("/luau-execution-session-tasks")).length;
}

/** Each pattern is met by a failure. With `only`, there is no other. */
function assertFails({ failures, text }: LiveReport, patterns: ReadonlyArray<RegExp>, only = true): void {
	for (const pattern of patterns)
		assert.ok(
			failures.some((each) => pattern.test(each)),
			`no ${pattern} in:\n${text}`,
		);
	if (only) assert.equal(failures.length, patterns.length, text);
	assert.match(text, patterns.length > 0 ? /^FAILED: /m : /^Passed: /m);
}

/** What the report of a good run has. */
const GOOD = [
	/\| Both servers start, .* as promised/,
	...["Baton", "The drop-in"].flatMap((name) =>
		["releases", "is asked"].map((how) =>
			RegExp(`\\| ${name}: a hop, the holder ${how} +\\| [01]\\.\\d\\d s .* within`),
		),
	),
	/\| ProfileStore: a hop, the holder releases +\| 5\.\d\d s +\| 5\.\d\d s /,
	/\| ProfileStore: a hop, the holder is asked +\| 5\.\d\d s +\| 5\.\d\d s /,
	/\| An unsaved edit, 5 s before the crash +\| kept /,
	/\| A trade that the crash cuts .* as promised/,
	/\| After a trade, .* as promised/,
	/\| After them, the payers and the key have .* as promised/,
	/\| The coins of the keys and their payers .* as promised/,
	/\| The roster lists the servers +\| a and b /,
	/\| An update that cancels, soon after another, sees +\| the cached copy +\| the cached copy +\| the same/,
	/\| A cached copy lasts +\| 4\.\d\d s /,
	/\| A map's entry takes, beyond its key and value +\| 0 bytes /,
	/\| An unsaved buffer, .* as promised/,
	/\| After a crash, a stuck trade and a later edit leave +\| 131, 70 /,
	/\| MemoryStore returns a buffer +\| unchanged /,
	/\| MemoryStore returns numbers of 17 digits +\| unchanged /,
	/\| Writing back the cached copy of a changed key +\| sees 1 then 2, leaves 2 /,
	/\| Writing back the cached copy of a removed key +\| sees 1 then nil, leaves nil /,
	/\| In a full MemoryStore, an update of a new key +\| TotalMemoryOverLimit /,
	/\| In a full MemoryStore, a heartbeat +\| succeeds /,
	/\| Listing a store that was never written +\| ends at page 1 /,
	/\| Baton: a join behind a full queue of reads +\| 3\d\.\d\d s /,
	/\| A write to a key that is over its 4 MB a minute +\| is rejected +\| is rejected +\| the same/,
	/ 0 could not be told/,
];

async function passesAndCleans({ double, check, prepare, evaluate }: Experience): Promise<void> {
	// What an interrupted run has left, and a store of Baton's that is not the check's.
	prepare(`
		world:store("BatonLiveCheck"):set("raw/seen", 7)
		world:store("CKMarkers"):set("theirs", 1)
		world:run(function()
			local server = world:startServer()
			server:run(function() server.dataStores:GetOrderedDataStore("BatonLiveCheck", "CKServers"):SetAsync("old", 1) end)
			server:crash()
		end)`);
	const report = await check();
	assertFails(report, []);
	for (const pattern of [...GOOD, /An earlier run had left 2 keys/]) assert.match(report.text, pattern);
	assert.equal(tasksOf(double), 2);
	assert.deepEqual(double.uploads, [], "no place is written over");
	assert.deepEqual(await evaluate(STORED), { stores: ["BatonLiveCheck", "CKMarkers"], keys: [] });
	assert.deepEqual(await evaluate(`return world:store("CKMarkers"):keys()`), ["theirs"]);
	const written = new Set((await evaluate(WRITTEN)) as Array<string>);
	assert.ok(written.has("BatonLiveCheck") && written.has("BatonLiveCheck/CKPresence"));
	for (const name of written) assert.match(name, /^BatonLiveCheck(\/|$)/);
	// No request is queued before the scene that fills the queue.
	const queuedCalls = `
		for _, server in world.servers do
			for _, warning in server.warnings do
				if string.find(warning, "raw/queued") then break end
				if string.find(warning, "added to queue") then return warning end
			end
		end
		return "none"`;
	assert.equal(await evaluate(queuedCalls), "none");
}

async function refuses({ check, prepare, evaluate }: Experience): Promise<void> {
	prepare(`world:run(function()
		local server = world:startServer()
		server:run(function() server.memoryStores:GetHashMap("BatonLiveCheck"):SetAsync("run", "another", 300) end)
	end)
	table.clear(world.trace.calls)`);
	await assert.rejects(check(), /Nothing was stored\. Another run has this experience/);
	assert.deepEqual(await evaluate(WRITTEN), []);
	prepare(`world:run(function() world:wait(300) end) world:store("PlayerData"):set("Player_1", 1)`);
	await assert.rejects(
		check(),
		/Nothing was stored\. This experience has other data stores: PlayerData\. Make an empty/,
	);
	assert.deepEqual(await evaluate(WRITTEN), []);
}

test("test:live passes and removes its keys, and refuses an experience that is in use", () =>
	withExperience({}, async (experience) => {
		await passesAndCleans(experience);
		await refuses(experience);
	}));

test("test:live reports a lost task, and still removes its keys", () =>
	withExperience({}, async ({ double, check, prepare, evaluate }) => {
		prepare(`world:after(70, function() world.servers[1]:crash() end)`);
		const report = await check();
		assertFails(report, [/^Task a: INTERNAL_ERROR/, /^Task b: A crash: not played/], false);
		assert.match(report.text, /\| A trade that the crash cuts .* NOT RUN/);
		assert.match(report.text, /All [1-9]\d+ keys of this run are removed/);
		assert.equal(tasksOf(double), 3);
		assert.deepEqual(await evaluate(STORED), { stores: ["BatonLiveCheck"], keys: [] });
	}));

test("test:live retries its first calls", () =>
	withExperience({}, async ({ check, prepare }) => {
		prepare(`
		world.faults:add({ service = "MemoryStore", key = "run", count = 1, effect = "failBefore" })
		world.faults:add({ service = "DataStore", op = "ListDataStoresAsync", count = 1, effect = "failBefore" })`);
		assertFails(await check(), []);
	}));

test("test:live reports a throttled MemoryStore and a failed listing as differences, and fails no scene", () =>
	withExperience({}, async ({ check, prepare }) => {
		prepare(`
		for _, key in { "filler0", "rest" } do
			world.faults:add({ service = "MemoryStore", key = key, effect = "failBefore", message = "RequestThrottled" })
		end
		for store, seconds in { BatonLiveCheck = ${BOOT_SECONDS}, BatonLiveCheckUnwritten = 300 } do
			world.faults:add({
				service = "DataStore", op = "ListKeysAsync", store = store, ["until"] = seconds, effect = "failBefore", message = "404",
			})
		end`);
		assertFails(await check(), [
			/^In a full MemoryStore, an update of a new key: RequestThrottled \(DIFFERS/,
			/^Listing a store that was never written: .*404.* \(DIFFERS/,
		]);
	}));

test("test:live reports a cloud that lets a cached copy overwrite a newer value", () =>
	withExperience({ switches: { updateBase: "unchecked" } }, async ({ check }) => {
		const patterns = ["changed", "removed"].map((key) => RegExp(`^Writing back .* ${key} key: sees 1, leaves 1`));
		assertFails(await check(), patterns, false);
	}));

test("test:live finishes in time at the slowest latencies", () =>
	withExperience({ profile: "live" }, async ({ check, double }) => {
		assert.doesNotMatch((await check()).text, /NOT RUN|not played|has not ended/);
		assert.equal(tasksOf(double), 2);
	}));

test("test:live reports a cloud that queues a key's writes, and still finishes in time and removes that key", () =>
	withExperience({ profile: "live", switches: { keyThroughput: "wait" } }, async ({ check, double, evaluate }) => {
		const report = await check();
		assertFails(
			report,
			[/^A write to a key that is over .*: is queued \(DIFFERS; the emulator: is rejected/],
			false,
		);
		assert.doesNotMatch(report.text, /NOT RUN|not played|has not ended/);
		assert.equal(tasksOf(double), 2);
		await evaluate(`world:run(function() world:wait(70) end)`);
		assert.deepEqual(await evaluate(STORED), { stores: ["BatonLiveCheck"], keys: [] });
	}));

/** Clouds that are not as the emulator assumes, and the failures that tell. */
const OTHER_CLOUDS: ReadonlyArray<readonly [switches: EmulationOptions["switches"], Array<RegExp>]> = [
	[
		{ updateCache: "off", strictConflicts: true },
		[
			/^An update that cancels, soon after another, sees: the other server's write \(DIFFERS; the emulator: the cached copy/,
			/^Such updates cost: reads/,
			/^A read that is answered after a write: leaves/,
			/^A lost race costs: no request/,
		],
	],
	[
		{ updateCache: "inOrder", cacheMissing: true, memorySetTellsCreation: false, writesTakeTurns: true },
		[
			/^A read that is answered after a write: leaves the newer copy/,
			/^After a key was found missing, an update sees: the cached copy/,
			/^Two updates of one key from one server: take turns \(DIFFERS; the emulator: run side by side/,
			/^A map's SetAsync answers, .*: true, true/,
		],
	],
];

for (const [switches, patterns] of OTHER_CLOUDS) {
	test(`test:live detects a cloud with ${JSON.stringify(switches)}`, () =>
		withExperience({ switches }, async ({ check }) => assertFails(await check(), patterns)));
}

/** Builds the input of the tasks with a broken Baton, which runs `luau` before each DataStore request. */
async function brokenInput(luau: string): Promise<string> {
	const source = join(FOLDER, "broken");
	makeLuauPackage(source);
	const file = join(source, "backend", "cachedKeys.luau");
	const [head, rest] = readFileSync(file, "utf8").split(/(?<=function CachedKeys:begin\(key\))/);
	assert.ok(rest !== undefined, `${file} has no method begin`);
	writeFileSync(file, `${head}\n${luau}\n${rest}`);
	return buildInput(join(FOLDER, "brokenInput.rbxm"), await buildTree(`${source}.rbxm`, { $path: source }));
}

test("test:live fails on the slow hops of a build that waits for the cache of UpdateAsync to expire", async () => {
	const input = await brokenInput("if self.keys[key] then task.wait(self.keys[key].endedAt + 4 - self.clock()) end");
	const patterns = [
		/^Baton: a hop, the holder releases: [4-9]\.\d\d s \(OVER [12]\.\d\d s/,
		/^Baton: a hop, the holder is asked: [4-9]\.\d\d s \(OVER/,
		/^The drop-in: a hop, the holder is asked: [4-9]\.\d\d s \(OVER/,
	];
	await withExperience({}, async ({ check }) => assertFails(await check(), patterns, false), input);
});

test("test:live fails on a build that trusts the cache of UpdateAsync", async () => {
	const input = await brokenInput("do return function() return false end end");
	const patterns = [/^A withdrawal that the other server has just covered: refused/];
	await withExperience({}, async ({ check }) => assertFails(await check(), patterns, false), input);
});
