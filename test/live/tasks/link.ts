import { MemoryStoreService } from "@rbxts/services";
import { STORE_NAME } from "../checkStore";
import { retried } from "./retried";

/** Both tasks together stay under half of MemoryStore's 1,000 units a minute, since mostly one of them waits. */
const POLL_SECONDS = 0.2;
/** A task's longest life. */
const LIFE_SECONDS = 300;
const HEAR_SECONDS = 40;
/** The scene of a task that plays no more. */
const GONE = 1000;

interface Mailbox {
	scene: number;
	/** By scene and word. */
	readonly told: Record<string, defined>;
}

/** Keeps two tasks in step, by one MemoryStore entry for each. Every method yields, and may throw. */
export class Link {
	private readonly map = MemoryStoreService.GetHashMap(STORE_NAME);
	private readonly own: Mailbox = { scene: 0, told: {} };
	private other?: Mailbox;

	public constructor(
		private readonly ownKey: string,
		private readonly otherKey: string,
	) {}

	/** Waits until the other task has come to a scene too. Returns false if it is beyond. */
	public meet(scene: number, seconds: number): boolean {
		this.own.scene = scene;
		this.send();
		return this.until("come", seconds, (other) => other.scene >= scene).scene === scene;
	}

	public tell(word: string, value: defined = true): void {
		this.own.told[`${this.own.scene} ${word}`] = value;
		this.send();
	}

	/** What the other task tells in this scene. */
	public hear<T extends defined>(word: string): T {
		const { scene } = this.own;
		const name = `${scene} ${word}`;
		const isSettled = (other: Mailbox): boolean => other.told[name] !== undefined || other.scene > scene;
		const value = this.until(`said "${word}"`, HEAR_SECONDS, isSettled).told[name] as T | undefined;
		return value ?? error(`the other task has gone on without saying "${word}"`, 0);
	}

	/** Plays no more, and leaves a last word. */
	public leave(word: string, value: defined): void {
		this.own.scene = GONE;
		this.tell(word, value);
	}

	/** Whether the other task was ever seen. Does not yield. */
	public hasMet(): boolean {
		return this.other !== undefined;
	}

	private send(): void {
		retried(() => this.map.SetAsync(this.ownKey, this.own, LIFE_SECONDS));
	}

	private until(what: string, seconds: number, isDone: (other: Mailbox) => boolean): Mailbox {
		const deadline = os.clock() + seconds;
		for (;;) {
			if (this.other !== undefined && isDone(this.other)) return this.other;
			const [fine, found] = pcall(() => this.map.GetAsync(this.otherKey) as Mailbox | undefined);
			if (fine && found !== undefined) this.other = found;
			if (this.other !== undefined && isDone(this.other)) return this.other;
			if (os.clock() > deadline) {
				const why = fine ? "" : `: ${found}`;
				error(`the other task has not ${what} within ${math.round(seconds)} s${why}`, 0);
			}
			task.wait(POLL_SECONDS);
		}
	}
}
