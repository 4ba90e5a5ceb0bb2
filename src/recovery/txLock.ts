import { perPlatform } from "../util/perPlatform";

/**
 * Tokens of the transaction locks that this server's running transactions own, or may own once a late write lands: from
 * before the first try to take one until it is given back. A lock of this server under any other token is nobody's.
 */
export const txTokens = perPlatform(() => new Set<string>());
