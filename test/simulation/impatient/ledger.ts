import { Server } from "../../../kit/cloud/server";
import { World } from "../../../kit/cloud/world";
import { Judge } from "../judge/judge";
import { Told } from "../oracle/commitChecker";
import { Findings } from "../common/sideGame";
import { idsOf, Move, PURSES } from "./purse";

/** One player action that has passed the game's own check. */
export interface Act {
	readonly id: number;
	readonly kind: string;
	/** True for a trade, transaction or purchase, and false for plain edits. */
	readonly isCommit: boolean;
	readonly server: Server;
	readonly at: number;
	readonly moves: Array<Move & { readonly key: string }>;
	told?: Told;
}

/** Records the players' actions, and the results that their servers got. */
export class Ledger {
	public readonly acts = new Array<Act>();
	public readonly findings: Findings;
	public readonly edits: Judge;
	/** The number of wages paid so far. */
	public wages = 0;

	/**
	 * @param hasHandlers Whether `onChanged` handlers save and begin commits, even between a gift's two edits.
	 * @param hasRejections Whether payments fail by a rejected helper, also in trades, instead of by a throw.
	 */
	public constructor(
		public readonly world: World,
		public readonly hasHandlers = false,
		public readonly hasRejections = false,
	) {
		this.findings = new Findings(world);
		this.edits = new Judge(world, { stores: [PURSES], idsOf }, this.findings);
	}

	public begin(kind: string, server: Server, isCommit: boolean): Act {
		const id = this.acts.size() + 1;
		const act: Act = { id, kind, isCommit, server, at: this.world.now(), moves: [] };
		this.acts.push(act);
		return act;
	}

	/** Records what an act does to one purse, and returns that change. */
	public move({ id, kind, server, moves }: Act, key: string, what: Omit<Move, "act">): Move {
		const move = { ...what, act: id };
		moves.push({ ...move, key });
		const pets = `${what.gains !== undefined ? `, gains ${what.gains}` : ""}${what.loses !== undefined ? `, loses ${what.loses}` : ""}`;
		this.world.trace.note(server.name, `${kind} ${id}: ${key} ${what.coins} coins${pets}`);
		return move;
	}

	public count(what: string): void {
		this.findings.count(`impatient: ${what}`);
	}

	public breaks(text: string): void {
		this.findings.broken("the shop", text);
	}
}
