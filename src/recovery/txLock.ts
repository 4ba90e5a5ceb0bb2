import { perPlatform } from "../util/perPlatform";

/**
 * The lock tokens of this server's running transactions, from before the first try to take each lock until its release.
 * A transaction lock that names this server but has another token was left behind, and this server may take it.
 */
export const txTokens = perPlatform(() => new Set<string>());
