import assert from "node:assert/strict";
import { rowOf, verdictOf } from "../../../../playground/claims.ts";
import type { Recording } from "../../../../scenarios/results/recording.ts";
import { beside, type Faults, record } from "./runs.ts";

interface StoredRecord {
	readonly Data: { readonly coins?: number; readonly bank?: number; readonly sword?: number };
	readonly Pending?: { readonly Id: string; readonly Data: StoredRecord["Data"] };
	readonly Meta: { readonly Inbox?: ReadonlyArray<unknown> };
}

/**
 * The stored coins of a case's players, and then of its guild, without its operation and with it. In the shop, a pet
 * may or may not have been bought for 600 coins.
 */
const OPERATIONS: ReadonlyArray<readonly [id: RegExp, without: RegExp, withIt: RegExp]> = [
	[/^trade-/, /^100 100$/, /^90 110$/],
	[/^shop-during/, /^1000 (1000|400)$/, /^1100 (900|300)$/],
	[/^gift-during/, /^1000 1000 1000 1000$/, /^1100 900 1000 1000$/],
	[/^transaction-/, /^100 100 0$/, /^90 100 10$/],
	[/^limited-drop/, /^100 100 100 100$/, /^((40|100) ?){4}$/],
	[/^gift-twice/, /^25 (0 )?25$/, /^25 10 25$/],
	[/^gift-/, /^25 25$/, /^25 35$/],
	[/^sale-/, /^25 25$/, /^15 35$/],
	[/^edit-/, /^25 25$/, /^10 25$/],
	[/^revert-/, /^35$/, /^25$/],
	[/^erase-/, /^25$/, /^0$/],
];
/** In these cases, the players earn all the time, also after their last save. */
const PET_GAME = /^(crash-inventory|crash-after-many-servers|restart-with-notice)$/;

function recordOf({ changes }: Recording, key: string): StoredRecord | undefined {
	return changes.findLast((change) => change.key === key)?.value as StoredRecord | undefined;
}

/** Returns the coins in the guild's bank. Its record keeps a committed payment in `Pending` until its next write. */
function bankOf(recording: Recording): number {
	const { Data, Pending } = recordOf(recording, "Guild_7") ?? {};
	const isCommitted = recording.changes.some(({ key, value }) => key === Pending?.Id && value === "committed");
	return (isCommitted ? Pending?.Data : Data)?.bank ?? 0;
}

function checkPlayers(id: string, recording: Recording): void {
	const { account, events } = recording;
	for (const player of account.players) {
		const { user, history, has, rejoin } = player;
		const { coins, sword } = recordOf(recording, `Player_${user}`)!.Data;
		const shown = history.at(-1)!;
		assert.deepEqual([shown.state, shown.coins], ["playing", has], "the stage ends with the outcome's coins");
		assert.ok(
			!events.some(({ server, text }) => server === shown.server && text === "crash"),
			"on a running server",
		);
		if (PET_GAME.test(id)) assert.ok(history.some((each) => each.coins === coins) && coins! <= has!);
		// Until her server notices a rollback, Ann has her newer coins.
		else if (id.startsWith("revert-") && account.operation?.state === "waits")
			assert.deepEqual([coins, has], [25, 35]);
		else {
			const claim = rowOf(account, player)
				.coins.replace(/^.* → /, "")
				.replaceAll(",", "")
				.replaceAll("\u00a0", " ");
			assert.equal(claim, sword === undefined ? `${coins}` : `${coins} sword no. ${sword}`, "the table");
		}
		const own = events.filter(({ at, text }) => at > 0 && new RegExp(`^(join |Player)${user}\\b`).test(text));
		assert.equal(rejoin !== undefined, own.length > 0, "a player has a wait if they have joined");
		const [join, load, ...more] = own;
		if (load === undefined || more.length > 0 || !load.text.includes(" is in")) continue;
		const crash = events.find(
			({ at, text, server }) => at > 0 && text === "crash" && server === history[0]!.server,
		);
		const waits = [join!, crash ?? join!].map(({ at }) => load.at - at);
		assert.ok(
			waits.some((seconds) => Math.abs(seconds - rejoin!.seconds) < 1e-6),
			"the wait runs from the join or the crash to the load",
		);
	}
}

function checkVerdict(id: string, recording: Recording): void {
	const { headline, details, tone } = verdictOf(recording.account);
	const records = recording.account.players.map(({ user }) => recordOf(recording, `Player_${user}`)!);
	const bank = id.startsWith("transaction-") ? [bankOf(recording)] : [];
	const stored = [...records.map(({ Data }) => Data.coins), ...bank].join(" ");
	const [, without, withIt] = OPERATIONS.find(([pattern]) => pattern.test(id)) ?? [];
	assert.equal(tone === "lost", / lost (all )?\d/.test(headline), "only a loss looks like one");
	if (tone === "lost") assert.match(details, /^(They were earned in the last [0-4]\.\d\ss|Server \d+ could neither)/);
	if (PET_GAME.test(id)) assert.match(headline + details, /No gift was duplicated or half saved\./);
	else if (without === undefined || withIt === undefined) {
		// Every player of these cases has earned 25 coins.
		const claims = {
			"25": "Ann kept all 25 coins.",
			"0": "Ann lost all 25 coins.",
			"25 25": "No coins were lost.",
		};
		assert.equal(headline, claims[stored as keyof typeof claims]);
	} else if (/went through|arrived once|has one owner/.test(headline)) assert.match(stored, withIt);
	else if (/never began|failed/.test(headline)) assert.match(stored, without);
	else {
		assert.match(headline, /is stored, and waits/);
		assert.ok(id.startsWith("revert-") || records.some(({ Meta }) => (Meta.Inbox?.length ?? 0) > 0));
	}
}

function eventsBefore({ events }: Recording, time: number): unknown {
	return events.filter(({ at }) => at < time - 1e-9);
}

/**
 * Plays `runs` of a case, and compares what the page claims with the stored records and the trace. Each run must differ
 * from `earlier` only from its last fault on.
 */
export async function checkClaims(id: string, earlier: Recording, runs: ReadonlyArray<Faults>): Promise<void> {
	const recordings = await record(id, ...runs);
	assert.equal(recordings.length, runs.length);
	const flaws = recordings.flatMap((recording, index) => {
		try {
			const { kind, hits, at = 0 } = recording.mishaps.at(-1) ?? {};
			assert.ok(recording.account.isComplete, "everyone gets back");
			assert.deepEqual(eventsBefore(recording, at), eventsBefore(earlier, at));
			if (kind === undefined) assert.ok(recording.measured, "the script finishes without added faults");
			if (kind === "crash") assert.equal(hits, 1, "a pressed crash happens");
			checkPlayers(id, recording);
			checkVerdict(id, recording);
			return [];
		} catch (error) {
			return [`${runs[index]!.join()}: "${verdictOf(recording.account).headline}" ${String(error)}`];
		}
	});
	assert.deepEqual(flaws, []);
}

/** Checks that in each of `runs`, the other libraries' player has earned as much, and gets a known outcome. */
export async function checkComparison(id: string, runs: ReadonlyArray<Faults>): Promise<void> {
	const played = await beside(id, ...runs);
	assert.equal(played.length, 2 * runs.length);
	for (const [index, { library, account }] of played.entries()) {
		const { coins, wait, isLoss } = rowOf(account, account.players[0]!);
		const run = `${library} after ${runs[index >> 1]!.join()}`;
		assert.equal(coins, isLoss ? "25 → 0" : "25 → 25", run);
		// Only a new session can lack coins, so a loss comes with a measured wait.
		if (isLoss) assert.match(wait, /^\d/, run);
	}
}
