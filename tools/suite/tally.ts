import { textOf } from "../lib/failure.ts";
import { RELEASE_MISSING } from "../lib/releases.ts";
import { type Failure, step } from "../lib/report.ts";

const COMPARISONS = "comparisons with the last release";

interface TallyOptions {
	/** Whether a comparison that lacks the last release is a failure. */
	readonly needsRelease?: boolean;
	/** Called as soon as something fails. */
	readonly onFailures?: (failures: ReadonlyArray<Failure>) => void;
}

/** Counts what a test command has run, and what it could not. */
export class Tally {
	public passed = 0;
	/** Tests that this computer cannot run, and specs that are switched off. */
	public skipped = 0;
	/** The real seconds that each test file took, by its path. */
	private readonly times = new Map<string, number>();
	private readonly failed: Array<Failure> = [];
	/** The titles of the comparisons with the last release that could not run. */
	private readonly lacks: Array<string> = [];
	private readonly needsRelease: boolean;
	private readonly onFailures: TallyOptions["onFailures"];

	public constructor({ needsRelease = process.env.CI === "true", onFailures }: TallyOptions) {
		this.needsRelease = needsRelease;
		this.onFailures = onFailures;
	}

	public fail(...failures: ReadonlyArray<Failure>): void {
		this.failed.push(...failures);
		this.onFailures?.(failures);
	}

	/** Notes a comparison that did not run, because the last release is not there. */
	public lack(title: string): void {
		this.lacks.push(title);
	}

	public addTime(file: string, seconds: number): void {
		this.times.set(file, (this.times.get(file) ?? 0) + seconds);
	}

	/** Returns a line for each of the `count` files that took longest. */
	public slowest(count: number): ReadonlyArray<string> {
		return [...this.times]
			.sort(([, a], [, b]) => b - a)
			.slice(0, count)
			.map(([file, seconds]) => `${seconds.toFixed(1).padStart(7)} s  ${file}`);
	}

	/** A step that counts as one test. Answers whether it went well. */
	public async check(title: string, work: (progress: (text: string) => void) => Promise<unknown>): Promise<boolean> {
		const isPassed = await this.guard(title, () => step(title, work).then(() => true));
		if (isPassed === true) this.passed += 1;
		return isPassed === true;
	}

	/** A step without a count of its own: only its failure counts. Answers what it came to, undefined where it failed. */
	public async guard<R>(title: string, work: () => Promise<R>): Promise<R | undefined> {
		try {
			return await work();
		} catch (error) {
			this.fail({ path: "", name: title, message: textOf(error), trace: "" });
			return undefined;
		}
	}

	public failures(): ReadonlyArray<Failure> {
		if (!this.needsRelease || this.lacks.length === 0) return this.failed;
		const message = [`${RELEASE_MISSING}. With CI=true these may not be skipped:`, ...this.lackedTitles()];
		return [...this.failed, { path: "", name: COMPARISONS, message: message.join("\n  "), trace: "" }];
	}

	/** The lines that end a run: the skipped comparisons, then the counts. */
	public summary(): ReadonlyArray<string> {
		const lacks = this.needsRelease ? 0 : this.lacks.length;
		const titles = this.lackedTitles().map((title) => `    ${title}`);
		const lines = lacks === 0 ? [] : [`- ${COMPARISONS}: skipped, ${RELEASE_MISSING}`, ...titles];
		const skipped = this.skipped + lacks;
		const counts = `${this.passed} passed, ${this.failures().length} failed`;
		return [...lines, skipped === 0 ? counts : `${counts}, ${skipped} skipped`];
	}

	/** The specs of one file have one title, which is told once. */
	private lackedTitles(): ReadonlyArray<string> {
		return [...new Set(this.lacks)].sort().map((title) => {
			const count = this.lacks.filter((each) => each === title).length;
			return count === 1 ? title : `${title} (${count} specs)`;
		});
	}
}
