import { Server } from "../../../kit/cloud/server";
import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { must } from "../assertions";
import { Build } from "../releases/builds";
import { contentsOf, withContents } from "./contents";
import { Recording } from "./fixture";

/** A short game that one build plays, and whose stored data another build must open. */
export interface Scene {
	/** The name of its fixture in each format's folder. */
	readonly name: string;
	/** The first format that can store it. */
	readonly since: number;
	/** The last format that can, if later ones cannot. */
	readonly until?: number;
	readonly record: (build: Build) => ReadonlyArray<Recording>;
	/** Starts servers on the stored data, and returns what they find. That must equal a recording's `loads`. */
	readonly read: (world: World, build: Build) => unknown;
}

export function recordingOf(world: World, after: string, loads: unknown): Recording {
	return { after, loads, ...contentsOf(world) };
}

/** Plays in a new world, and then records it. `play` returns the server to end, and what must load afterwards. */
export function recordEnd(ending: "shutdown" | "crash", play: (world: World) => readonly [Server, unknown]): Recording {
	let recording!: Recording;
	simulate({}, (world) => {
		const [server, loads] = play(world);
		if (ending === "crash") server.crash();
		else server.shutdown();
		recording = recordingOf(world, `a ${ending}`, loads);
	});
	return recording;
}

/** Like {@link recordEnd}, once for each ending. */
export function recordEnds(play: (world: World) => readonly [Server, unknown]): ReadonlyArray<Recording> {
	return [recordEnd("shutdown", play), recordEnd("crash", play)];
}

/** A scene of one commit, which is whole or absent wherever its server crashes. */
interface Commit extends Pick<Scene, "name" | "since"> {
	/** Prepares the commit. Returns its server, and a function that starts it without yielding. */
	readonly prepare: (world: World, build: Build) => readonly [Server, () => unknown];
	readonly read: (world: World, build: Build) => string;
	/** What `read` returns without the commit, and with it. */
	readonly outcomes: readonly [absent: string, whole: string];
}

/**
 * Returns a scene that crashes after each DataStore write of a commit in turn, and once after the last. What must load
 * is what the recording build recovers itself, which must be no commit up to some write, and the whole commit from then
 * on.
 */
export function atEachWrite({ name, since, prepare, read, outcomes: [absent, whole] }: Commit): Scene {
	const record = (build: Build): ReadonlyArray<Recording> => {
		const recordings = new Array<Recording>();
		for (let [nth, hasCrashed] = [1, true]; hasCrashed; nth++) {
			const world = simulate({}, (world) => {
				const [server, start] = prepare(world, build);
				world.wait(10);
				world.faults.add({ service: "DataStore", server, durableOnly: true, nth, effect: "crashAfter" });
				const deadline = world.now() + 10;
				start();
				world.waitUntil(() => !server.alive || world.now() > deadline);
				hasCrashed = !server.alive;
				if (!hasCrashed) server.crash();
			});
			const loads = withContents(contentsOf(world), (copy) => read(copy, build));
			recordings.push(recordingOf(world, `a crash ${hasCrashed ? `at write ${nth}` : "at the end"}`, loads));
		}
		const found = recordings.map(({ loads }) => (loads === whole ? "W" : loads === absent ? "A" : `(${loads})`));
		must(
			found.join("").match("^A+WW+$")[0] !== undefined,
			`${name}: absent and whole, by write: ${found.join("")}`,
		);
		return recordings;
	};
	return { name, since, record, read };
}
