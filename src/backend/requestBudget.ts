import { Platform } from "../platform/platform";
import { perPlatform } from "../util/perPlatform";
import { POLL_SECONDS, SHUTDOWN } from "../util/timing";
import { BulkLine } from "./bulkLine";

/** Requests set aside while commits run: a base, so many for each session, and less than an empty server's 60 in all. */
const RESERVE = { base: 4, each: 2, max: 50 };
/** Others leave a little more, or they would take each request before a waiting commit or lookup sees it. */
const LEAD = 2;
/** Reads that lookups leave for joins, saves and sales: a base, and so many for each player. */
const FLOOR = { base: 10, each: 2 };

/** Not part of {@link Platform}: a game's own may lack it. */
interface BudgetService {
	GetRequestBudgetForRequestType(kind: Enum.DataStoreRequestType): number;
}

/** A driver's open and closing sessions. */
export interface KeyHolder {
	keys(): ReadonlyArray<string>;
}

/**
 * Gives commits the first call on this server's data store budget. Behind a full queue of other requests, a commit would
 * outlast a closing server. Lookups, which are the game's peeks, fetches, views and counts, leave a floor to
 * joins, saves and sales. Messages and first counts have the last call, beyond a small share.
 */
export class RequestBudget {
	/** How many sessions are in a commit, or wait to begin one. */
	private claims = 0;
	/** Roblox has answered 0 for kinds of requests that it did not count, so 0 means nothing until more was seen. */
	private isCounted = false;
	/** The most reads that a lookup has found. A game may lower its limit, so the floor takes half of that at most. */
	private maxReads = 0;

	/** For each driver, the keys that it has yet to release. */
	public readonly holders: Set<KeyHolder> = new Set();
	/** The reads of stocks that have no count yet. */
	public readonly firstCounts: BulkLine;
	private readonly messages: BulkLine;

	public constructor(private readonly platform: Platform) {
		this.firstCounts = new BulkLine(platform, () => !this.isShortForLookups(LEAD));
		this.messages = new BulkLine(
			platform,
			() =>
				!this.isShortForLookups(LEAD) &&
				this.left() > math.max(this.floor(), math.min(this.releases(), this.maxReads / 2)),
		);
	}

	/** Yields until a message may be written, or a commit `isBehind` it. Once its sender `isClosing`, it leaves only the releases. */
	public awaitMessageTurn(isClosing: () => boolean, isBehind?: () => boolean): void {
		this.messages.wait(
			() => isBehind?.() === true || (isClosing() && this.left() > this.releases() && !this.isShort()),
		);
	}

	/** A session begins a commit, or ends one. Does not yield. */
	public claim(sessions: 1 | -1): void {
		this.claims += sessions;
	}

	/** Whether the budget has what the commits need. Does not yield. */
	public hasRoom(spare = 0): boolean {
		const left = this.left();
		return this.claims === 0 || left >= math.min(RESERVE.base + RESERVE.each * this.claims, RESERVE.max) + spare;
	}

	/** Whether a request that only shortens a wait leaves enough for all others. Does not yield. */
	public hasPlenty(): boolean {
		return this.left() > RESERVE.max + this.platform.players.GetPlayers().size();
	}

	/** Whether a request would have to queue. Does not yield. */
	public isEmpty(): boolean {
		return (this.reported() ?? 1) < 1;
	}

	/** Whether commits need what is left. Does not yield. */
	public isShort(): boolean {
		return (this.claims > 0 || !this.isCounted) && !this.hasRoom(LEAD);
	}

	/** Whether a lookup would take a request that anything else may need (rule X21). Does not yield. */
	public isShortForLookups(spare = 0): boolean {
		const reads = this.reportedOf("StandardRead") ?? this.maxReads;
		this.maxReads = math.max(this.maxReads, reads);
		return reads < this.floor(spare) || this.isShort();
	}

	/** Yields while commits need what is left, unless it `isCancelled`. Returns false if they still do. */
	public giveWay(isCancelled?: () => boolean): boolean {
		return this.waitWhile(() => this.isShort(), isCancelled);
	}

	/** The same for a lookup, which gives way to all others. */
	public giveWayToAll(isCancelled?: () => boolean): boolean {
		return this.waitWhile(() => this.isShortForLookups(), isCancelled);
	}

	/** The floor does not cover these: it sinks as players leave, before their profiles are written. */
	private releases(): number {
		let count = 0;
		for (const holder of this.holders) count += holder.keys().size();
		return count;
	}

	private floor(spare = 0): number {
		const floor = FLOOR.base + FLOOR.each * this.platform.players.GetPlayers().size();
		return math.min(floor + spare, this.maxReads / 2);
	}

	private waitWhile(isShort: () => boolean, isCancelled?: () => boolean): boolean {
		const deadline = this.platform.clock() + SHUTDOWN.commits;
		while (isShort()) {
			if (this.platform.clock() >= deadline || isCancelled?.() === true) return false;
			this.platform.task.wait(POLL_SECONDS);
		}
		return true;
	}

	/** How many updates the server may send now; infinite if that is not known. */
	private left(): number {
		const left = this.reported();
		this.isCounted ||= left !== undefined && left > 0;
		return left !== undefined && this.isCounted ? left : math.huge;
	}

	private reported(): number | undefined {
		const [reads, writes] = [this.reportedOf("StandardRead"), this.reportedOf("StandardWrite")];
		return reads !== undefined && writes !== undefined ? math.min(reads, writes) : undefined;
	}

	private reportedOf(kind: "StandardRead" | "StandardWrite"): number | undefined {
		const service = this.platform.dataStores as unknown as BudgetService;
		const [isOk, left] = pcall(() => service.GetRequestBudgetForRequestType(Enum.DataStoreRequestType[kind]));
		return isOk ? left : undefined;
	}
}

/** The budget of a server. */
export const requestBudgetOf = perPlatform((platform) => new RequestBudget(platform));
