import type { Figures, PlayedGame } from "./playedGame.js";

/** The games that have broken one rule. */
export interface RuleCount {
	readonly rule: string;
	readonly games: number;
	/** Those in which something happened that Baton's guarantees name as an exception. */
	readonly withException: number;
	/** The lowest seed; of the games without an exception, if there are any. */
	readonly seed: number;
}

/** One kind of Baton's warnings, in the words of the lowest seed that had it. */
export interface WarningCount {
	readonly text: string;
	readonly games: number;
	readonly seed: number;
}

/** What the games of a search add up to, in whatever order they end. */
export class ChaosTally {
	public games = 0;
	public brokenGames = 0;
	/** Things that players did or that went wrong. */
	public happened = 0;
	public readonly figures = new Array<Figures>();
	private readonly byKind = new Map<string, WarningCount>();
	private readonly uses = new Set<PlayedGame["dataUse"]>();
	private readonly byRule = new Map<string, Array<{ readonly seed: number; readonly hasException: boolean }>>();

	public add({ seed, happened, dataUse, brokenRules, hasException, figures, warnings }: PlayedGame): void {
		this.games += 1;
		this.happened += happened;
		this.uses.add(dataUse);
		if (figures !== undefined) this.figures.push(figures);
		for (const { kind, text } of warnings) {
			const known = this.byKind.get(kind);
			const first = known !== undefined && known.seed < seed ? known : { text, seed };
			this.byKind.set(kind, { ...first, games: (known?.games ?? 0) + 1 });
		}
		if (brokenRules.length > 0) this.brokenGames += 1;
		for (const rule of new Set(brokenRules)) {
			const games = this.byRule.get(rule) ?? [];
			games.push({ seed, hasException });
			this.byRule.set(rule, games);
		}
	}

	/** Whether the rules have had nothing to judge. A game that stores only shared data passes, unless a script is stuck. */
	public hasNoData(isStuck: boolean): boolean {
		return !this.uses.has("loads") && (isStuck || !this.uses.has("stores"));
	}

	/** The most frequent first. */
	public warnings(): Array<WarningCount> {
		return [...this.byKind.values()].sort((a, b) => b.games - a.games || (a.text < b.text ? -1 : 1));
	}

	/** The broken rules, the most often broken first. */
	public rules(): Array<RuleCount> {
		const counts = [...this.byRule].map(([rule, games]): RuleCount => {
			const plain = games.filter(({ hasException }) => !hasException);
			const seed = (plain.length > 0 ? plain : games).reduce(
				(least, each) => Math.min(least, each.seed),
				Infinity,
			);
			return { rule, games: games.length, withException: games.length - plain.length, seed };
		});
		return counts.sort((a, b) => b.games - a.games || (a.rule < b.rule ? -1 : 1));
	}
}
