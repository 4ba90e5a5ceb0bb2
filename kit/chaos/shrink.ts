import { Injection } from "./injections";

/** The part of a game's result that `shrink` needs. */
export interface Played {
	readonly seed: number;
	/** Undefined where every rule was kept. */
	readonly failure?: string;
	/** The rules that were broken, in order. */
	readonly violations: ReadonlyArray<{ readonly text: string }>;
	readonly injections: ReadonlyArray<Injection>;
}

/** Replays a seed without the injections whose name or source is in `spared`. */
export type Play<R extends Played> = (seed: number, options: { readonly spared: ReadonlySet<string> }) => R;

/** The shortest game of a failing seed that was found. */
export interface Shrunk<R extends Played> {
	readonly report: R;
	/** The names and sources of the skipped injections. */
	readonly spared: ReadonlySet<string>;
	/** How many games it took. */
	readonly games: number;
}

/** Returns the first violation without its ids and numbers, so that failures can be compared across games. */
function kindOf({ violations }: Played): string {
	const [first] = violations;
	// Match hex strings of any length, since tokens are printed with four digits and ids in full.
	return first === undefined ? "" : first.text.gsub("%f[%w]%x*%d%x*%f[%W]", "0")[0].gsub("%d+%.?%d*", "0")[0];
}

/**
 * Minimizes a failing game. Replays it without whole sources of injections, then without ever smaller chunks, and keeps
 * each removal that still breaks the same rule. Stops when nothing can be removed or `goesOn` returns false.
 * `skipped` has the injections that `first` was already played without.
 */
export function shrink<R extends Played>(
	first: R,
	goesOn: () => boolean,
	play: Play<R>,
	skipped: ReadonlySet<string> = new Set(),
): Shrunk<R> {
	const kind = kindOf(first);
	let report = first;
	let spared = skipped;
	let games = 0;
	const tryWithout = (names: ReadonlyArray<string>): boolean => {
		games += 1;
		const more = new Set<string>([...spared]);
		for (const name of names) more.add(name);
		const again = play(first.seed, { spared: more });
		if (again.failure === undefined || kindOf(again) !== kind) return false;
		report = again;
		spared = more;
		return true;
	};
	for (const source of sourcesOf(first.injections)) if (goesOn()) tryWithout([source]);
	let part = math.max(1, math.ceil(report.injections.size() / 2));
	while (goesOn() && !report.injections.isEmpty()) {
		let hasShrunk = false;
		for (let from = 0; from < report.injections.size() && goesOn();) {
			const names = report.injections.filter((_, index) => index >= from && index < from + part);
			if (tryWithout(names.map(({ name }) => name))) hasShrunk = true;
			else from += part;
		}
		if (part === 1 && !hasShrunk) break;
		part = math.max(1, math.floor(part / 2));
	}
	return { report, spared, games };
}

function sourcesOf(injections: ReadonlyArray<Injection>): ReadonlyArray<string> {
	const sources = new Array<string>();
	for (const { source } of injections) if (!sources.includes(source)) sources.push(source);
	return sources;
}
