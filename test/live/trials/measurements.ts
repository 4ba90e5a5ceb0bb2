import { Platform, Store } from "../../../src/platform/platform";
import { runAll } from "../../../src/util/threads/parallel";
import { CheckStore, STORE_NAME } from "../checkStore";
import { fillKey, FULL_KEY, FullKey, REJECTED } from "../fullKey";
import { noise } from "../noise";
import { Section } from "../report";
import { Outcome, planTrials, Trial } from "./trial";

/** How long the entries of MemoryStore live. */
const LIFE_SECONDS = 30;
/** Those who write one key at the same time, and how often each does. */
const WRITERS = 6;
const TURNS = 3;

/** Measures what Baton's time limits and its rates on one key depend on. */
export class Measurements {
	public readonly section: Section = new Section(["Measurement", "Needed"], { good: "enough", bad: "NOT enough" });
	private readonly store: Store;
	private readonly prefix: string;
	private readonly runTrials: (isStopped: () => boolean) => void;
	private readonly runLast: (isStopped: () => boolean) => void;
	/** It is removed minutes after the others, since Roblox may throttle its removal too. */
	private readonly fullKey: string;
	/** True from the first write of the full key until its last one has returned. */
	private isFilling: FullKey["isWriting"] = () => false;

	public constructor(
		private readonly platform: Platform,
		private readonly stored: CheckStore,
	) {
		this.store = stored.store as unknown as Store;
		this.prefix = `${stored.run}measure`;
		this.fullKey = `${stored.run}full`;
		this.runTrials = planTrials(platform, this.section, [...this.times(), ...this.contention(), this.throughput()]);
		const pages: Trial = { what: "A list of keys that are removed", expected: "ends", run: () => this.pages() };
		this.runLast = planTrials(platform, this.section, [pages]);
	}

	/** Yields until all but the last is measured, and all keys but the full one are removed. */
	public measure(isStopped: () => boolean): void {
		this.runTrials(isStopped);
		this.stored.clean(this.prefix);
	}

	/** Removes the full key, and measures what needs all keys of the check to be removed. Yields. */
	public finish(isStopped: () => boolean): void {
		while (this.isFilling() && !isStopped()) this.platform.task.wait(1);
		// A write that is still queued can bring its key back.
		if (this.isFilling()) this.stored.left += 1;
		this.stored.clean(this.fullKey);
		this.runLast(isStopped);
	}

	private times(): Array<Trial> {
		const { store, stored, prefix } = this;
		const map = () => this.platform.memoryStores.GetHashMap(STORE_NAME);
		const [tail, large] = [noise(10_000), noise(150_000)];
		return [
			this.timed("MemoryStore: a write of a heartbeat's size", 20, 1, (turn) =>
				map().SetAsync(prefix, turn, LIFE_SECONDS),
			),
			this.timed("MemoryStore: a read", 20, 1, () => map().GetAsync(prefix)),
			this.timed("MemoryStore: an update of 10 KB", 10, 1, (turn) =>
				map().UpdateAsync(prefix, () => (turn < 10 ? tail + turn : turn), LIFE_SECONDS),
			),
			this.timed("Data store: an update of 150 KB", 5, 3, (turn) =>
				store.UpdateAsync(stored.note(`${prefix}Large`), () => $tuple(large + turn)),
			),
		];
	}

	/** Makes a call so many times in a row. Nine in ten have to be answered within `limit` seconds. */
	private timed(what: string, times: number, limit: number, call: (turn: number) => unknown): Trial {
		const { clock } = this.platform;
		const run = (): Outcome => {
			const seconds = new Array<number>();
			for (const turn of $range(1, times)) {
				const began = clock();
				call(turn);
				seconds.push(clock() - began);
			}
			seconds.sort();
			const [median, high, worst] = [0.5, 0.9, 1].map((share) => seconds[math.ceil(times * share) - 1]);
			const measured = string.format("median %.3f s, worst of %d %.3f s", median, times, worst);
			return { measured, isGood: high < limit };
		};
		return { what, expected: `90 % within ${limit} s`, run };
	}

	private contention(): Array<Trial> {
		const { store, stored, prefix } = this;
		return [
			this.contended("Data store", (count) => {
				const key = stored.note(`${prefix}Shared`);
				return store.UpdateAsync(key, (old) => $tuple(count(old)))[0];
			}),
			this.contended("MemoryStore", (count) => {
				const map = this.platform.memoryStores.GetHashMap(STORE_NAME);
				return map.UpdateAsync(`${prefix}Shared`, count, LIFE_SECONDS);
			}),
		];
	}

	/** Several threads count one key up. A write may fail, but no two may be answered with the same count. */
	private contended(service: string, update: (count: (old: unknown) => number) => unknown): Trial {
		const { platform } = this;
		const run = (): Outcome => {
			const counts = new Set<unknown>();
			let [runs, answered] = [0, 0];
			const count = (old: unknown): number => {
				runs += 1;
				return ((old as number | undefined) ?? 0) + 1;
			};
			const write = (): void => {
				for (let turn = 1; turn <= TURNS; turn++) {
					const [fine, value] = pcall(update, count);
					if (!fine || value === undefined) continue;
					answered += 1;
					counts.add(value);
				}
			};
			const began = platform.clock();
			runAll(platform, table.create(WRITERS, write));
			const rate = answered / (platform.clock() - began);
			const lost = answered - counts.size();
			const failed = WRITERS * TURNS - answered;
			const measured = string.format("%.1f a second; %d runs, %d failed, %d lost", rate, runs, failed, lost);
			return { measured, isGood: answered > 0 && lost === 0 };
		};
		return { what: `${service}: ${WRITERS} threads update one key ${TURNS} times each`, expected: "0 lost", run };
	}

	/** This trial comes last, since its uploads would slow the calls that the others time. */
	private throughput(): Trial {
		const run = (): string | Outcome => {
			// A trial that exceeds its time limit keeps running.
			this.isFilling = () => true;
			try {
				const { answer, isWriting } = fillKey(this.platform, this.store, this.stored.note(this.fullKey));
				this.isFilling = isWriting;
				return answer ?? { measured: "is accepted", isGood: true };
			} catch (cause) {
				this.isFilling = () => false;
				throw cause;
			}
		};
		return { what: FULL_KEY, expected: REJECTED, run };
	}

	/** The cases' lists join their pages. This tells how Roblox pages over what was removed. */
	private pages(): Outcome {
		const { stored } = this;
		const pages = stored.store.ListKeysAsync(stored.run, 100, "", true);
		let count = 1;
		for (; !pages.IsFinished; count++) pages.AdvanceToNextPageAsync();
		return { measured: `pages for ${stored.written} keys: ${count}`, isGood: true };
	}
}
