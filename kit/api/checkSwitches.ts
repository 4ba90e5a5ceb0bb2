import { defaultSwitches, Switches } from "../cloud/switches";
import { checkChoice, checkOptions } from "./checks";

type Words<Name extends keyof Switches> = Extract<Switches[Name], string>;

/** The strings that each switch accepts. */
const WORDS: { [Name in keyof Switches as [Words<Name>] extends [never] ? never : Name]: Array<Words<Name>> } = {
	handlerOrder: ["newestFirst", "oldestFirst"],
	listGaps: ["kept", "cut"],
	errorTexts: ["old", "new"],
	updateCache: ["off", "inOrder", "lateReplaces"],
	updateBase: ["newest", "older", "unchecked"],
	strictConflicts: ["measured"],
	keyThroughput: ["error", "wait"],
	startupBurst: ["server", "measured"],
	budgetPilesUp: ["threeMinutes"],
	oddTables: ["convert", "refuse"],
	budgetRules: ["current", "former"],
	shutdownError: ["dataModel", "webService"],
	messageSentClock: ["cloud", "publisher"],
	httpOverLimit: ["error", "stall"],
};

/** The other type of the switches whose default is a string. */
const OTHER_TYPES: Partial<Record<keyof Switches, string>> = {
	strictConflicts: "boolean",
	startupBurst: "number",
	budgetPilesUp: "boolean",
};

/** Throws if a switch or its value is unknown. */
export function checkSwitches(switches: Partial<Switches>): void {
	checkOptions("switches", switches, defaultSwitches);
	for (const [name, value] of pairs(switches)) {
		const words = (WORDS as Partial<Record<keyof Switches, Array<string>>>)[name];
		const expected = OTHER_TYPES[name] ?? typeOf(defaultSwitches[name]);
		if (words !== undefined && typeIs(value, "string")) checkChoice(`The switch ${name}`, "value", value, words);
		else if (typeOf(value) !== expected) error(`The switch ${name} takes a ${expected}, not ${value}.`, 0);
	}
}
