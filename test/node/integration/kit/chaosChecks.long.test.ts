import assert from "node:assert/strict";
import { test } from "node:test";
import { searchGame } from "./chaosGames.ts";

/** Sets `forged` once a forgery has arrived, which counts as a fault. */
const FORGED = `on("Pay", function(_, amount) Data.forged = Data.forged or amount ~= 5 end)`;
const afterFault = (step: string): string =>
	`exploiters = true, actions = { pay = function(ann) ann:fire("Pay", 5) if Data.forged then ${step} end end }`;

test("a failed check breaks a game after a fault, and ends its action", async () => {
	const { code, output } = await searchGame(
		FORGED,
		afterFault(
			`ann:check(true, "fine") ann:check(nil, "nothing is forged") ann:check(false, "the action goes on")`,
		),
	);
	assert.equal(code, 1, output);
	assert.deepEqual(output.match(/^Broken.*/gm), ["Broken: nothing is forged"]);
	assert.match(output, /the check fails in \w+'s "pay"\n.*src\/chaos\.luau:2/);
	assert.match(output, /What happened \([34] of .*[^]*forges Pay[^]*the check "nothing is forged" fails/);
	assert.doesNotMatch(output, /throws/);
});

test("a check counts in a pcall, in another thread and after the faults have ended", async () => {
	const { code, output } = await searchGame(
		"",
		`actions = { act = function(ann)
			pcall(ann.check, ann, false, "caught")
			task.delay(55, ann.check, ann, false, "late")
		end }`,
		"--keep-going",
	);
	assert.equal(code, 1, output);
	assert.match(output, /Broken in 6 of 6 games: caught[^]*Broken in [1-6] of 6 games: late/);
	assert.doesNotMatch(output, /throws|ended with \d/);
});

test("a check without a text or a colon says so, even if it holds", async () => {
	const check = async (call: string): Promise<string> =>
		(await searchGame("", `actions = { act = function(ann) ${call} end }`, "--whole")).output;
	assert.match(await check("ann:check(true)"), /chaos\.luau:2: check needs a text/);
	assert.match(await check('ann.check(true, "fine")'), /Call check with a colon/);
});

test("other errors after a fault pass, but are counted for each action", async () => {
	const { code, output } = await searchGame(FORGED, afterFault('error("no\\27[2J crop\\nsecond line")'), "--strict");
	assert.equal(code, 0, output);
	assert.match(
		output,
		/^Action "pay" ended with \d+ errors, first with seed \d:\n .*chaos\.luau:2: no \[2J crop\n\n/m,
	);
});

test("a rule that begins to hold without a write is named, and one that waits for a write is not", async () => {
	const { code, output } = await searchGame(
		"",
		`rules = { ["time heals"] = function()
			Data.since = Data.since or os.time()
			return os.time() - Data.since > 60
		end, ["a write heals"] = function(calm)
			Data.write = Data.write or task.delay(5, function() game.DataStoreService:GetDataStore("Late"):SetAsync("key", 1) end)
			return #calm:all("Late") > 0
		end }`,
		"--strict",
	);
	assert.equal(code, 0, output);
	assert.match(output, /nothing was stored in between:\n {4}time heals \(in 6 games, as with seed 1\)\nA rule/);
});

test("an expected error at a script's start does not stop the search, but another one does", async () => {
	assert.equal((await searchGame('error("lamp")', 'expectedErrors = { "lamp" }')).code, 0);
	for (const fields of [
		'expectedErrors = { "door" }',
		'players = workspace:WaitForChild("Lamp")',
		'players = error("x")',
	])
		assert.match((await searchGame('error("lamp")', fields)).output, /Broken: no script.*\n.*main\.server.*lamp/);
});

test("actions wait for a remote that a script makes late", async () => {
	const { code, output } = await searchGame(
		`local ask = make("RemoteFunction", "Ask")
		task.wait(3)
		on("Buy", function() end)
		ask.OnServerInvoke = function() return 7 end`,
		`actions = {
			fire = function(ann) ann:fire("Buy") end,
			invoke = function(ann) ann:invoke("Ask") end,
			receive = function(ann) ann:receive("Buy", 1) end,
			received = function(ann) ann:received("Buy") end,
		}`,
		"--games",
		"20",
	);
	assert.equal(code, 0, output);
	assert.doesNotMatch(output, /ended with \d|Not reached/);
});

test("an action that catches or expects a missing remote does not wait for it", async () => {
	const { code, output } = await searchGame(
		"",
		`expectedErrors = { '"Expected"' }, actions = {
			caught = function(ann)
				local before = time()
				ann:check(not pcall(ann.fire, ann, "Caught") and time() == before, "no wait in a pcall")
			end,
			expected = function(ann)
				local thread = task.spawn(ann.invoke, ann, "Expected")
				ann:check(coroutine.status(thread) == "dead", "no wait for an expected error")
			end,
		}`,
	);
	assert.equal(code, 0, output);
});

test("a misspelt remote still fails", async () => {
	const { output } = await searchGame('on("Buy", print)', 'actions = { buy = function(ann) ann:fire("Bye") end }');
	assert.match(output, /Broken: no script.*\n.*the game has no RemoteEvent "Bye"/);
});

test("only a wait on something that is still there counts as stuck", async () => {
	const onSpawn = (body: string): string => `game.Players.PlayerAdded:Connect(function(player)
		player.CharacterAdded:Connect(function(character) ${body} end)
	end)`;
	const afterLeave = `player.CharacterRemoving:Wait() task.wait(1.5)
		task.spawn(function() player:WaitForChild("leaderstats") end) character:WaitForChild("Humanoid")`;
	const left = await searchGame(onSpawn(afterLeave), "", "--strict");
	assert.equal(left.code, 0, left.output);
	const misspelt = await searchGame(onSpawn('character:WaitForChild("Humanid")'), "", "--strict");
	assert.equal(misspelt.code, 1, misspelt.output);
	assert.match(misspelt.output, /still waits in .*"Humanid"/);
});

test("the error for a missing child of Workspace suggests the saved place", async () => {
	const { output } = await searchGame("print(workspace.Map)", "");
	assert.match(output, /Map is not a valid member of Workspace "Workspace"\. .*--place game\.rbxl/);
});
