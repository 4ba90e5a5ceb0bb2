import { randomUUID } from "node:crypto";
import { idOrKey } from "../desk/arguments.js";
import { placeOf } from "../desk/audit.js";
import { type Desk, DeskError } from "../desk/index.js";
import { UsageError } from "../input.js";
import { type Request, USAGE } from "./access.js";
import { type Action, erasing, reopening, restoring, sending, undoing } from "./actions.js";
import { planBulk } from "./bulk.js";
import { type Lines, type Plan, type Report, showProgress } from "./terminal.js";
import { readTime } from "./values.js";
import { effectWords, lookWords, sweptWords, versionWords } from "./words.js";

/** Returns a command's arguments. Throws unless there are `least` to `most`. `--from` replaces the first. */
function wordsOf({ words: [name, ...given], from }: Request, least: number, most = least): Lines {
	const rest = from === undefined ? given : [from, ...given];
	if (rest.length >= least && rest.length <= most) return rest;
	const usage = USAGE.split("\n")
		.find((line) => line.startsWith(`baton ${name} `))!
		.split(/ {2,}/)[0]!;
	throw new UsageError(
		`wrong number of arguments. Usage: ${from === undefined ? usage : usage.replace(/<.*?>/, "--from <file>")}`,
	);
}

async function plan(action: Action, request: Request): Promise<Plan> {
	if (request.from !== undefined) return planBulk(action, request, request.from);
	const [name, first] = request.words;
	const who = idOrKey(first!);
	// Always use an id, so that a write with an unknown outcome can be retried safely.
	const id = request.id ?? (name === "send" || name === "restore" ? randomUUID() : undefined);
	const { key, lines, versionAt, effects = {} } = await action.preview({ who }, id);
	// For a single erasure or reopening, the id only names the entry of the audit log.
	const isOnce = request.id !== undefined && name !== "erase" && name !== "reopen";
	const once = isOnce ? `, which counts once as "${request.id}"` : "";
	return {
		lines: [`${action.title(`${key} (${placeOf(request.access)})`)}${once}.`, ...lines, ...effectWords(effects)],
		run: () =>
			action.run({ who }, id, versionAt).catch((error: unknown) => {
				if (!(error instanceof DeskError) || error.type !== "unknown_outcome" || id === undefined) throw error;
				throw new DeskError(error.type, `${error.message} To try again, add --id ${JSON.stringify(id)}`);
			}),
	};
}

async function planSweep(desk: Desk, { access, undoDays }: Request): Promise<Report | Plan> {
	const options = { requestsPerMinute: access.requestsPerMinute, onProgress: showProgress, undoDays };
	const found = await desk.sweep({ ...options, dryRun: true });
	if (found.journals + found.markers + (found.copies ?? 0) + (found.undoCopies ?? 0) === 0)
		return { value: found, lines: sweptWords(found, true) };
	return {
		lines: [placeOf(access), ...sweptWords(found, true)],
		run: async () => {
			const value = await desk.sweep(options);
			return { value, lines: sweptWords(value, false) };
		},
	};
}

/** Runs a read-only command and returns its report. For a write, returns a plan to confirm. */
export async function begin(desk: Desk, request: Request): Promise<Report | Plan> {
	const name = request.words[0]!;
	switch (name) {
		case "look": {
			const at = request.at === undefined ? undefined : readTime(request.at);
			const value = await desk.look(wordsOf(request, 1)[0]!, { savesFirst: request.isFresh, at });
			return {
				value,
				lines: [...(value.kind === "nothing" ? [placeOf(request.access)] : []), ...lookWords(value, at)],
			};
		}
		case "versions": {
			const value = await desk.versions(wordsOf(request, 1)[0]!, request.limit);
			return { value, lines: versionWords(value) };
		}
		case "send":
			return plan(sending(desk, request, wordsOf(request, 2, Infinity).slice(1)), request);
		case "restore":
			return plan(restoring(desk, request, wordsOf(request, 2).slice(1)), request);
		case "undo":
		case "erase":
			wordsOf(request, 1);
			return plan((name === "undo" ? undoing : erasing)(desk, request), request);
		case "reopen":
			wordsOf(request, 1);
			return plan(reopening(desk, request), request);
		case "sweep":
			wordsOf(request, 0);
			return planSweep(desk, request);
		default:
			throw new UsageError(`there is no command "${name}". Run "npx baton --help" to list the commands`);
	}
}
