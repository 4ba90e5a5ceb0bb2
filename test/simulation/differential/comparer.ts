import { Exemption, EXEMPTIONS } from "../judge/exemptions";
import { PERIOD_SECONDS } from "./game";
import { Ledger, Wait } from "./ledger";
import { Program, Step } from "./program";

/** How much longer than the original's a wait may be. */
const SLACK_SECONDS = 5;
/** How long the originals wait for the lock of a crashed server. */
const AFTER_CRASH_SECONDS = { ProfileStore: 45, ProfileService: 60 };
/** ProfileStore's load returns nil after this long, unless it was given `Cancel`. */
const LOAD_TIMEOUT_SECONDS = 120;
/** Loads that begin this close together may finish in either order, because the latencies of their writes differ. */
const TIE_SECONDS = 0.2;

/** A way in which the drop-in did worse than the original. */
export interface Alarm {
	/** Identifies the alarm in every run of a program. */
	readonly name: string;
	readonly detail: string;
}

/**
 * Compares the results of one program on both libraries. Waits are compared only before the first fault, because the
 * libraries make different calls and so meet different failures. The judge checks what is stored.
 *
 * A seed fails if the drop-in does one of the following, and the original does not, even in seven replays with other
 * latencies:
 *
 * - It rejects a join, grants a purchase that is not stored, separates a purchase from its meta tag, repeats a
 *   `SessionLoadCount`, changes a value, or throws.
 * - It makes a join or receipt wait longer than promised. Waits and load timeouts are not compared after a large value
 *   either.
 */
export class Comparer {
	/** One entry for each wait that needed an exemption. */
	public readonly exemptions = new Array<Exemption>();
	public readonly alarms = new Array<Alarm>();

	public constructor(
		private readonly program: Program,
		private readonly dropIn: Ledger,
		private readonly original: Ledger,
	) {
		const { alarms } = this;
		for (const [id, wait] of dropIn.waits) {
			const theirs = original.waits.get(id);
			if (theirs?.isServed !== true) continue;
			if (wait.isRejected === true) this.checkRejection(id, wait);
			else this.checkWait(id, wait, theirs);
		}
		for (const [name, detail] of dropIn.harms) if (!original.harms.has(name)) alarms.push({ name, detail });
		for (const [id, text] of dropIn.things) {
			const wanted = original.things.get(id) ?? text;
			if (text !== wanted) alarms.push({ name: `${id} has changed`, detail: `${text}, not ${wanted}` });
		}
		alarms.sort((a, b) => a.name < b.name);
	}

	/** Returns true if a step of one of these kinds had begun by `at`. */
	private follows(kinds: ReadonlyArray<Step["kind"]>, at: number): boolean {
		return this.program.steps.some(({ kind }, index) => kinds.includes(kind) && this.dropIn.times[index] <= at);
	}

	/** Large data counts as a fault, because Roblox throttles its key. */
	private followsFault(at: number): boolean {
		return this.follows(["fault", "large"], at);
	}

	private checkRejection(id: string, wait: Wait): void {
		const { key, server, from, to = math.huge } = wait;
		const isFaulty = this.followsFault(to);
		const canTimeOut = this.program.library === "ProfileStore" && !this.program.cancels;
		if (canTimeOut && to - from >= LOAD_TIMEOUT_SECONDS && (isFaulty || this.exemptStudio(wait))) return;
		const hasRival = [...this.dropIn.waits].some(([, other]) => {
			if (other.kind !== "join" || other.key !== key || other.server === server) return false;
			const overlaps = other.from <= to && (other.returnedAt ?? other.server.endedAt ?? math.huge) >= from;
			return math.abs(from - other.from) < TIE_SECONDS || (isFaulty && overlaps);
		});
		if (hasRival) this.exemptions.push(EXEMPTIONS.racingLoads);
		else this.alarms.push({ name: `${id} is rejected`, detail: "" });
	}

	private checkWait(id: string, wait: Wait, theirs: Wait): void {
		const { kind, server, from, to = server.endedAt ?? server.world.now() } = wait;
		const { library } = this.program;
		const wanted = theirs.to! - theirs.from;
		let max = wanted + SLACK_SECONDS;
		if (kind === "join" && this.mayMeetOtherLock(from, to))
			max = math.max(max, AFTER_CRASH_SECONDS[library] + SLACK_SECONDS);
		// ProfileService confirms a purchase with its next autosave, whose phase differs between the runs.
		if (kind === "receipt" && library === "ProfileService") max += PERIOD_SECONDS.ProfileService;
		if (to - from <= max || this.followsFault(from + max) || this.exemptStudio(wait)) return;
		this.alarms.push({
			name: `${id} waits longer`,
			detail: string.format("%.1f s, not %.1f s", to - from, wanted),
		});
	}

	/** Counts an exemption, and returns true, if Studio waits for a crashed live server's lock to expire (rule S28). */
	private exemptStudio({ kind, server, key, to = math.huge }: Wait): boolean {
		const mayHoldLock = ({ key: loaded, server: { platform, closing, endedAt = math.huge } }: Wait): boolean =>
			loaded === key && !platform.isStudio && !closing && endedAt < to;
		const isExempt =
			kind === "join" &&
			server.platform.isStudio &&
			[...this.dropIn.waits].some(([, other]) => mayHoldLock(other));
		if (isExempt) this.exemptions.push(EXEMPTIONS.studioWaits);
		return isExempt;
	}

	/**
	 * Returns true if the two runs may have different locks, because of a crash, an offline edit, or a join that only
	 * the drop-in served.
	 */
	private mayMeetOtherLock(from: number, to: number): boolean {
		return (
			this.follows(["crash", "edit"], to) ||
			[...this.dropIn.waits].some(
				([id, wait]) => wait.from < from && wait.isServed && this.original.waits.get(id)?.isServed === false,
			)
		);
	}
}
