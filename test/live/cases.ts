import { Platform } from "../../src/platform/platform";
import { cases } from "../../scenarios/cases";
import { Measured, Promised, Scenario } from "../../scenarios/cases/scenario";
import { CheckStore } from "./checkStore";
import { Section } from "./report";
import { VirtualCloud } from "./virtualCloud";

/**
 * How many cases are played at once. Roblox lets one server subscribe to 28 topics. Each virtual server needs one, and a
 * case has three of them at most. Nine would fit, but can use up the request budget.
 */
const AT_ONCE = 8;
/** These take longest, the first one nearly five minutes. They begin first, so that none is left alone at the end. */
const LONGEST = [
	"other-server-stalling",
	"crash-by-age",
	"crash-in-outage",
	"stalling-hands-over",
	"transaction-unknown-marker",
	"close-during-trade",
	"close-in-outage",
	"stuck-autosave",
	"crash-inventory",
	"crash-second-player",
	"crash-fresh-server",
	"crash-play-kept",
	"crash-one-instant",
	"gift-offline",
	"late-request",
	"trade-crash-takeover",
	"gift-in-crash",
	"gift-by-mail",
];
/** These would take too long, and ask nothing of the services that `crash-inventory` does not. */
const LEFT_OUT = ["crash-after-many-servers", "restart-with-notice"];
/** The budget that a case needs to start. Running cases read the most, and their updates count as reads too. */
const BUDGET = { writes: 30, reads: 85 };
/** What a case may take in all. */
const LIMIT_SECONDS = 480;
/** A wait may miss its promise by that much: the promises are for Roblox's usual service times. */
const SLACK_SECONDS = 1;

/** Plays the scenarios on the real services, several at once. */
export class CasePlayer {
	public readonly section = new Section(["Case", "Promised"], { good: "as promised", bad: "NOT as promised" });
	private readonly playing = new Set<VirtualCloud>();
	private isStopped = false;

	public constructor(
		private readonly platform: Platform,
		private readonly stored: CheckStore,
	) {}

	/** Yields until all cases are played and their keys are removed. */
	public play(): void {
		const entries = cases
			.filter(({ id }) => !LEFT_OUT.includes(id))
			.map((each, index) => ({
				each,
				prefix: this.stored.run + string.format("%02d", index),
				tell: this.section.add(each.title, promise(each.promised)),
			}));
		const rankOf = (id: string): number => (LONGEST.includes(id) ? LONGEST.indexOf(id) : LONGEST.size());
		const waiting = [...entries];
		waiting.sort((a, b) => {
			const [first, second] = [rankOf(a.each.id), rankOf(b.each.id)];
			return first < second || (first === second && a.prefix < b.prefix);
		});
		let lanes = AT_ONCE;
		for (let lane = 1; lane <= AT_ONCE; lane++) {
			this.platform.task.spawn(() => {
				while (waiting.size() > 0 && !this.isStopped) {
					const { each, prefix, tell } = waiting.shift()!;
					const [fine, played] = pcall(() => this.playOne(each, prefix));
					if (this.isStopped) break;
					if (fine) tell(played.measured, played.isGood);
					else tell(`error: ${played}`, false);
				}
				lanes -= 1;
			});
		}
		while (lanes > 0) this.platform.task.wait(0.1);
	}

	/** Ends all cases where they stand. */
	public stop(): void {
		this.isStopped = true;
		for (const cloud of this.playing) cloud.stop();
	}

	private playOne(each: Scenario, prefix: string): { readonly measured: string; readonly isGood: boolean } {
		this.stored.waitForBudget(Enum.DataStoreRequestType.StandardWrite, BUDGET.writes);
		this.stored.waitForBudget(Enum.DataStoreRequestType.StandardRead, BUDGET.reads);
		const cloud = new VirtualCloud(this.platform, this.stored, prefix, LIMIT_SECONDS);
		this.playing.add(cloud);
		const seed = math.floor(this.platform.random() * 2 ** 31);
		const [fine, played] = pcall(() => each.run("live", seed, cloud.setting));
		cloud.close();
		this.playing.delete(cloud);
		const isGood = fine && isKept(each.promised, played.measured);
		if (!isGood && !this.isStopped) {
			this.platform.warn(`${each.id} has not gone as promised. Step by step:`);
			// Print line by line, because Roblox's output truncates long texts.
			for (const line of cloud.trace().split("\n")) print(line);
		}
		if (!fine) return { measured: `error: ${played}`, isGood };
		const { outcome, waitSeconds } = played.measured;
		return { measured: string.format("%s after %.2f s", outcome, waitSeconds), isGood };
	}
}

function isKept({ outcome, minSeconds = 0, maxSeconds = math.huge }: Promised, measured: Measured): boolean {
	const { waitSeconds } = measured;
	const isInTime = waitSeconds >= minSeconds - SLACK_SECONDS && waitSeconds <= maxSeconds + SLACK_SECONDS;
	return measured.outcome === outcome && isInTime;
}

function promise({ outcome, minSeconds, maxSeconds }: Promised): string {
	if (maxSeconds === undefined) return outcome;
	return minSeconds === undefined
		? `${outcome} within ${maxSeconds} s`
		: `${outcome}, ${minSeconds} to ${maxSeconds} s`;
}
