import { describeCall } from "../../../kit/cloud/trace";
import { ROSTER_NAME } from "../../../src/wal/roster";
import { GameServer } from "../../../scenarios/cases/game";
import { cases } from "../../../scenarios/cases/index";
import { readMishaps } from "../../../scenarios/cases/mishaps";
import { allOrNothing } from "../../../scenarios/cases/operation";
import { defineScenario, Recording, Scenario } from "../../../scenarios/cases/scenario";
import { confirmOperation, openingFrame } from "../../../scenarios/cases/shownWorld";
import { expectText, holds } from "../assertions";

/** When the player of `other-server-connected` joins the second server. */
const HOP_AT = 1;

function caseOf(id: string): Scenario {
	return cases.find((scenario) => scenario.id === id)!;
}

/** The calls that were over before `at`: what a mishap from then on must leave as they were. */
function overBefore({ calls }: Recording, at: number): string {
	return calls
		.filter(({ answeredAt }) => answeredAt !== undefined && answeredAt < at)
		.map((call) => describeCall(call))
		.join("\n");
}

export = () => {
	for (const id of [
		"same-server-saving",
		"other-server-crashed",
		"trade-interrupted-4",
		"transaction-mixed-stores",
	]) {
		it(`the playground's recording of ${id} has the promised outcome, and every stored change`, () => {
			const scenario = caseOf(id);
			const recording = scenario.record("live", 3, "");
			expect(recording.measured!.outcome).to.equal(scenario.promised.outcome);
			const written = recording.calls.filter(
				({ service, store, wrote }) =>
					service === "DataStore" && store !== recording.tails.map && store !== ROSTER_NAME && wrote,
			);
			expect(recording.changes.size()).to.equal(written.size());
			written.sort((a, b) => a.appliedAt! < b.appliedAt!);
			recording.changes.forEach(({ at, key }, index) => {
				expect(at).to.equal(written[index].appliedAt);
				expect(key).to.equal(written[index].key);
			});
		});
	}

	it("a recording has a crashed server's write-ahead log, and the write with which another server closes it", () => {
		const { tails, servers } = caseOf("crash-play-kept").record("fast", 1, "");
		const [first, second] = servers;
		const kept = tails.changes.filter(({ server, isSpill }) => server === first.jobId && !isSpill);
		const closed = kept.findIndex(({ text }) => holds(text, `"X"`));
		expectText(kept[closed - 1].text, `"Player_7"`);
		expectText(kept[closed].text, `"Player_7"`, `"X":"${second.jobId.sub(1, 18)}"`);
	});

	it("a recorded message delivery names the call that published it, and includes the message", () => {
		const { calls, servers } = caseOf("other-server-connected").record("fast", 1, "");
		const delivered = calls.filter(({ op }) => op === "Deliver");
		expect(delivered.size() >= 2).to.equal(true);
		for (const { published, store } of delivered) {
			const call = calls.find(({ id }) => id === published)!;
			expect(call.op).to.equal("PublishAsync");
			expect(call.store).to.equal(store);
			expect(servers.some(({ topic }) => topic === store)).to.equal(true);
			expectText(call.message, `"Player_7"`);
		}
	});

	it("a fault added in the playground changes nothing before its time, and affects the next call", () => {
		const scenario = caseOf("other-server-connected");
		const plain = scenario.record("fast", 1, "");
		const at = HOP_AT + 0.01;
		for (const mishap of [`lose@${at}`, `fail@${at}`, `crash.S1@${at}`]) {
			const recording = scenario.record("fast", 1, mishap);
			expect(overBefore(recording, at)).to.equal(overBefore(plain, at));
			expect(recording.mishaps[0].hits).to.equal(1);
			expect(overBefore(recording, math.huge)).never.to.equal(overBefore(plain, math.huge));
		}
		const crashed = scenario.record("fast", 1, `crash.S1@${at}`);
		// The seed: a crashed server's lock is taken after about 10 to 15 s.
		const back = crashed.events.find(({ server, text }) => server === "S2" && holds(text, "is in, with"))!;
		expect(back.at - at > 9).to.equal(true);
	});

	it("a running server whose heartbeats fail still hands its lock over on request", () => {
		const scenario = caseOf("other-server-save-failed");
		const recording = scenario.record("fast", 1, "silence.S1@0");
		expect(recording.mishaps[0].hits > 0).to.equal(true);
		expect(recording.measured!.outcome).to.equal("joined");
	});

	it("an operation with only one side, or with another amount, is split", () => {
		for (const [mine, yours] of [
			[90, 100],
			[100, 110],
			[80, 120],
		]) {
			const { state } = allOrNothing("trade", [
				[mine, 100, 90],
				[yours, 100, 110],
			]);
			expect(state).to.equal("split");
		}
	});

	it("an operation that fails after it was confirmed is split", () => {
		for (const isConfirmed of [false, true]) {
			const scenario = defineScenario("lost", "", "", { outcome: "kept" }, (world) => {
				new GameServer(world).join(7);
				openingFrame(world, 1, "gift", () => allOrNothing("gift", [[0, 0, 10]]));
				if (isConfirmed) confirmOperation(world);
				return { outcome: "kept", waitSeconds: 0, since: 0 };
			});
			expect(scenario.record("fast", 1, "").account.operation!.state).to.equal(isConfirmed ? "split" : "failed");
		}
	});

	it("an invalid fault in the playground's URL is rejected with the valid syntax", () => {
		for (const text of ["lose", "crash@3", "lose.S1@3", "burn@3", "crash.S1@", "lose@1,"]) {
			const [success, message] = pcall(() => readMishaps(text));
			expect(success).to.equal(false);
			expectText(tostring(message), "is no mishap");
		}
		expect(readMishaps("").size()).to.equal(0);
		expect(readMishaps("lose@21.5,crash.S1@22")[1].server).to.equal("S1");
	});
};
