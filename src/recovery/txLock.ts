import { perPlatform } from "../util/perPlatform";

/**
 * The lock tokens of this server's running transactions, from before the first try to take each lock until its release.
 * A transaction lock that names this server with any other token is an orphan.
 */
export const txTokens = perPlatform(() => new Set<string>());
