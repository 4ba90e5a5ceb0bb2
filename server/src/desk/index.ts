import { randomUUID } from "node:crypto";
import pLimit from "p-limit";
import {
	checkAddress,
	checkDays,
	checkRate,
	checkRecipient,
	checkSecret,
	encodeArguments,
	idOrKey,
	seconds,
} from "./arguments.js";
import { AuditLog } from "./audit.js";
import { dated } from "./dated.js";
import { CALLS_AT_ONCE } from "./protocol.js";
import { DeskThread } from "./thread.js";
import {
	DeskError,
	type DeskOptions,
	type Erased,
	type EraseOptions,
	type ErasePreview,
	type Look,
	type LookOptions,
	type Outcome,
	type Recipient,
	type Reopened,
	type Restored,
	type RestoreOptions,
	type RestorePreview,
	type SendOptions,
	type Sent,
	type SweepOptions,
	type Swept,
	type Version,
} from "./types.js";

export * from "./types.js";

const ROBLOX = "https://apis.roblox.com";
const SWEEP_PER_MINUTE = 150;
const WRITES = new Set(["send", "restore", "undo", "reopen", "erase", "sweep"]);

const SHARED_WARNING =
	"The record is shared with ProfileStore, and the message waits for a DataDriver that defines it. A MessageHandler or " +
	"GlobalUpdates never gets it. If your game uses those, send it again under the same id with --to handler (the option " +
	"sendTo). If it has a DataDriver, --to driver hides this warning.";

type Raw = Record<string, unknown>;

function checkUserId(userId: number): void {
	if (typeof idOrKey(userId) !== "number")
		throw new DeskError("invalid_key", `${userId} is not a user id. Pass an integer`);
}

function lookOf(raw: Raw): Look {
	const { holder, userIds = [], migrations = [], waiting = [] } = raw;
	return dated({
		...raw,
		userIds,
		migrations,
		holder: holder && dated(holder),
		waiting: (waiting as Array<Raw>).map(dated),
	});
}

/**
 * Looks at players' records from outside the game, and changes them as a game server would. Works while players play: no
 * change gets lost, neither the game's nor yours. `who` is a user id, or the key of a record. A text of digits is a user id, too.
 *
 * Make as many calls at once as you like: they wait for the rate limit, and those for one player run in order. Every call
 * rejects with a `DeskError` if it fails.
 */
export class Desk {
	private thread: DeskThread;
	private readonly startThread: () => DeskThread;
	private readonly isRecordServer: boolean;
	private readonly sendTo?: Recipient;
	private hasWarned = false;
	private readonly audit: AuditLog;
	private readonly limit = pLimit(CALLS_AT_ONCE);
	/** By `who`: settles when the last call has ended. */
	private readonly queues = new Map<unknown, Promise<unknown>>();
	private closed?: Promise<boolean>;

	/** Starts a thread for the desk. Throws if neither `openCloud` nor `recordServer` is given. */
	public constructor(options: DeskOptions) {
		const { store, scope, key, openCloud, recordServer } = options;
		if (openCloud === undefined && recordServer === undefined) {
			throw new DeskError("misuse", "a Desk needs the option openCloud or recordServer");
		}
		this.isRecordServer = recordServer !== undefined;
		this.sendTo = checkRecipient("sendTo", options.sendTo);
		const secrets: Record<string, string> = {};
		// With a record server the key is optional, and may come from a variable that is not set.
		const hasKey = openCloud !== undefined && (openCloud.apiKey !== undefined || recordServer === undefined);
		if (hasKey) secrets.OpenCloudKey = checkSecret("the API key", openCloud.apiKey);
		if (recordServer !== undefined) {
			secrets.RecordServerToken = checkSecret("the token of the record server", recordServer.token);
			checkAddress(recordServer.url);
		}
		const cloud = hasKey
			? { url: openCloud.url ?? ROBLOX, universe: String(openCloud.universeId), secret: "OpenCloudKey" }
			: undefined;
		const perMinute = checkRate(options.requestsPerMinute);
		const opening = encodeArguments({ store, scope, key, cloud, url: recordServer?.url, perMinute });
		this.audit = new AuditLog(options);
		const lacksPath = recordServer !== undefined && !/\/records\/*$/.test(recordServer.url);
		this.startThread = () => new DeskThread({ secrets }, opening, lacksPath);
		this.thread = this.startThread();
	}

	/**
	 * Tells what is stored. Writes nothing. While the user plays, the stored data may be 7 minutes old: with `savesFirst`, the
	 * user's server saves them first.
	 */
	public async look(who: number | string, { savesFirst, at, messageId }: LookOptions = {}): Promise<Look> {
		const args = {
			who,
			savesFirst,
			at: at === undefined ? undefined : seconds(at),
			id: messageId,
			to: this.sendTo,
		};
		return lookOf(await this.ask("look", args));
	}

	/** Lists the stored versions, the newest first: the last write of every hour, for 30 days. Writes nothing. */
	public async versions(who: number | string, limit = 100): Promise<ReadonlyArray<Version>> {
		const versions = await this.ask<ReadonlyArray<Raw>>("versions", { who, limit });
		return versions.map(({ createdTime, ...rest }) => dated({ ...rest, createdAt: createdTime }));
	}

	/** The data as a load would have found them at a moment. Writes nothing. */
	public async dataAt(who: number | string, time: Date): Promise<unknown> {
		return this.ask("dataAt", { who, at: seconds(time) });
	}

	/**
	 * Sends a message that the game has defined by `driver.message`. If the player is in the game, it takes effect within
	 * seconds, otherwise at the next join. With an `id` you can send it again if you do not know whether it has arrived: the
	 * player gets it once. With `sendTo: "handler"` it arrives as `{ type: message, value }`, or as `type` and the value's fields.
	 */
	public async send(
		who: number | string,
		message: string,
		value?: unknown,
		id?: string,
		options: SendOptions = {},
	): Promise<Outcome<Sent>> {
		const { sendTo: to } = this;
		const sent = dated<Outcome<Sent>>(
			await this.ask("send", { who, message, value, id, create: options.create, to }),
		);
		if (sent.isShared === true && to === undefined && !this.hasWarned) {
			this.hasWarned = true;
			process.emitWarning(SHARED_WARNING, "BatonWarning");
		}
		return sent;
	}

	/** Puts the data back to what they were at a moment. A player who is in the game is kicked, and can rejoin at once. */
	public async restore(who: number | string, time: Date, options: RestoreOptions = {}): Promise<Outcome<Restored>> {
		const { id = randomUUID(), abandonTransaction, versionAt } = options;
		const args = { who, at: seconds(time), id, abandonTransaction, versionAt: versionAt && seconds(versionAt) };
		return dated(await this.ask("restore", args));
	}

	/** What {@link restore} would do. Writes nothing. */
	public async previewRestore(
		who: number | string,
		time: Date,
		{ id, abandonTransaction }: RestoreOptions = {},
	): Promise<RestorePreview> {
		return this.preview("preview", { who, at: seconds(time), id, abandonTransaction });
	}

	/** Puts back what a desk's restore has replaced: the last one, or that with this `id`. A second call changes nothing. */
	public async undo(who: number | string, id?: string): Promise<Restored> {
		return dated(await this.ask("undo", { who, id }));
	}

	/** What {@link undo} would do. Writes nothing. */
	public previewUndo(who: number | string, id?: string): Promise<RestorePreview> {
		return this.preview("preview", { who, id });
	}

	/**
	 * Finishes a crashed trade or transaction that keeps ProfileStore or ProfileService out of a shared record. If a server
	 * has the record and does not answer within 20 s, what it has not saved is dropped. A key that holds only the desk's
	 * messages keeps these libraries out, too: with `sendTo: "handler"` it is freed, and the messages wait for their handlers.
	 */
	public reopen(who: number | string): Promise<Reopened> {
		return this.ask("reopen", { who, to: this.sendTo });
	}

	/** Removes a user's record and save slots, and the copies that Baton keeps of them. A user who is in the game is kicked. */
	public async erase(userId: number, { purge, id }: EraseOptions = {}): Promise<Outcome<Erased>> {
		checkUserId(userId);
		return dated(await this.ask("erase", { who: userId, purge, id }));
	}

	/** What {@link erase} would do, but for the copies in journals and a purge. Writes nothing. */
	public async previewErase(userId: number): Promise<ErasePreview> {
		checkUserId(userId);
		return this.preview("previewErase", { who: userId });
	}

	/** Removes what crashed trades and transactions have left and nothing needs. */
	public async sweep(options: SweepOptions = {}): Promise<Swept> {
		const { dryRun = false, onProgress } = options;
		const perMinute = checkRate(options.requestsPerMinute) ?? (this.isRecordServer ? undefined : SWEEP_PER_MINUTE);
		return this.ask("sweep", { isDry: dryRun, perMinute, undoDays: checkDays(options.undoDays) }, onProgress);
	}

	/**
	 * Waits for the calls so far, and ends the thread of the desk. Returns whether Roblox has passed on everything that game
	 * servers should know; if not, they find it in the records, minutes later.
	 */
	public close(): Promise<boolean> {
		this.closed ??= Promise.all(this.queues.values())
			.then(() => this.thread.call<boolean>("close", "{}"))
			.catch(() => false)
			.finally(() => this.thread.end());
		return this.closed;
	}

	private async preview<T>(name: string, args: Raw): Promise<T> {
		const raw = await this.ask(name, args);
		return dated({ ...raw, now: lookOf(raw.now as Raw) });
	}

	private async ask<T extends object = Raw>(
		name: string,
		args: Raw,
		onProgress?: SweepOptions["onProgress"],
	): Promise<T> {
		if (this.closed !== undefined) throw new DeskError("closed", "the desk is closed. Create a new Desk");
		const who = "who" in args ? idOrKey(args.who as number | string) : undefined;
		const text = encodeArguments({ ...args, who });
		const run = async (): Promise<T> => {
			if (!this.thread.isAlive) this.thread = this.startThread();
			const { thread } = this;
			await thread.opened;
			const call = (): Promise<T> => thread.call(name, text, onProgress);
			return WRITES.has(name) && args.isDry !== true
				? this.audit.around(name, JSON.parse(text) as Raw, call)
				: call();
		};
		const answer = Promise.resolve(this.queues.get(who)).then(() => this.limit(run));
		const ended = Promise.allSettled([answer]).then(() => {
			if (this.queues.get(who) === ended) this.queues.delete(who);
		});
		this.queues.set(who, ended);
		return answer;
	}
}
