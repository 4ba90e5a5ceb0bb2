import { slug } from "github-slugger";
import { readErrorTypes } from "./errorTypes.ts";
import { readKicks } from "./kicks.ts";
import { readWarnings } from "./warnings.ts";

/** A query, and the sections of the site that its search must list first, in their order. */
export type Search = readonly [query: string, ...sections: Array<string>];

const ERRORS = "troubleshooting/errors.html#";
const KICKS = "troubleshooting/kicks.html#";
const WARNINGS = "warnings.html#";

const SUPPORT_TASKS: ReadonlyArray<Search> = [
	["roll back a player", "support.html#roll-back-or-restore-a-player"],
	["restore a player", "support.html#roll-back-or-restore-a-player"],
	["erase a player", "support.html#erase-a-player"],
	["right to be forgotten", "support.html#erase-a-player"],
	["view player data", "support.html#view-or-read-the-data-of-an-offline-player"],
	["switch back", "from-profilestore.html#switch-back"],
];

/** Returns a search for each bare code. A code with several entries must list them all, the kick's last. */
function ofCodes(): Array<Search> {
	const entries = [
		...readErrorTypes().map(({ name }) => ({ name, page: ERRORS })),
		...readWarnings().map(({ name }) => ({ name, page: WARNINGS })),
		...[...readKicks().keys()].map((name) => ({ name, page: KICKS })),
	];
	return [...Map.groupBy(entries, ({ name }) => name)].map(([code, namesakes]) => [
		code,
		...namesakes.map(({ page }) => page + code),
	]);
}

function ofErrorLines(): Array<Search> {
	return readErrorTypes().flatMap(({ name }) =>
		[`The trade was not confirmed (${name}).`, `Could not load Player_7: ${name}`].map((query): Search => [
			query,
			ERRORS + name,
		]),
	);
}

function ofWarningLines(): Array<Search> {
	return readWarnings().flatMap(({ name, cause, fix }) => {
		// The text stands for a message. It has the words of other entries, and may name other codes.
		const line = `12:03:44.120  Baton: PlayerData/Player_7: ${cause} ${fix} [${name}]  -  Server`;
		return [line, `[${name}]`].map((query): Search => [query, WARNINGS + name]);
	});
}

function ofKickTexts(): Array<Search> {
	return [...readKicks().values()].flat().flatMap(({ value: text }) => {
		const dialog = `You were kicked from this experience: ${text} (Error Code: 267)`;
		return [text, dialog].map((query): Search => [query, KICKS + slug(text)]);
	});
}

/** Returns the searches that the site must answer: for each code, line of output, kick's text and support task. */
export function expectedSearches(): Array<Search> {
	return [...ofCodes(), ...ofErrorLines(), ...ofWarningLines(), ...ofKickTexts(), ...SUPPORT_TASKS];
}
