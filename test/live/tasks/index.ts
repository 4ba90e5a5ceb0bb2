import { MemoryStoreService } from "@rbxts/services";
import { withinSeconds } from "../../../src/util/threads/timeLimit";
import { TaskLibrary } from "../../../src/platform/platform";
import { CheckStore, STORE_NAME } from "../checkStore";
import { listStores } from "../guard";
import { Finding, Findings } from "./findings";
import { removeAll } from "./leftOvers";
import { Link } from "./link";
import { retried } from "./retried";
import { noteServer, SCENES } from "./scenes";
import { Stage } from "./stage";

/** Of a task's 300 s. The rest is for the cleaning. */
const PLAY_SECONDS = 270;
const CLEAN_SECONDS = 22;
const SCENE_SECONDS = 50;
/** How long a task waits for the other one, whose server may still boot, or be in a scene of its own. */
const MEET_SECONDS = 90;
/** The MemoryStore key that names the run which has the experience, for as long as its tasks can live. */
const SEAT = { key: "run", seconds: 300 };

/** `a` and `b` play. `clean` follows if they have not cleaned up. */
type Role = "a" | "b" | "clean";

/** What a task returns: see `tools/cloud/live.ts`. */
interface Outcome {
	/** Why it has done nothing. */
	refusal?: string;
	readonly rows: Array<Finding>;
	readonly problems: Array<string>;
	warnings: Array<string>;
	/** The keys that an earlier run had left, and those that are removed at the end, if all are. */
	leftOvers?: number;
	removed?: number;
}

/** Takes the experience for a run, unless another one has it. Yields. */
function takeSeat(run: string): boolean {
	let isOurs = false;
	const take = (holder: unknown): string | undefined => {
		isOurs = holder === undefined || holder === run;
		return isOurs ? run : undefined;
	};
	MemoryStoreService.GetHashMap(STORE_NAME).UpdateAsync(SEAT.key, take, SEAT.seconds);
	return isOurs;
}

/** Why the check must not run here, and the cure. Writes nothing in an experience that is not the check's. Yields. */
function refusalOf(run: string, others: ReadonlyArray<string>): string | undefined {
	if (!others.isEmpty()) {
		return `This experience has other data stores: ${others.join(", ")}. Make an empty experience for the check, and give the key only that one.`;
	}
	return retried(() => takeSeat(run)) ? undefined : "Another run has this experience. Try again in five minutes.";
}

/** Yields for `seconds` at most, and throws if `work` does or takes longer. */
function within(seconds: number, what: string, work: () => void): void {
	const hasEnded = withinSeconds({ task: task as TaskLibrary }, seconds, () => {
		work();
		return true;
	});
	if (hasEnded === undefined) error(`${what} has not ended within ${math.round(seconds)} s`, 0);
}

/** Plays one side of all scenes. A scene that fails or cannot be played is noted, and the next one follows. Yields. */
function playScenes(role: "a" | "b", stage: Stage, deadline: number, problems: Array<string>): void {
	const left = (most: number): number => math.min(most, deadline - os.clock());
	let whyNot: string | undefined;
	SCENES.forEach((scene, index) => {
		const part = scene[role];
		if (part === undefined) return;
		if (left(1) <= 0) whyNot ??= "the five minutes were over";
		if (whyNot !== undefined) return problems.push(`${scene.title}: not played, since ${whyNot}`);
		const [fine, cause] = pcall(() => {
			within(left(math.huge), "the wait for its request budget", () =>
				stage.cloud.stored.waitForBudget(Enum.DataStoreRequestType.UpdateAsync, scene.requests),
			);
			if (scene.b !== undefined) {
				whyNot = "the other task was gone";
				if (!stage.link.meet(index + 1, left(MEET_SECONDS))) error(whyNot, 0);
				whyNot = undefined;
			}
			within(left(SCENE_SECONDS), "it", () => part(stage));
		});
		if (!fine) problems.push(`${scene.title}: ${cause}`);
	});
}

/** The script of a Luau execution task of `npm run test:live`. Yields for up to five minutes. */
export function runTask(run: string, role: Role): Outcome {
	const deadline = os.clock() + PLAY_SECONDS;
	const found = new Findings();
	const outcome: Outcome = { rows: found.rows, problems: [], warnings: [] };
	const attempt = (what: string, work: () => void): void => {
		const [fine, cause] = pcall(work);
		if (!fine) outcome.problems.push(`${what}: ${cause}`);
	};
	// Before any request.
	if (role === "a") noteServer(found);
	const { others, hasOwn } = retried(listStores);
	outcome.refusal = refusalOf(run, others);
	if (outcome.refusal !== undefined) return outcome;
	const stored = new CheckStore();
	let stage: Stage | undefined;
	if (role !== "clean") {
		const link = new Link(`${run}/${role}`, `${run}/${role === "a" ? "b" : "a"}`);
		attempt("The start", () => {
			// `b` stores nothing before it has met `a`.
			if (role === "a") outcome.leftOvers = removeAll(stored, hasOwn);
			link.meet(0, MEET_SECONDS);
			stage = new Stage(link, found, stored);
			playScenes(role, stage, deadline, outcome.problems);
			stage.cloud.isCut = true;
			outcome.warnings = stage.warnings;
		});
		attempt("The end", () => {
			link.leave("keys", stored.noted().join(" "));
			if (role === "b" || !link.hasMet()) return;
			for (const [key] of link.hear<string>("keys").gmatch("%S+")) stored.note(key as string);
		});
		if (role === "b") return outcome;
	}
	attempt("The cleaning", () => {
		// A task that times out returns no findings at all.
		within(deadline + CLEAN_SECONDS - os.clock(), "it", () => {
			while (stage?.fullKey?.isWriting() === true) task.wait(1);
			outcome.removed = removeAll(stored);
		});
		retried(() => MemoryStoreService.GetHashMap(STORE_NAME).RemoveAsync(SEAT.key));
	});
	return outcome;
}
