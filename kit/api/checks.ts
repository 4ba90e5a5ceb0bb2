// Checks of what a spec or the module "chaos" passes to the kit. A misspelled fault would otherwise pass its spec.

/** Returns the number of letters to insert, delete or replace to turn `one` into `other`, ignoring case. */
function editDistance(one: string, other: string): number {
	const [from, to] = [one.lower(), other.lower()];
	let row = new Array<number>();
	for (const length of $range(0, to.size())) row.push(length);
	for (const done of $range(1, from.size())) {
		const above = row;
		row = [done];
		for (const at of $range(1, to.size())) {
			const replaced = above[at - 1] + (from.sub(done, done) === to.sub(at, at) ? 0 : 1);
			row.push(math.min(replaced, above[at] + 1, row[at - 1] + 1));
		}
	}
	return row[to.size()];
}

/** Returns the name in `known` that is most like `name`, and at most `limit` letters from it. */
export function nearest(name: unknown, known: ReadonlyArray<string>, limit = math.huge): string | undefined {
	let [best, least]: [string | undefined, number] = [undefined, limit + 1];
	for (const candidate of [...known].sort()) {
		const distance = editDistance(tostring(name), candidate);
		if (distance < least) [best, least] = [candidate, distance];
	}
	return best;
}

export function namesOf(fields: object): Array<string> {
	return [...(fields as ReadonlyMap<defined, unknown>)].map(([name]) => tostring(name)).sort();
}

/** Throws unless `options` is a table whose keys `known` has too. */
export function checkOptions(what: string, options: unknown, known: object): void {
	if (!typeIs(options, "table")) error(`${what} takes a table of options, but got ${typeOf(options)}.`, 0);
	const names = namesOf(known);
	const unknown = namesOf(options).find((name) => !names.includes(name));
	if (unknown !== undefined)
		error(`${what} has no option "${unknown}". Did you mean "${nearest(unknown, names)}"?`, 0);
}

/** Throws unless `value` is one of `known`. */
export function checkChoice(what: string, name: string, value: unknown, known: ReadonlyArray<string>): void {
	if (known.includes(value as string)) return;
	error(
		`${what} has no ${name} "${value}". Did you mean "${nearest(value, known)}"? It accepts ${known.join(", ")}.`,
		0,
	);
}

/** Throws unless `value` is a number. Call it directly from a public method. */
export function checkNumber(what: string, name: string, value: unknown, example: string): void {
	if (typeIs(value, "number")) return;
	const got = typeIs(value, "string") ? `the string "${value}"` : typeOf(value);
	// Above this function are a public method and its wrapper.
	error(`${what} needs a number for ${name}, but got ${got}. Pass one, as in ${example}.`, 4);
}

/** Throws unless an option is a boolean or absent. */
export function checkBoolean(name: string, value: unknown): void {
	if (value !== undefined && !typeIs(value, "boolean"))
		error(`The option ${name} is a ${typeOf(value)}. Set it to true or false.`, 0);
}
