import { Server } from "../../../kit/cloud/server";
import { World } from "../../../kit/cloud/world";
import { CommitSpans } from "../commitSpans";
import { Notices } from "../notices";
import { Told } from "../operations";
import { Move } from "./purse";

/** One click that has passed its check. */
export interface Act {
	readonly id: number;
	readonly kind: string;
	/** A trade, transaction or purchase. The others are plain edits. */
	readonly isCommit: boolean;
	readonly server: Server;
	readonly at: number;
	readonly moves: Array<Move & { readonly key: string }>;
	told?: Told;
	/** The keys for which a save or release has called it stored. */
	readonly saved: Set<string>;
}

/** A plain edit of one purse. */
export interface Edit {
	readonly server: Server;
	readonly key: string;
	readonly at: number;
}

/** What the impatient players have done, and what their servers were told. */
export class Ledger {
	public readonly acts = new Array<Act>();
	/** One for each coin of the paying loop. */
	public readonly wages = new Array<Edit>();
	public readonly lostLocks = new Array<Edit>();
	public readonly commits = new CommitSpans();
	public readonly notices = new Notices();
	public readonly counts = new Map<string, number>();
	public readonly broken = new Array<string>();
	/** The servers whose calls were made to fail, or which were frozen. */
	public readonly troubled = new Set<Server>();

	/** @param hasHandlers Whether the game saves and begins commits in `onChanged`, so also between the halves of a gift. */
	public constructor(
		public readonly world: World,
		public readonly hasHandlers = false,
	) {}

	public begin(kind: string, server: Server, isCommit: boolean): Act {
		const id = this.acts.size() + 1;
		const act: Act = { id, kind, isCommit, server, at: this.world.now(), moves: [], saved: new Set() };
		this.acts.push(act);
		return act;
	}

	/** Enters what an act does to a purse. */
	public move({ id, kind, server, moves }: Act, key: string, what: Omit<Move, "act">): Move {
		const move = { ...what, act: id };
		moves.push({ ...move, key });
		const pets = `${what.gains !== undefined ? `, gains ${what.gains}` : ""}${what.loses !== undefined ? `, loses ${what.loses}` : ""}`;
		this.world.trace.note(server.name, `${kind} ${id}: ${key} ${what.coins} coins${pets}`);
		return move;
	}

	public count(what: string): void {
		const name = `impatient: ${what}`;
		this.counts.set(name, (this.counts.get(name) ?? 0) + 1);
	}

	public breaks(text: string): void {
		this.world.trace.note("rule", `BROKEN: ${text}`);
		if (!this.broken.includes(text)) this.broken.push(text);
	}
}
