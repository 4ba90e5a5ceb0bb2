import { readFileSync } from "node:fs";
import { castOf, type Parameter, readDeclarations } from "../../../../tools/engine/declarations.ts";
import { filesBelow, fromRoot } from "../../../../tools/lib/root.ts";

/** The members that the kit emulates and that need a case, with their parameters in `@rbxts/types`. */
export interface EmulatedMembers {
	/** The methods that take a `User` or an enum. */
	readonly methods: Record<string, ReadonlyArray<Parameter>>;
	/** The events and callbacks that have arguments, and the methods that take such a callback. */
	readonly events: Record<string, ReadonlyArray<Parameter>>;
}

/** The classes of `kit/cloud`, whose TypeScript classes have other names. */
const CLOUD_CLASSES =
	/^(Global|Ordered)?DataStore(Service)?$|^MemoryStore(Service|SortedMap|HashMap)$|^(Messaging|Http)Service$/;

/** Returns the words in the code of a folder, without its comments. */
function wordsIn(folder: string, ending: string, comments: RegExp): Set<string> {
	// The report of what a search has not reached names events that the kit never fires.
	const files = filesBelow(folder, ending).filter((path) => !path.endsWith("coverage.luau"));
	return new Set(
		files.flatMap((path) => readFileSync(fromRoot(path), "utf8").replace(comments, "").match(/\w+/g) ?? []),
	);
}

/** A member counts as emulated if the kit's code names both it and its class. */
export function emulatedMembers(): EmulatedMembers {
	const host = wordsIn("kit/host/luau", ".luau", /--.*/g);
	const cloud = wordsIn("kit/cloud", ".ts", /\/\/.*|\/\*[^]*?\*\//g);
	const { interfaces, signatures } = readDeclarations();
	const found: EmulatedMembers = { methods: {}, events: {} };
	for (const [name, parameters] of signatures) {
		const [owner, member] = name.split(".") as [string, string];
		const isClass = owner === "Instance" || interfaces.get(owner)!.parent !== undefined;
		if (!isClass || !(CLOUD_CLASSES.test(owner) ? cloud.has(member) : host.has(owner) && host.has(member)))
			continue;
		const isMethod = member in interfaces.get(owner)!.methods;
		const given = isMethod ? parameters.find((each) => each.parameters !== undefined)?.parameters : parameters;
		if (given !== undefined && given.length > 0) found.events[name] = given;
		if (isMethod && parameters.some((each) => castOf(each) !== undefined)) found.methods[name] = parameters;
	}
	return found;
}
