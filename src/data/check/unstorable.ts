import { isUtf8 } from "../../util/utf8";
import { FIRST_INDEX } from "../firstIndex";
import { MAX_DEPTH } from "./sizeInfo";

const CONVERTIBLE = new Set<string>([
	"Vector2",
	"Vector3",
	"CFrame",
	"Color3",
	"BrickColor",
	"UDim",
	"UDim2",
	"DateTime",
	"EnumItem",
]);

/** Explains why a non-table value cannot be stored. */
export function unstorable(value: unknown): string {
	if (typeIs(value, "number")) {
		return value !== value
			? "is NaN; store a number, or leave the field out"
			: "is infinite; store a finite number";
	}
	const kind = typeOf(value);
	if (kind === "string")
		return "is a string that is not valid UTF-8; cut text with utf8.offset, or store binary data in a buffer";
	if (kind === "nil") return "is nil; give a value, or leave the field out";
	if (kind === "function") return "is a function; store plain data instead, such as a name";
	if (kind === "thread") return "is a thread, which cannot be stored; leave it out";
	if (kind === "Instance") return "is an Instance; store plain data instead, such as its name or UserId";
	if (CONVERTIBLE.has(kind)) return `is a ${kind}; convert it with toStored from Baton`;
	return `is a ${kind}; store its parts as numbers or strings`;
}

/** Formats a key as a path segment, such as `.name` or `[3]`. */
export function pathSegment(key: defined): string {
	if (typeIs(key, "number")) return `[${key - 1 + FIRST_INDEX}]`;
	if (!typeIs(key, "string")) return `[${tostring(key)}]`;
	if (key.match("^[%a_][%w_]*$")[0] !== undefined) return `.${key}`;
	return isUtf8(key) ? `["${key}"]` : '["?"]';
}

export function tooDeep(): string {
	return `is nested deeper than ${MAX_DEPTH} tables; use fewer levels`;
}

export function wrongKey(key: unknown): string {
	return `has the key ${tostring(key)} (${typeOf(key)}); keys must be strings, or 1, 2, 3 and so on in an array`;
}
