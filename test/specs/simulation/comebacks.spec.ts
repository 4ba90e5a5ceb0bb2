import { Server } from "../../../kit/cloud/server";
import { withServer } from "../../../kit/cloud/simulate";
import { BatonError } from "../../../src/errors";
import { StoredLock } from "../../../src/record/types";
import { err } from "../../../src/result";
import { Coverage, GapCause } from "../../../src/tails/coverage";
import { Book } from "../../simulation/book";
import { CommitSpans } from "../../simulation/commitSpans";
import { NEW_WALLET } from "../../simulation/holdings";
import { expectText } from "../assertions";

interface Crash {
	/** Seconds from two updates of two players to the crash. The first update is lost. */
	readonly after: number;
	/** How the second one reaches its record, if it does. */
	readonly second?: "save" | "generation";
	/** What becomes of a write that begins with the updates. */
	readonly trouble?: "spill fails" | "spill fails once" | "spill is closed" | "save hangs";
	readonly reports?: GapCause;
	/** The participant of a commit that begins before the updates, and never ends. */
	readonly trader?: string;
	readonly isAlone?: boolean;
}

function troubleWrite({ world, name, jobId }: Server, { trouble, after }: Crash): void {
	const call = world.trace.begin(name, "DataStore", "UpdateAsync", "", trouble === "save hangs" ? "Player_1" : jobId);
	if (trouble === "save hangs") return;
	call.outcome = trouble === "spill is closed" ? "cancelled" : "failed";
	call.answeredAt = trouble === "spill fails" ? after : 0.5;
}

function verdictOn(crash: Crash): string {
	const { after, second, trouble, reports, trader, isAlone = false } = crash;
	let verdict = "";
	withServer({}, (server, world) => {
		const { comebacks, violations } = new Book(world);
		if (trader !== undefined) comebacks.commits.begin(server, [trader]);
		for (const id of [1, 2]) {
			server.join(id);
			comebacks.made({ id, key: `Player_${id}`, server, token: `${id}`, at: 0, isAlone, hasTails: true });
		}
		if (trouble !== undefined) troubleWrite(server, crash);
		world.wait(after);
		if (reports !== undefined)
			new Coverage(server.platform, () => comebacks.notices.push(server, reports)).report(reports);
		server.crash();
		if (second !== undefined) comebacks.reached(2, second === "generation");
		comebacks.taken("Player_1", { Token: "1", Presence: true } as StoredLock, server, "S2", NEW_WALLET);
		comebacks.judge();
		verdict = violations.map(({ text }) => text).join();
	});
	return verdict;
}

export = () => {
	it("play of over 4 s before a crash may be lost only where tails could not be written", () => {
		expect(verdictOn({ after: 3.9 })).to.equal("");
		expectText(verdictOn({ after: 4.1 }), "4.10 s before the end");
		expect(verdictOn({ after: 4.1, trouble: "spill fails" })).to.equal("");
		expectText(verdictOn({ after: 8, trouble: "spill fails once" }), "held to 4 s");
		expectText(verdictOn({ after: 4.1, trouble: "spill is closed" }), "held to 4 s");
	});

	it("failing tails may cost a minute, and need their warning", () => {
		expectText(verdictOn({ after: 50, trouble: "spill fails" }), "without a warning");
		expect(verdictOn({ after: 50, trouble: "spill fails", reports: "spill" })).to.equal("");
		expectText(verdictOn({ after: 80, trouble: "spill fails", reports: "spill" }), "held to a minute");
	});

	it("a lone player's hanging save may cost one second more, with its warning", () => {
		const lone = { isAlone: true, trouble: "save hangs" } as const;
		expectText(verdictOn({ ...lone, after: 5.5 }), "held to 5 s");
		expect(verdictOn({ ...lone, after: 5.5, reports: "save" })).to.equal("");
		expectText(verdictOn({ ...lone, after: 6.1, reports: "save" }), "held to 6 s");
	});

	it("a commit may cost 7 s, and more only for its own players after its warning", () => {
		expect(verdictOn({ after: 6.9, trader: "Player_2" })).to.equal("");
		expectText(verdictOn({ after: 7.1, trader: "Player_2", reports: "trade" }), "held to 7 s");
		expectText(verdictOn({ after: 7.1, trader: "Player_1" }), "held to 7 s");
		expectText(verdictOn({ after: 3, trader: "Player_1", second: "generation" }), "two instants");
		expect(verdictOn({ after: 300, trader: "Player_1", reports: "trade", second: "generation" })).to.equal("");
	});

	it("a failing spill excuses a reported save that is ahead of another player, and never a generation", () => {
		const failing = { after: 1, trouble: "spill fails" } as const;
		expectText(verdictOn({ after: 1, second: "save" }), "two instants");
		expectText(verdictOn({ ...failing, second: "save" }), "two instants");
		expect(verdictOn({ ...failing, second: "save", reports: "slow" })).to.equal("");
		expectText(verdictOn({ ...failing, second: "generation", reports: "slow" }), "two instants");
	});

	it("edits may be dropped with a warning after a lost lock, and not for a full inbox or an outage", () => {
		for (const kind of ["lock_lost", "inbox_full", "roblox"] as const) {
			withServer({}, (server) => {
				const commits = new CommitSpans();
				const edit = { server, key: "Player_1", at: 0 };
				commits.answered(
					commits.begin(server, [edit.key]),
					err(new BatonError("aborted", "", { cause: new BatonError(kind, "") })),
				);
				expect(commits.hasDropped(edit)).to.equal(false);
				server.platform.warn('"Player_1": its edits are dropped');
				expect(commits.hasDropped(edit)).to.equal(kind === "lock_lost");
			});
		}
	});
};
