import { HttpsService } from "../../platform/platform";
import { ReadRecord, RecordVersion } from "../backend";

/** The JSON text of a record: its value with user ids and metadata. Throws where the value is not storable. */
export function encodeBody(
	http: HttpsService,
	value: unknown,
	userIds: ReadonlyArray<number>,
	metadata: object,
): string {
	return http.JSONEncode({ value, userIds, metadata });
}

function isUserIds(value: unknown): value is Array<number> {
	if (!typeIs(value, "table")) return false;
	for (const [place, id] of pairs(value as Map<unknown, unknown>)) {
		if (!typeIs(place, "number") || !typeIs(id, "number")) return false;
	}
	return true;
}

/** Decodes a JSON object. Returns an empty table if `body` is not one. */
function decodeFields(http: HttpsService, body: string): Record<string, unknown> {
	const [isOk, decoded] = pcall(() => http.JSONDecode(body));
	return isOk && typeIs(decoded, "table") ? (decoded as Record<string, unknown>) : {};
}

function asList<T extends defined>(list: unknown, isElement: (each: unknown) => boolean): ReadonlyArray<T> | undefined {
	if (!typeIs(list, "table")) return undefined;
	return (list as Array<T>).every((each) => isElement(each)) ? (list as Array<T>) : undefined;
}

/** One page of keys. `cursor` is set if there are more pages. */
export interface ListedKeys {
	readonly keys: ReadonlyArray<string>;
	readonly cursor?: string;
}

/** Decodes a page of keys. Returns undefined if `body` is malformed. */
export function decodeKeys(http: HttpsService, body: string): ListedKeys | undefined {
	const fields = decodeFields(http, body);
	const keys = asList<string>(fields.keys, (key) => typeIs(key, "string"));
	return keys && { keys, cursor: typeIs(fields.next, "string") ? fields.next : undefined };
}

/** Decodes a list of versions. Returns undefined if `body` is malformed. */
export function decodeVersions(http: HttpsService, body: string): ReadonlyArray<RecordVersion> | undefined {
	return asList(decodeFields(http, body).versions, (each) => {
		if (!typeIs(each, "table")) return false;
		const { version, createdTime, deleted } = each as Partial<RecordVersion>;
		return typeIs(version, "string") && typeIs(createdTime, "number") && typeIs(deleted, "boolean");
	});
}

/** Decodes a record. Returns undefined if `body` is malformed. */
export function decodeBody(http: HttpsService, body: string, updatedTime?: number): ReadRecord | undefined {
	const [isOk, decoded] = pcall(() => http.JSONDecode(body));
	if (!isOk || !typeIs(decoded, "table")) return undefined;
	const {
		value,
		userIds = [],
		metadata = {},
	} = decoded as { value?: unknown; userIds?: unknown; metadata?: unknown };
	if (value === undefined || !isUserIds(userIds) || !typeIs(metadata, "table")) return undefined;
	return { value, info: { updatedTime, userIds, metadata } };
}
