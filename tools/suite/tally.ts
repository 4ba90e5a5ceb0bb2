import { textOf } from "../lib/failure.ts";
import { lackOf, type Release, RELEASES } from "../lib/releases.ts";
import { type Failure, step } from "../lib/report.ts";

/** A comparison with an earlier release that could not run. */
interface Lack {
	readonly release: Release;
	readonly title: string;
}

interface TallyOptions {
	/** Whether a comparison that lacks its release is a failure. */
	readonly needsReleases?: boolean;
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
	private readonly lacks: Array<Lack> = [];
	private readonly needsReleases: boolean;
	private readonly onFailures: TallyOptions["onFailures"];

	public constructor({ needsReleases = process.env.CI === "true", onFailures }: TallyOptions) {
		this.needsReleases = needsReleases;
		this.onFailures = onFailures;
	}

	public fail(...failures: ReadonlyArray<Failure>): void {
		this.failed.push(...failures);
		this.onFailures?.(failures);
	}

	/** Notes a comparison that did not run, because its release is not there. */
	public lack(release: Release, title: string): void {
		this.lacks.push({ release, title });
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
		if (!this.needsReleases) return this.failed;
		const lacks = this.lacksByRelease().map(({ release, titles }) => ({
			path: "",
			name: `comparisons with ${release}`,
			message: [`${lackOf(release)}. With CI=true these may not be skipped:`, ...titles].join("\n  "),
			trace: "",
		}));
		return [...this.failed, ...lacks];
	}

	/** The lines that end a run: the skipped comparisons, then the counts. */
	public summary(): ReadonlyArray<string> {
		const lacks = this.needsReleases ? [] : this.lacksByRelease();
		const lines = lacks.flatMap(({ release, titles }) => [
			`- comparisons with ${release}: skipped, ${lackOf(release)}`,
			...titles.map((title) => `    ${title}`),
		]);
		const skipped = this.skipped + (this.needsReleases ? 0 : this.lacks.length);
		const counts = `${this.passed} passed, ${this.failures().length} failed`;
		return [...lines, skipped === 0 ? counts : `${counts}, ${skipped} skipped`];
	}

	/** The specs of one file have one title, which is told once. */
	private lacksByRelease(): ReadonlyArray<{ release: Release; titles: ReadonlyArray<string> }> {
		return RELEASES.flatMap((release) => {
			const all = this.lacks.filter((lack) => lack.release === release).map(({ title }) => title);
			const titles = [...new Set(all)].sort().map((title) => {
				const count = all.filter((each) => each === title).length;
				return count === 1 ? title : `${title} (${count} specs)`;
			});
			return titles.length === 0 ? [] : [{ release, titles }];
		});
	}
}
