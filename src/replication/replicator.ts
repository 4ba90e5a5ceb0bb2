import { DATA_BYTES } from "../backend/limits";
import { storedSize } from "../backend/throughput";
import { Validator } from "../data/check/storable";
import { DeepReadonly } from "../data/deepReadonly";
import { patchOf } from "../data/diff/patch";
import { DataDriver } from "../driver/dataDriver";
import { isInServer } from "../driver/isInServer";
import { fold } from "../editing/fold";
import { OpenProfile } from "../session/openProfile";
import { Profile } from "../session/profile";
import { noYield } from "../util/noYield";
import { runRestartable } from "../util/threads/restartable";
import { followProfiles, ReportProblem, warningOfFailures, warningOnce } from "./follow";
import { Listeners } from "./listeners";
import { isPlainView, patchOfNumbers } from "./plainView";
import { ViewRepair, withTrueNumbers } from "./sendable";
import { ViewTraffic } from "./traffic";

/** What the paths in warnings begin with. */
const ROOT = "pick(data)";

/** The replication state of one player's data. */
interface Stream<T extends object> {
	readonly player: Player;
	readonly profile: Profile<T>;
	/** Set only in Studio, for a view that is sent to everybody. */
	readonly traffic?: ViewTraffic;
	/** The view that the clients have. Undefined if the next send must be a snapshot. */
	sent?: object;
	/** The last view that passed `Validator`. */
	validated?: object;
	sequence: number;
	isScheduled: boolean;
}

/** The server's side of a replica. Nothing here yields. */
export class Replicator<T extends object> {
	private readonly streams = new Map<Player, Stream<T>>();
	/** The streams to send in the next frame, all from one thread. */
	private scheduled = new Array<Stream<T>>();
	private readonly listeners: Listeners;
	/** Whether every client listens, in this frame. */
	private areAllListening = false;
	private readonly validator: Validator;
	private readonly complain: ReportProblem;
	private readonly tellLeftOut: ReportProblem;
	/** True once `ViewRepair` has repaired a view. Only then can a patch contain placeholders for NaN or infinity. */
	private hasMended = false;
	/** True while `pick` runs, so that an error can be attributed to it. */
	private isPicking = false;

	/** `publicName` is set if the view is sent to everybody. */
	public constructor(
		private readonly driver: DataDriver<T>,
		private readonly pick: (data: DeepReadonly<T>, player: Player) => object,
		private readonly remote: RemoteEvent,
		private readonly publicName?: string,
	) {
		this.listeners = new Listeners(driver.platform, remote);
		this.validator = new Validator(DATA_BYTES, (view) => storedSize(driver.platform.http, view));
		this.complain = warningOfFailures(driver, "replicate");
		this.tellLeftOut = warningOnce(
			driver,
			"value_not_replicated",
			(key) => `replicate leaves out a value of "${key}"`,
		);
	}

	public start(): void {
		const { platform } = this.driver;
		const { publicName } = this;
		this.listeners.start((player) => (publicName !== undefined ? this.showAllTo(player) : this.sendAnew(player)));
		platform.players.PlayerRemoving.Connect((player) => this.streams.delete(player));
		followProfiles(this.driver, this.complain, (player, profile) => {
			const traffic =
				publicName !== undefined && platform.isStudio ? new ViewTraffic(platform, publicName) : undefined;
			const stream: Stream<T> = { player, profile, traffic, sequence: 0, isScheduled: false };
			this.streams.set(player, stream);
			return () => this.schedule(stream);
		});
	}

	private sendAnew(owner: Player): void {
		const stream = this.streams.get(owner);
		if (stream === undefined) return;
		stream.sent = undefined;
		this.schedule(stream);
	}

	/** Sends a new listener the views that the others already have, so that the same patches apply to all. */
	private showAllTo(viewer: Player): void {
		for (const [owner, stream] of this.streams) {
			if (stream.sent !== undefined)
				this.remote.FireClient(viewer, stream.sequence, this.onWire([stream.sent]), owner);
			// The view may be stale, since `pick` does not run while nobody listens.
			this.schedule(stream);
		}
	}

	private schedule(stream: Stream<T>): void {
		if (stream.isScheduled) return;
		if (this.publicName !== undefined ? this.listeners.isEmpty() : !this.listeners.has(stream.player)) return;
		stream.isScheduled = true;
		// Not `defer`, which can run many times in one frame.
		if (this.scheduled.push(stream) === 1) this.driver.platform.task.delay(0, () => this.sendAll());
	}

	private sendAll(): void {
		const { scheduled } = this;
		this.scheduled = [];
		this.areAllListening = this.publicName !== undefined && this.listeners.areAll();
		let done = 0;
		const sendRest = (): void => {
			while (done < scheduled.size()) this.send(scheduled[done++]);
		};
		// Share one `noYield` call, which costs more than most sends.
		runRestartable(this.driver.platform.task, () => {
			while (done < scheduled.size()) {
				const result = noYield(sendRest, this.driver.platform.task.cancel);
				if (result.ok) break;
				this.complain(
					scheduled[done - 1].profile.key,
					this.isPicking ? `pick failed: ${result.message}` : result.message,
				);
				this.isPicking = false;
			}
		});
	}

	private send(stream: Stream<T>): void {
		const { player, profile, sent } = stream;
		stream.isScheduled = false;
		if (profile.player !== player || !isInServer(player)) return;
		const { key, data } = profile;
		this.isPicking = true;
		const picked: unknown = this.pick(data, player);
		this.isPicking = false;
		if (!typeIs(picked, "table")) return this.complain(key, `pick must return a table, not ${typeOf(picked)}`);
		const numbers = sent !== undefined && patchOfNumbers(picked, sent);
		if (numbers === undefined) return;
		if (numbers !== false) {
			// Update in place to avoid a copy per change. An unfrozen root belongs to this stream alone.
			const own = (table.isfrozen(sent) ? table.clone(sent) : sent) as Map<string, number>;
			for (const [name, value] of numbers) own.set(name, value);
			stream.sent = own;
			return this.fire(stream, numbers);
		}
		if (sent !== undefined && !table.isfrozen(sent)) table.freeze(sent);
		const checked = OpenProfile.commitsOf(profile)!.context.gate.isPlain() ? data : undefined;
		const isPlain = sent !== undefined && isPlainView(picked, sent, checked);
		const view = isPlain ? table.freeze(table.clone(picked)) : this.viewOf(key, picked, stream);
		if (typeIs(view, "string")) return this.complain(key, view);
		const patch = sent === undefined ? [view] : patchOf(view, [sent]);
		stream.sent = view;
		if (patch !== undefined) this.fire(stream, patch);
	}

	private fire(stream: Stream<T>, patch: unknown): void {
		const { player, traffic } = stream;
		const sequence = ++stream.sequence;
		if (this.publicName === undefined) return this.remote.FireClient(player, sequence, this.onWire(patch));
		this.listeners.fire(this.areAllListening, sequence, this.onWire(patch), player);
		traffic?.note(patch);
	}

	private onWire(patch: unknown): unknown {
		return this.hasMended ? withTrueNumbers(patch) : patch;
	}

	/** Returns the frozen view without its unstorable values, or an error message. */
	private viewOf(key: string, picked: object, stream: Stream<T>): object | string {
		const view = this.validated(picked, stream);
		if (!typeIs(view, "string")) return view;

		const repair = new ViewRepair();
		const mended = repair.mend(picked, stream.sent, ROOT);
		if (mended === undefined) return view;
		this.hasMended = true;
		for (const problem of repair.problems) this.tellLeftOut(key, problem);
		return this.validated(mended as object, stream);
	}

	private validated(picked: object, stream: Stream<T>): object | string {
		const { sent } = stream;
		// Copy the view, which may contain tables that the game keeps changing.
		const view = fold(picked, sent, new Map());
		if (view === sent) return view;
		const validated = this.validator.validate(view, ROOT, stream.validated);
		if (!validated.ok) return `${validated.path} ${validated.reason}`;
		stream.validated = view;
		return view;
	}
}
