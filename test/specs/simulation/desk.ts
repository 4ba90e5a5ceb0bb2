import { StoredLock, StoredMeta, StoredRecord } from "../../../src/record/types";
import { Journal, JOURNAL_KIND, JournalState } from "../../../src/recovery/journal";
import { MARKER_STORE } from "../../../src/recovery/markerStore";
import { Server } from "../../../kit/cloud/server";
import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { Oracle, WALLETS } from "../../simulation/oracle/oracle";
import { Holdings, NEW_WALLET } from "../../simulation/main/holdings";
import { holds } from "../assertions";

export const KEY = "Player_1";
export const OTHER = "Player_2";
export const JOURNAL = "CKTxn_guid";

/** A world in which a spec writes valid or invalid records directly, to see what the random search's checks report. */
export class Desk {
	public readonly oracle: Oracle;
	public readonly s1: Server;
	public readonly s2: Server;

	public constructor(public readonly world: World) {
		this.oracle = new Oracle(world);
		this.s1 = world.startServer();
		this.s2 = world.startServer();
		for (const server of [this.s1, this.s2]) this.oracle.addServer(server, true);
	}

	/** Returns a server's lock, by default as its session first writes it. */
	public lock(token: string, fields: Partial<StoredLock> = {}, { jobId }: Server = this.s1): StoredLock {
		return { JobId: jobId, Token: token, Turn: 1, Seq: 0, Time: 0, ...fields };
	}

	/** Returns a record under a lock, or under none. */
	public record(lock?: StoredLock, data: Partial<Holdings> = {}, meta: Partial<StoredMeta> = {}): StoredRecord {
		return {
			Data: { ...NEW_WALLET, ...data },
			Lock: lock,
			Meta: { Turn: lock?.Turn ?? 1, Migrations: [], ...meta },
		};
	}

	public write(value: StoredRecord, writer: Server = this.s1, key: string = KEY): void {
		this.world.store(WALLETS).set(key, value, { writer: writer.name });
	}

	/** Returns the journal of a trade of both records, in which each gets `operations`. */
	public journal(state: JournalState, operations: ReadonlyArray<number> = []): void {
		const entry = { Data: { ...NEW_WALLET, operations }, Seen: ["id"] };
		const value: Journal = {
			Kind: JOURNAL_KIND,
			Token: "journal",
			Id: "id",
			State: state,
			Entries: { [KEY]: entry, [OTHER]: entry },
			Settled: {},
			Meta: { UserIds: [1, 2] },
		};
		this.world.store(WALLETS).set(JOURNAL, value, { writer: this.s1.name });
	}

	public marker(id: string, outcome: "committed" | "aborted" | undefined): void {
		const markers = this.world.store(MARKER_STORE);
		if (outcome === undefined) markers.remove(id);
		else markers.set(id, outcome, { writer: this.s1.name });
	}

	/** Adds a session's deposit to the record, and returns its number. */
	public deposit(session: number, fields: { readonly coins?: number; readonly hasItem?: boolean } = {}): number {
		const { coins = 0, hasItem = false } = fields;
		return this.oracle.deposit({ coins, hasItem, key: KEY, server: this.s1, session, isQueued: false });
	}

	/** Returns the violations that were reported since the last call. */
	public said(): string {
		const { violations } = this.oracle;
		const texts = violations.map(({ text }) => text);
		violations.clear();
		return texts.join("; ");
	}
}

/** Asserts that `good` violates no rule, and that `bad` then causes a report that contains `text`. */
export function breaks(text: string, good: (desk: Desk) => void, bad: (desk: Desk) => void): void {
	simulate({ seed: 1 }, (world) => {
		const desk = new Desk(world);
		good(desk);
		const early = desk.said();
		if (early !== "") error(`broken before: ${early}`, 0);
		bad(desk);
		const said = desk.said();
		if (!holds(said, text)) error(`not "${text}", but "${said}"`, 0);
	});
}
