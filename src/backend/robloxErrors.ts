import { RobloxErrorKind } from "../errors";

/** Error kinds by the code at the start of older messages ("Data store error codes" in Roblox's documentation). */
const BY_CODE = new Map<number, RobloxErrorKind>([
	[101, "rejected"],
	[102, "rejected"],
	[103, "rejected"],
	[104, "rejected"],
	[105, "rejected"],
	[106, "rejected"],
	[107, "rejected"],
	[401, "closing"],
	[402, "closing"],
	[403, "noAccess"],
	[509, "rejected"],
	[511, "rejected"],
	[512, "rejected"],
	[513, "rejected"],
	[517, "rejected"],
]);

/** Error kinds by the name in newer messages, as in `DataStoreService: KeyThrottled: …`. */
const BY_NAME = new Map<string, RobloxErrorKind>([
	["KeyNameEmpty", "rejected"],
	["KeyNameLimit", "rejected"],
	["ValueNotAllowed", "rejected"],
	["CantStoreValue", "rejected"],
	["ValueTooLarge", "rejected"],
	["MaxValueInvalid", "rejected"],
	["MinValueInvalid", "rejected"],
	["PageSizeGreater", "rejected"],
	["PageSizeLesser", "rejected"],
	["MinMaxOrderInvalid", "rejected"],
	["OperationNotAllowed", "rejected"],
	["DatastoreDeleted", "rejected"],
	["InvalidUserIds", "rejected"],
	["InvalidTimestamp", "rejected"],
	["InvalidTarget", "rejected"],
	["InvalidExclusiveStartKey", "rejected"],
	["AttributeSizeTooLarge", "rejected"],
	["UserIdLimitExceeded", "rejected"],
	["AttributeFormatError", "rejected"],
	["DataModelNoAccess", "closing"],
	["LuaWebSrvsNoAccess", "closing"],
	["StudioAccessToApisNotAllowed", "noAccess"],
	["UnpublishedPlace", "noAccess"],
]);

/** Error kinds by lowercase phrase, for messages that neither table above matches. The first match wins. */
const BY_WORDS: ReadonlyArray<[words: string, kind: RobloxErrorKind]> = [
	["studioaccesstoapisnotallowed", "noAccess"],
	["studio access to apis", "noAccess"],
	["from studio", "noAccess"],
	["must publish this place", "noAccess"],
	["shutting down", "closing"],
	["datamodelnoaccess", "closing"],
	["luawebsrvsnoaccess", "closing"],
	["cannot store", "rejected"],
	["can't store", "rejected"],
	["can't allow", "rejected"],
	["not allowed in data stores", "rejected"],
	["cannot convert mixed", "rejected"],
	["serialized value exceeds", "rejected"],
	["key name", "rejected"],
	["metadata attribute size", "rejected"],
	["userid size exceeds", "rejected"],
	["format is invalid", "rejected"],
	["callbacks cannot yield", "rejected"],
	["version identifier is not valid", "rejected"],
];

/**
 * Lowercase phrases that mean, in Studio, that API access is off or the place has no universe. On a live server they
 * indicate transient failures.
 */
const NO_ACCESS_IN_STUDIO: ReadonlyArray<string> = [
	"http 403",
	"http 404",
	"universe is not valid",
	"invalidplace",
	"invaliduniverse",
];

/** Lowercase phrases of throttling errors. Older messages have only the description, without a name. */
const THROTTLED: ReadonlyArray<string> = ["throttled", "request rate exceeds"];

function holds(text: string, words: string): boolean {
	return text.find(words, 1, true)[0] !== undefined;
}

/** Whether an error's text says that MemoryStore has no room. Pure. */
export function isMemoryFull(reason: string): boolean {
	return holds(reason, "MemoryOverLimit");
}

/** Strips the API and store names from the end of a message, so that they cannot match an error phrase. */
function withoutTail(text: string): string {
	const [tail] = text.find(" API: ", 1, true);
	return tail === undefined ? text : text.sub(1, tail - 1);
}

/** Returns true if a DataStore error reports too many requests: to a key, a store, or from a server or game. Pure. */
export function isThrottled(message: string): boolean {
	const text = withoutTail(message).lower();
	return THROTTLED.some((words) => holds(text, words));
}

/** Returns true if a DataStore error reports that a budget of OrderedDataStore requests is used up. Pure. */
export function isOrderedThrottled(message: string): boolean {
	return withoutTail(message).match("Ordered%a+Throttled")[0] !== undefined;
}

/** Returns why a whole DataStore is unusable, if that is what the error for a request of `key` says. Pure. */
export function denialOf(message: string, key: string): "deleted" | "denied" | undefined {
	// Players can choose keys, such as a guild's name.
	const text = withoutTail(message.split(`"${key}"`).join(""));
	// `pcall` may get only `502: … Reason: <description>`, without the name.
	if (holds(text, "DatastoreDeleted") || holds(text, "Reason: The data store is deleted")) return "deleted";
	return holds(text, "OperationNotAllowed") || holds(`: ${text}`, ": 509: ") ? "denied" : undefined;
}

/**
 * Classifies a DataStore error message by its name, code or wording. Unknown errors are `retryable`. In Studio, more
 * messages mean `noAccess`. Does not yield.
 */
export function robloxErrorKind(message: string, isStudio: boolean): RobloxErrorKind {
	const text = withoutTail(message);
	const [name] = text.match("DataStoreService: (%w+)");
	const byName = name !== undefined ? BY_NAME.get(tostring(name)) : undefined;
	if (byName !== undefined) return byName;
	const [digits] = text.match("^(%d%d%d):");
	const byCode = digits !== undefined ? BY_CODE.get(tonumber(digits) ?? 0) : undefined;
	if (byCode !== undefined) return byCode;
	const lower = text.lower();
	if (isStudio && NO_ACCESS_IN_STUDIO.some((words) => holds(lower, words))) return "noAccess";
	for (const [words, kind] of BY_WORDS) if (holds(lower, words)) return kind;
	return "retryable";
}
