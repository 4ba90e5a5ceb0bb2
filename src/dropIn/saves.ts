import { Platform, Worker } from "../frontEnd/entry";

/** Seconds for which later saves hold back the signal of an earlier one. */
const HOLD_SECONDS = 5;

/** What {@link Saves} do with their session. */
export interface Saver {
	/**
	 * Stores the game's tables. `heardAt`: the game may rely on this very save, and has asked for it then, on the platform's
	 * clock. Yields. Returns whether they are stored.
	 */
	readonly write: (heardAt: number | undefined) => boolean;
	/**
	 * Tells the game that one save is stored. Listeners that came after `connectedBy`, on the platform's clock, may wait for a
	 * later one, and are left out. Does not yield.
	 */
	readonly tell: (connectedBy?: number) => void;
	readonly isActive: () => boolean;
}

/**
 * The saves of one session. Those that are asked for during a write share the next one. A game cannot tell which save a signal
 * is for, and confirms purchases by it. So none fires while a later save is due.
 */
export class Saves {
	private asked = 0;
	private told = 0;
	private heardAt?: number;
	/** The write under way stores what the game has changed for the saves that it had asked for by then. */
	private coversUntil = 0;
	private readonly worker: Worker;

	public constructor(
		private readonly platform: Platform,
		private readonly saver: Saver,
	) {
		this.worker = new Worker(platform, () => {
			this.run();
			return false;
		});
	}

	/** Does not yield. */
	public ask(isHeard: boolean): void {
		this.asked += 1;
		if (isHeard) this.heardAt = this.platform.clock();
		this.worker.start();
	}

	/** The write under way has got the game's tables anew, for the saves that were asked for by `at`. Does not yield. */
	public cover(at: number): void {
		this.coversUntil = math.max(this.coversUntil, at);
	}

	/** The session is over, and its last save has answered all the others. Does not yield. */
	public tellAll(): void {
		for (; this.told < this.asked; this.told++) this.saver.tell();
	}

	private run(): void {
		const { platform, saver } = this;
		let heldSince: number | undefined;
		for (let written = this.told; written < this.asked;) {
			// Games change `Data` right after `Save`, and the originals store that.
			platform.task.wait();
			if (!saver.isActive()) return;
			const { heardAt } = this;
			this.heardAt = undefined;
			written = this.asked;
			this.cover(platform.clock());
			if (!saver.write(heardAt)) this.told = math.max(this.told, written);
			const { coversUntil } = this;
			heldSince ??= platform.clock();
			const isOverdue = platform.clock() - heldSince >= HOLD_SECONDS;
			// A listener may save again, and wait for that.
			while (this.told < written && saver.isActive() && (this.asked === written || isOverdue)) {
				this.told += 1;
				saver.tell(this.asked > written ? coversUntil : undefined);
			}
			if (this.told === written) heldSince = undefined;
			else this.tellLater(written, coversUntil);
		}
	}

	/**
	 * The next write may fail for long. A signal that is held back then fires after all, as the original's has long since,
	 * unless a save is asked for meanwhile: only this signal could be taken for that one's. Does not yield.
	 */
	private tellLater(written: number, coversUntil: number): void {
		const { platform, saver, asked } = this;
		platform.task.delay(HOLD_SECONDS, () => {
			while (this.told < written && this.asked === asked && saver.isActive()) {
				this.told += 1;
				saver.tell(coversUntil);
			}
		});
	}
}
