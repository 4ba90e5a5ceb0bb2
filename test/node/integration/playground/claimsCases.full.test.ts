import assert from "node:assert/strict";
import { test } from "node:test";
import { rowOf, verdictOf } from "../../../../playground/claims.ts";
import type { Recording } from "../../../../scenarios/results/recording.ts";
import { pressesAt, record } from "./runs.ts";
import { checkClaims, checkComparison } from "./truth.ts";

const AT_ONCE = ["crash.S1@0.001"];

function said({ account }: Recording): string {
	const { tone, headline, details } = verdictOf(account);
	return `${tone}: ${headline} ${details}`.replaceAll("\u00a0", " ");
}

for (const id of ["other-server-crashed", "trade-committed", "gift-elsewhere", "revert-in-play"]) {
	test(`the claims on ${id} match the stored records, after each fault at the opening frame and halfway`, async () => {
		const [plain] = await record(id, []);
		await checkClaims(id, plain!, [[], ...[0, plain!.endsAt / 2].flatMap((at) => pressesAt(plain!, at))]);
	});
}

test("a crash at the opening frame meets the same coins with every library", async () => {
	const [recording] = await record("same-server-save-failed", AT_ONCE);
	const { account } = recording!;
	assert.match(Object.values(rowOf(account, account.players[0]!)).join(), /^25 → 25,1\d\.\d\ss,false$/);
	await checkComparison("same-server-save-failed", [AT_ONCE]);
});

test("coins that a server could not store are called lost, with the cause", async () => {
	const [recording] = await record("other-server-stalling", AT_ONCE);
	assert.match(said(recording!), /^lost: Ann lost all 25 coins\. Server 1 could neither save nor log them/);
});

test("a trade never began if its server crashes at the opening frame", async () => {
	const [recording] = await record("trade-committed", AT_ONCE);
	assert.match(said(recording!), /^open: The trade never began\. No coins were lost\./);
});

test("a crash of the friend's server does not keep a gift from being sent", async () => {
	const [recording] = await record("gift-elsewhere", ["crash.S2@0.001"]);
	assert.match(said(recording!), /^kept: The gift arrived once\. Ben waited/);
});

test("the table shows a payment that went through, also if the server crashed in its middle", async () => {
	const [recording] = await record("transaction-crash-after-marker", []);
	assert.equal(rowOf(recording!.account, recording!.account.players[0]!).coins, "100 → 90");
});

test("a gift waits if its sender crashes between storing it and telling the friend's server", async () => {
	const [plain] = await record("gift-elsewhere", []);
	const stored = plain!.changes.find(({ at, key }) => at > 0 && key === "Player_8")!;
	const [recording] = await record("gift-elsewhere", [`crash.S1@${(stored.at + 0.002).toFixed(3)}`]);
	assert.match(said(recording!), /^open: The gift is stored, and waits for the next save of Ben\. Ann waited 1?\d\./);
	assert.ok(recording!.endsAt < 20);
});

test("a rollback whose write fails is called failed", async () => {
	const [recording] = await record("revert-in-play", ["fail@0.001"]);
	assert.match(said(recording!), /^open: The rollback failed, .* Ann kept all 35 coins\./);
});

test("a server can be crashed in the millisecond after its start", async () => {
	const first = ["crash.S1@0.5"];
	const [once] = await record("trade-committed", first);
	const presses = pressesAt(once!, once!.servers[1]!.startedAt, first).filter((run) =>
		run[1]!.startsWith("crash.S2"),
	);
	assert.equal(presses.length, 1);
	await checkClaims("trade-committed", once!, presses);
});
