import { measureChurn } from "../../../bench/workloads/churn";
import { CrashPlan, measureWorkload } from "../../../bench/workloads/crashes";
import { churnMisses, crashMisses, endMisses, tradeMisses } from "../../../bench/workloads/goals";
import { measureEnds, measureTrades, TradePlan } from "../../../bench/workloads/trades";
import { Server } from "../../../kit/cloud/server";
import { openBaton, OpenHost } from "../../../scenarios/cases/host";
import { workloads } from "../../../scenarios/cases/workloads";
import { expectText } from "../assertions";

function missesOf(open: OpenHost, plan: CrashPlan): string {
	return crashMisses(plan, measureWorkload(open, plan)).join("; ");
}

// A small sample of `npm run bench -- --workloads --churn 2000`, and of `--trades`.
export = () => {
	for (const [workload] of pairs(workloads)) {
		it(`rule T1.5: the workload ${workload} meets the benchmark's limits after a crash, with 1 player and with 12 [full]`, () => {
			expect(missesOf(openBaton, { workload, players: 1, seed: 1, sessions: [40] })).to.equal("");
			expect(missesOf(openBaton, { workload, players: 12, seed: 1, sessions: [20, 15] })).to.equal("");
		});
	}

	it("no workload of the benchmark causes a warning about a mistake in game code", () => {
		for (const [workload] of pairs(workloads)) {
			const plan: CrashPlan = { workload, players: 2, seed: 1, sessions: [15] };
			const servers = new Array<Server>();
			measureWorkload((world) => {
				const host = openBaton(world);
				servers.push(host.server);
				return host;
			}, plan);
			// Each warning of a mistake names a line.
			for (const { warnings } of servers)
				expect(warnings.filter((text) => text.match(":%d+ ")[0] !== undefined).join()).to.equal("");
		}
	});

	it("without handoff, the crash benchmark detects lost progress, half-saved transfers and kicks", () => {
		const open: OpenHost = (world) => openBaton(world, { handoff: false });
		const misses = missesOf(open, { workload: "obby", players: 4, seed: 1, sessions: [70, 70] });
		expectText(misses, "seconds lost: ", "torn gifts: ", "kicks: ");
	});

	it("a busy server with 12 trades a minute meets the benchmark's limits for crashes and saves [full]", () => {
		const plan: TradePlan = { game: "coins", tradesPerMinute: 12, seed: 1, savingSeconds: 120, shortSessions: 1 };
		const figures = measureTrades(plan);
		expect(figures.trades > 0).to.equal(true);
		expect(tradeMisses(plan, figures).join("; ")).to.equal("");
	});

	it("a server with 30 trades a minute that closes or crashes in an outage half-saves no transfer [full]", () => {
		const figures = measureEnds({ game: "coins", tradesPerMinute: 30, seed: 1, ends: 2 });
		expect(`${figures.stuck} ${endMisses(figures).join("; ")}`).to.equal("2 ");
	});

	it("servers that shut down leave no log behind, and one that crashes does [full]", () => {
		const figures = measureChurn(40, 1);
		expect(churnMisses(figures).join("; ")).to.equal("");
		expect(figures.quarters[0].memoryBytes + figures.quarters[0].spills).to.equal(0);
		expect(figures.quarters[1].spills).to.equal(1);
	});
};
