/** Loads a module of the test place by its path from the repository's top folder, without an ending. */
export type Load = (path: string) => unknown;

/** Puts a fault into the package, or into what it sends and receives. Runs before any module of the place is loaded. */
export type Break = (load: Load) => void;

/**
 * A deliberate breach of a numbered rule of the protocol, which a spec must notice: first those run that name the rule.
 * It holds no code of the package: it changes what passes between the package and Roblox, or a game and the package.
 *
 * Node reads this list as well as Luau: so modules here import types alone from elsewhere, and use Roblox only in
 * functions.
 */
export interface RuleMutant {
	/** What the faulty package does, in few words; unique. */
	readonly name: string;
	/** Numbers of the rules that this breaks. */
	readonly rules: ReadonlyArray<string>;
	/** Why the random search cannot catch it, and only a scripted spec can. */
	readonly scriptedOnly?: string;
	/** True if the search with `--lifetimes` must catch it. */
	readonly isForLifetimes?: boolean;
	readonly breaks: Break;
}

/** The `scriptedOnly` of a mutant that the search catches only with `--lifetimes`. */
export const NEEDS_A_LIFE = "it needs an operator or another deployment, as in --lifetimes";
