import { oneOf, Rule } from "../util/options";
import { perPlatform } from "../util/perPlatform";

/** Checks the driver option `logStore` and the drop-ins' constant `LOG_STORE`. */
export const isLogStore: Rule = oneOf("memoryStore", "dataStore");

/**
 * Returns the names of those on a server who want its write-ahead log in a DataStore: drivers, and each drop-in. All
 * share one log, so one request is enough (rule T5.14).
 */
export const dataStoreLogUsersOf = perPlatform(() => new Set<string>());
