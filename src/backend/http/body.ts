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

/** The fields of a JSON text; none where it is no object. */
function decodeFields(http: HttpsService, body: string): Record<string, unknown> {
	const [isOk, decoded] = pcall(() => http.JSONDecode(body));
	return isOk && typeIs(decoded, "table") ? (decoded as Record<string, unknown>) : {};
}

/** `list`, or undefined where that is no list of such elements. */
function asList<T extends defined>(list: unknown, isElement: (each: unknown) => boolean): ReadonlyArray<T> | undefined {
	if (!typeIs(list, "table")) return undefined;
	return (list as Array<T>).every((each) => isElement(each)) ? (list as Array<T>) : undefined;
}

/** Keys, and where the next page begins if there is one. */
export interface ListedKeys {
	readonly keys: ReadonlyArray<string>;
	readonly cursor?: string;
}

/** The keys in a JSON text, or undefined where it is no list of them. */
export function decodeKeys(http: HttpsService, body: string): ListedKeys | undefined {
	const fields = decodeFields(http, body);
	const keys = asList<string>(fields.keys, (key) => typeIs(key, "string"));
	return keys && { keys, cursor: typeIs(fields.next, "string") ? fields.next : undefined };
}

/** The versions in a JSON text, or undefined where it is no list of them. */
export function decodeVersions(http: HttpsService, body: string): ReadonlyArray<RecordVersion> | undefined {
	return asList(decodeFields(http, body).versions, (each) => {
		if (!typeIs(each, "table")) return false;
		const { version, createdTime, deleted } = each as Partial<RecordVersion>;
		return typeIs(version, "string") && typeIs(createdTime, "number") && typeIs(deleted, "boolean");
	});
}

/** The record in a JSON text, or undefined where it is none. */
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
