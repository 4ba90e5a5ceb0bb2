import { Platform, Worker } from "./core";

/** The most seconds that `OnAfterSave` for one save is delayed by later saves. */
const HOLD_SECONDS = 5;

/** What {@link Saves} needs from its session. */
export interface Saver {
	/**
	 * Saves the game's tables, and returns true on success. `heardAt` is set if the game may be waiting for this save's
	 * signal, and is the time at which the save was requested, on the platform's clock. Yields.
	 */
	readonly write: (heardAt: number | undefined) => boolean;
	/**
	 * Fires the after-save signals for one save. Listeners of `OnAfterSave` that connected after `connectedBy` are
	 * skipped, since they may be waiting for a later save. Does not yield.
	 */
	readonly tell: (connectedBy?: number) => void;
	readonly isActive: () => boolean;
}

/**
 * Runs the saves of one drop-in session. Saves that are requested during a write share the next one.
 *
 * Invariant: a save's `OnAfterSave` waits up to 5 s for saves that were requested later. Games confirm purchases on
 * that signal and cannot tell which save it belongs to, so an early one could confirm a purchase that is not stored.
 */
export class Saves {
	private asked = 0;
	private told = 0;
	private heardAt?: number;
	/**
	 * The running write includes the changes of every save that was requested up to this time, on the platform's clock.
	 */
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

	/** Requests a save. Set `isHeard` if the game may be waiting for its signal. Does not yield. */
	public ask(isHeard: boolean): void {
		this.asked += 1;
		if (isHeard) this.heardAt = this.platform.clock();
		this.worker.start();
	}

	/** Records that the running write includes the changes of all saves that were requested by `at`. Does not yield. */
	public cover(at: number): void {
		this.coversUntil = math.max(this.coversUntil, at);
	}

	/**
	 * Fires the signals of all outstanding saves, after the session's last save has stored their changes. Does not
	 * yield.
	 */
	public tellAll(): void {
		for (; this.told < this.asked; this.told++) this.saver.tell();
	}

	private run(): void {
		const { platform, saver } = this;
		let heldSince: number | undefined;
		for (let written = this.told; written < this.asked;) {
			// Wait a frame, since games change `Data` right after `Save` and ProfileStore stores those changes.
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
			// Check again after each signal, since a listener may request another save and wait for it.
			while (this.told < written && saver.isActive() && (this.asked === written || isOverdue)) {
				this.told += 1;
				saver.tell(this.asked > written ? coversUntil : undefined);
			}
			if (this.told === written) heldSince = undefined;
			else this.tellLater(written, coversUntil);
		}
	}

	/**
	 * Fires the outstanding after-save signals of the first `written` saves in 5 s, in case the next write keeps
	 * failing. It fires none if another save is requested meanwhile, since the game could mistake them for that save's
	 * signal. Does not yield.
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
