import { RawRecord } from "../../../src/shareWith/rawRecord";
import { Findings } from "../common/sideGame";
import { STORE } from "../fleet/games";
import { EXEMPTED } from "../judge/judge";
import { Action, ActionKind, EXEMPTIONS, recipientOf } from "./actions";
import { GUILD, GUILDS, keyOf, LifeData, Outcome, USERS } from "./api";
import { Deployment } from "./deployments";
import { fateOf, Past, Replacement, whyRepeated } from "./replacements";
import { stateOf, StoredState } from "./storedState";

/** What a life has promised one user. A restore, overwrite or erasure begins a new epoch, with new promises. */
interface Account extends Past {
	epoch: number;
	stored: StoredState;
	/** The actions that are stored or confirmed, which every later load must have. */
	readonly kept: Set<string>;
	/** The messages that have arrived, which the data must have by the end. */
	readonly owed: Set<string>;
}

/** What a user's load must contain, as of its start. */
export interface Expectation {
	readonly epoch: number;
	readonly kept: ReadonlyArray<string>;
}

/** Checks every stored version and every load of a life, and at its end that all actions are whole. */
export class Ledger {
	public readonly actions = new Map<string, Action>();
	/** The deployment of each game server, by its name. */
	public readonly deployments = new Map<string, Deployment>();
	public writes = 0;
	private readonly accounts = new Map<number, Account>();
	/** The overwrites that are not stored yet. A later restore may bring back the tag of one that was. */
	private readonly openOverwrites = new Set<string>();
	/** What each restore has replaced, by its id. */
	private readonly restores = new Map<string, StoredState>();
	private readonly reported = new Set<string>();

	public constructor(private readonly findings: Findings) {
		const { world } = findings;
		for (const user of USERS) {
			const stored = stateOf(undefined);
			this.accounts.set(user, {
				epoch: 0,
				stored,
				kept: new Set(),
				owed: new Set(),
				rolledBack: new Set(),
				hasReusedIds: false,
			});
		}
		world.dataStores.onStored = ({ name }, key, { writer }) => {
			const user = name === STORE ? USERS.find((each) => keyOf(each) === key) : undefined;
			if (user !== undefined) this.stored(user, world.store(STORE).get<RawRecord>(key), `${writer}`);
		};
	}

	public epochOf(user: number): number {
		return this.accounts.get(user)!.epoch;
	}

	/** Records a new action. `epochs` are those of the sessions in which it is made. */
	public begin(
		kind: ActionKind,
		isOnDriver: boolean,
		users: ReadonlyArray<number>,
		epochs: ReadonlyArray<number> = [],
	): Action {
		const id = `${kind}${this.actions.size() + 1}`;
		const allEpochs = users.map((user, index) => epochs[index] ?? this.epochOf(user));
		const action: Action = { id, kind, users, epochs: allEpochs, isOnDriver, outcome: "unknown" };
		this.actions.set(id, action);
		if (kind === "overwrite") this.openOverwrites.add(id);
		return action;
	}

	public ended(action: Action, outcome: Outcome): void {
		const { id, kind, users, epochs } = action;
		this.findings.world.trace.note("game", `${id} is ${outcome}`);
		if (outcome === "unknown") return;
		action.outcome = outcome;
		this.findings.count(`${kind} ${outcome}`);
		if (outcome === "rejected") return;
		users.forEach((user, index) => {
			if (user !== recipientOf(action) && epochs[index] === this.epochOf(user))
				this.accounts.get(user)!.kept.add(id);
		});
	}

	/** Returns the messages that wait in a user's record. */
	public waitingFor(user: number): Array<Action> {
		return this.accounts.get(user)!.stored.waiting.map((id) => this.actions.get(id)!);
	}

	public expectationOf(user: number): Expectation {
		const { epoch, kept } = this.accounts.get(user)!;
		return { epoch, kept: [...kept] };
	}

	public loaded(user: number, data: LifeData, { epoch, kept }: Expectation, server: string): void {
		this.checkCounts(user, data, `the load on ${server}`);
		if (epoch !== this.epochOf(user)) return;
		for (const id of kept) if (!data.tags.has(id)) this.broken(user, id, `is lost in the load on ${server}`);
	}

	/** Checks the users' last data. `readsUpdates` is false if no server with handlers can load them any more. */
	public finish(last: ReadonlyMap<number, LifeData>, readsUpdates: boolean): void {
		const timesIn = (user: number, id: string): number => math.min(last.get(user)!.tags.get(id) ?? 0, 1);
		const isUnread = (action: Action, user: number): boolean => {
			const isWaiting =
				!readsUpdates && user === recipientOf(action) && !action.isOnDriver && timesIn(user, action.id) === 0;
			if (isWaiting) this.exempt(action.id, EXEMPTIONS.unreadUpdate);
			return isWaiting;
		};
		for (const [user, { owed, stored }] of this.accounts) {
			this.checkCounts(user, last.get(user)!, "the last data");
			for (const id of owed) {
				if (timesIn(user, id) === 1 || (stored.waiting.includes(id) && isUnread(this.actions.get(id)!, user)))
					continue;
				this.broken(user, id, "has arrived, and is never applied");
			}
		}
		const guild = stateOf(this.findings.world.store(GUILDS).get<RawRecord>(GUILD)).tags;
		for (const [id, action] of this.actions) {
			const { kind, users, epochs, outcome } = action;
			const [first, final] = [users[0], users[users.size() - 1]];
			if ((guild.get(id) ?? 0) > 1) this.broken(first, id, "is applied twice to the guild");
			// The partners of a player whose data was replaced keep what they received.
			if (users.some((user, index) => epochs[index] !== this.epochOf(user)) || isUnread(action, final)) continue;
			const times = users.map((user) => timesIn(user, id));
			if (kind === "deposit") {
				const [given, refunded] = [timesIn(first, `${id} given`), timesIn(first, `${id} refunded`)];
				if (given + refunded !== times[0]) this.broken(first, id, "is not either given or refunded");
				times[0] = given;
				times.push(guild.get(id) ?? 0);
			}
			if (times.some((each) => each !== times[0])) this.broken(first, id, `is split: ${times.join(" and ")}`);
			else if (outcome === (times[0] === 0 ? "confirmed" : "rejected"))
				this.broken(first, id, `was ${outcome}, and is applied ${times[0]} times`);
			// Roblox repeats a receipt until it is granted.
			else if (kind === "buy" && times[0] === 0) this.broken(first, id, "is never granted");
		}
	}

	private stored(user: number, record: RawRecord | undefined, writer: string): void {
		const account = this.accounts.get(user)!;
		const [before, after] = [account.stored, stateOf(record)];
		account.stored = after;
		this.writes += 1;
		const added = [...after.tags].mapFiltered(([id]) => (before.tags.has(id) ? undefined : id)).sort();
		const lost = [...before.tags].mapFiltered(([id]) => (after.tags.has(id) ? undefined : id)).sort();
		const loses = lost.isEmpty() ? "" : `, loses [${lost.join()}]`;
		const change =
			record === undefined ? "is removed" : `gains [${added.join()}]${loses}, waiting [${after.waiting.join()}]`;
		this.findings.world.trace.note("store", `${keyOf(user)} by ${writer} ${change}`);
		const isOverwrite = added.some((id) => this.openOverwrites.delete(id));
		const isRestore = after.restoreId !== undefined && !this.restores.has(after.restoreId);
		if (isRestore) this.checkUndo(user, before, after);
		if (isRestore || isOverwrite)
			this.replaced(user, { before, after, isRestore, by: this.deployments.get(writer) });
		if (isRestore || isOverwrite || record === undefined) {
			this.findings.count(isRestore ? "a restore" : isOverwrite ? "an overwrite" : "an erasure");
			for (const id of account.owed)
				if (!after.tags.has(id) && !after.waiting.includes(id)) account.rolledBack.add(id);
			account.epoch += 1;
			account.kept.clear();
			account.owed.clear();
		} else {
			for (const id of lost) this.broken(user, id, `is removed by ${writer}`);
		}
		account.hasReusedIds ||= after.lastUpdate < before.lastUpdate;
		for (const [id] of after.tags) {
			account.kept.add(id);
			if (recipientOf(this.actions.get(id)) === user) account.owed.add(id);
		}
		for (const id of after.waiting) account.owed.add(id);
		if (after.data !== undefined) this.checkCounts(user, after.data, `the write of ${writer}`);
	}

	/** Remembers what a restore replaces, and checks that its undo brings all of that back. */
	private checkUndo(user: number, before: StoredState, { restoreId, tags }: StoredState): void {
		this.restores.set(restoreId!, before);
		const [undoneId] = restoreId!.match("^undo:(.+)$");
		const undone = undoneId !== undefined ? this.restores.get(undoneId as string) : undefined;
		if (undone === undefined) return;
		this.findings.count("an undo");
		for (const [id] of undone.tags) if (!tags.has(id)) this.broken(user, id, "is not brought back by the undo");
	}

	/** Checks that a restore or overwrite drops no waiting message that its data lacks, and notes what may repeat. */
	private replaced(user: number, replacement: Replacement): void {
		const { before, after } = replacement;
		for (const id of before.waiting) {
			if (after.tags.has(id)) this.findings.count("a waiting message that the restored data includes");
			const fate = fateOf(this.actions.get(id)!, replacement, this.accounts.get(user)!);
			if (fate === "dropped") this.broken(user, id, "is dropped while it waits");
			else if (fate !== "kept" && fate !== "rolled back") this.exempt(id, fate);
		}
		for (const id of after.waiting)
			if (!before.waiting.includes(id)) this.findings.count("a message that waits again");
		for (const [, action] of this.actions) action.mayRepeat ??= whyRepeated(action, replacement);
	}

	private checkCounts(user: number, { tags, total }: LifeData, where: string): void {
		let sum = 0;
		for (const [id, times] of tags) {
			sum += times;
			if (times === 1) continue;
			const excuse = this.actions.get(id)?.mayRepeat;
			if (excuse === undefined) this.broken(user, id, `is applied ${times} times in ${where}`);
			else this.exempt(id, excuse);
		}
		if (sum !== total) this.broken(user, "the total", `is ${total} beside ${sum} tags in ${where}`);
	}

	/** Counts an exemption once for each action. */
	private exempt(id: string, why: string): void {
		if (!this.reported.has(`${id} ${why}`)) this.findings.count(EXEMPTED + why);
		this.reported.add(`${id} ${why}`);
	}

	/** Reports the first problem with each action. */
	private broken(user: number, id: string, problem: string): void {
		if (!this.reported.has(id)) this.findings.broken(keyOf(user), `${id} ${problem}`);
		this.reported.add(id);
	}
}
