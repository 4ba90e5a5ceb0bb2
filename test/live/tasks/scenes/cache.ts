import { DataStoreService } from "@rbxts/services";
import { Scene, Stage } from "../stage";

/** Beyond this, a copy may have expired before it was looked at. */
const FRESH_SECONDS = 3.5;
const LONGEST_SECONDS = 10;
const CALLS = 10;
/** The keys that `b` writes, in order, each when `a` asks. */
const WRITES = ["seen", "seen", "counted", "counted", "missing", "aging", "aging"];

/** What an update sees that then cancels. Yields. */
function look({ raw }: Stage, key: string): unknown {
	let seen: unknown;
	raw.UpdateAsync(key, (value) => {
		seen = value;
		return $tuple(undefined);
	});
	return seen;
}

function countUp({ raw }: Stage, key: string): unknown {
	return raw.UpdateAsync(key, (count) => $tuple(((count as number | undefined) ?? 0) + 1))[0];
}

function reads(): number {
	return DataStoreService.GetRequestBudgetForRequestType(Enum.DataStoreRequestType.StandardRead);
}

export const cache: Scene = {
	title: "The cache",
	requests: 40,
	a: (stage) => {
		const { found, link, raw } = stage;
		let asked = 0;
		const haveWritten = (): void => {
			link.tell(`write ${++asked}`);
			link.hear(`written ${asked}`);
		};
		/** Looks at a key, and has `b` count it up. The answer tells a fact, unless the copy is too old by then. */
		const outdate = (key: string): ((what: string, value: string) => void) => {
			const began = os.clock();
			look(stage, key);
			haveWritten();
			return (what, value) => found.fact(what, os.clock() - began < FRESH_SECONDS ? value : undefined);
		};
		const copyOrNew = (key: string, newest: number): string =>
			look(stage, key) === newest ? "the other server's write" : "the cached copy";

		haveWritten();
		let tell = outdate("seen");
		tell("An update that cancels, soon after another, sees", copyOrNew("seen", 2));
		raw.GetAsync("seen", stage.platform.uncachedRead);
		found.fact("After a read with UseCache = false, it sees", copyOrNew("seen", 2));
		const before = reads();
		for (let call = 1; call <= CALLS; call++) look(stage, "seen");
		found.fact("Such updates cost", before - reads() < CALLS / 4 ? "no reads" : "reads");

		haveWritten();
		tell = outdate("counted");
		tell("An update that writes builds on", countUp(stage, "counted") === 3 ? "the newest value" : "an old copy");

		tell = outdate("missing");
		tell("After a key was found missing, an update sees", copyOrNew("missing", 1));

		haveWritten();
		const began = os.clock();
		outdate("aging");
		while (look(stage, "aging") !== 2 && os.clock() - began < LONGEST_SECONDS) task.wait(0.1);
		found.figure("A cached copy lasts", os.clock() - began);
	},
	b: (stage) =>
		WRITES.forEach((key, index) => {
			stage.link.hear(`write ${index + 1}`);
			countUp(stage, key);
			stage.link.tell(`written ${index + 1}`);
		}),
};

/** What `b` does to each key while `a` has it cached. */
const CHANGES = ["changed", "removed"];

/** To get past an outdated cached copy, Baton returns it from the transform unchanged, and relies on a conflict. */
export const writeBack: Scene = {
	title: "Writing back a copy",
	requests: 10,
	a: (stage) => {
		const { found, link, raw } = stage;
		for (const key of CHANGES) {
			countUp(stage, key);
			link.tell(key);
			link.hear(key);
			const seen = new Array<string>();
			raw.UpdateAsync(key, (value, info) => {
				seen.push(tostring(value));
				if (seen.size() > 1 || value !== 1) return $tuple(undefined);
				return $tuple(value, info?.GetUserIds(), info?.GetMetadata());
			});
			const [stored] = raw.GetAsync(key, stage.platform.uncachedRead);
			const effect = `sees ${seen.join(" then ")}, leaves ${stored}`;
			found.fact(`Writing back the cached copy of a ${key} key`, seen[0] === "1" ? effect : undefined);
		}
	},
	b: (stage) => {
		for (const key of CHANGES) {
			stage.link.hear(key);
			if (key === "removed") stage.raw.RemoveAsync(key);
			else countUp(stage, key);
			stage.link.tell(key);
		}
	},
};

const LATE_READS = 8;
const READ_EVERY_SECONDS = 0.04;
/** Of 8 bytes each. */
const LARGE_WORDS = 100_000;

/** A large value is slow to arrive. So a read of it may be answered after the write that has replaced it. */
export const lateRead: Scene = {
	title: "A late read",
	requests: 15,
	a: (stage) => {
		const { raw } = stage;
		const words = new Array<string>();
		for (let word = 1; word <= LARGE_WORDS; word++)
			words.push(string.format("%08x", (word * 2654435761) % 2 ** 32));
		raw.UpdateAsync("late", () => $tuple(words.join("")));
		let [isWritten, isLastLate] = [false, false];
		stage.together(LATE_READS + 1, (index) => {
			if (index === 1) {
				raw.UpdateAsync("late", () => $tuple("new"));
				isWritten = true;
				return;
			}
			task.wait((index - 2) * READ_EVERY_SECONDS);
			const [value] = raw.GetAsync("late", stage.platform.uncachedRead);
			isLastLate = isWritten && value !== "new";
		});
		const effect = look(stage, "late") === "new" ? "leaves the newer copy" : "replaces the newer copy";
		stage.found.fact("A read that is answered after a write", isLastLate ? effect : undefined);
	},
};
