/** One line of the report. `tools/cloud/liveReport.ts` judges it. */
export type Finding = { readonly what: string } & (
	| { readonly kind: "promise"; readonly value: string; readonly expected: string }
	| { readonly kind: "fact"; readonly value?: string }
	| { readonly kind: "figure"; readonly value?: number; readonly unit: string; readonly most?: number }
);

/** What a task has found. Without a value, the services have not done what it takes to tell. */
export class Findings {
	public readonly rows = new Array<Finding>();

	/** Something that Baton promises, on any cloud. */
	public promise(what: string, value: string, expected: string): void {
		this.rows.push({ kind: "promise", what, value, expected });
	}

	/** Something that Roblox does, and that the emulator has to do like it. */
	public fact(what: string, value: string | undefined): void {
		this.rows.push({ kind: "fact", what, value });
	}

	/** A number, which fails the check only above `most`. */
	public figure(what: string, value: number | undefined, unit = "s", most?: number): void {
		this.rows.push({ kind: "figure", what, value, unit, most });
	}
}

/** How many seconds a call takes. Yields if it does. */
export function timed(call: () => void): number {
	const began = os.clock();
	call();
	return os.clock() - began;
}

/** The median of so many samples; of an even number, the higher one. */
export function medianOf(count: number, sample: (index: number) => number): number {
	const samples = new Array<number>();
	for (let index = 1; index <= count; index++) samples.push(sample(index));
	samples.sort();
	return samples[math.floor(count / 2)];
}
