import { SERVICE_NAMES } from "../cloud/latency";
import { hostOfSpecs } from "./host";

const warned = new Set<string>();

/** Returns a warning that lists the `options` that are not keys of `known`, or undefined if there are none. */
export function unknownOptionsText(what: string, options: object | undefined, known: object): string | undefined {
	if (!typeIs(options, "table")) return undefined;
	const namesOf = (fields: object): Array<string> =>
		[...(fields as ReadonlyMap<defined, unknown>)].map(([name]) => tostring(name)).sort();
	const names = namesOf(known);
	const unknown = namesOf(options).filter((name) => !names.includes(name));
	if (unknown.isEmpty()) return undefined;
	return `${what} ignores "${unknown.join('", "')}". Check the spelling. Its options are ${names.join(", ")}.`;
}

/** Returns the nearest line on the stack outside the kit. A fixed level would be wrong where Luau inlines calls. */
function specLine(): string {
	const [kit] = debug.info(1, "s")[0].gsub("api%.unknownOptions$", "");
	let level = 1;
	while (debug.info(level, "s")[0]?.sub(1, kit.size()) === kit) level += 1;
	const [source, line] = debug.info(level, "sl");
	return `${source}:${line}`;
}

/**
 * Prints a text once, with the line of the spec that called the kit. It is neither an error nor a server's warning, on
 * which `--strict` would fail: specs with these mistakes have always passed.
 */
function warnOnce(text: string): void {
	if (warned.has(text)) return;
	warned.add(text);
	hostOfSpecs().print(`⚠ ${specLine()}: ${text}`);
}

/** Warns of unknown options. */
export function warnOfUnknownOptions(what: string, options: object | undefined, known: object): void {
	const text = unknownOptionsText(what, options, known);
	if (text !== undefined) warnOnce(text);
}

/** Warns of an unknown service. */
export function warnOfUnknownService(
	what: string,
	service: unknown,
	known: ReadonlyArray<string> = SERVICE_NAMES,
): void {
	if (known.includes(service as string)) return;
	warnOnce(
		`${what} has no effect, because "${service}" is not a service that it accepts. Use one of "${known.join('", "')}".`,
	);
}

/** `Cloud:new(options)` passes the class as the options. */
export function warnOfColon(): void {
	warnOnce("The cloud has the default options. Call new with a dot, not a colon: Cloud.new(…)");
}

function notANumberText(what: string, name: string, value: unknown, example: string): string {
	const got = typeIs(value, "string") ? `the string "${value}"` : typeOf(value);
	return `${what} needs a number for ${name}, but got ${got}. Pass one, as in ${example}.`;
}

/** Warns of a non-number that earlier releases accepted. */
export function warnUnlessNumber(what: string, name: string, value: unknown, example: string): void {
	if (!typeIs(value, "number")) warnOnce(notANumberText(what, name, value, example));
}

/** Throws unless `value` works in arithmetic, as a string such as "5" does. Call it directly from a public method. */
export function checkNumber(what: string, name: string, value: unknown, example: string): void {
	// Above this function are a public method and its wrapper.
	if (value === undefined || tonumber(value) === undefined) error(notANumberText(what, name, value, example), 4);
}

/** Throws unless an option is a boolean or absent. */
export function checkBoolean(name: string, value: unknown): void {
	if (value !== undefined && !typeIs(value, "boolean"))
		error(`The option ${name} is a ${typeOf(value)}. Set it to true or false.`, 0);
}
