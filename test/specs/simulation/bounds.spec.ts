import { NEW_WALLET } from "../../simulation/main/holdings";
import { simulate } from "../../../kit/cloud/simulate";
import { Desk, JOURNAL, KEY, OTHER } from "./desk";

/** Plays `play` by hand; all that the rules say of it is `text`, to the letter: "" where it breaks none. */
function says(text: string, play: (desk: Desk) => void): void {
	simulate({ seed: 1 }, (world) => {
		const desk = new Desk(world);
		play(desk);
		const said = desk.said();
		if (said !== text) error(`not "${text}", but "${said}"`, 0);
	});
}

/** S1's lock, and S2's over it when it is so old. */
function takenAt(seconds: number, lock: Parameters<Desk["lock"]>[1], prepare?: (desk: Desk) => void) {
	return (desk: Desk): void => {
		prepare?.(desk);
		desk.write(desk.record(desk.lock("a", lock)));
		desk.world.wait(seconds);
		desk.write(desk.record(desk.lock("b", { Turn: 2 }, desk.s2)), desk.s2);
	};
}

/** Operation 1 of both records. */
function begin(desk: Desk): void {
	desk.oracle.operations.begin("trade", desk.s1, 0).keys = [KEY, OTHER];
}

function point(desk: Desk): void {
	const meta = { PendingTransaction: { Key: JOURNAL, Token: "journal" } };
	desk.write(desk.record(desk.lock("a"), {}, meta));
	desk.write(desk.record(desk.lock("b"), {}, meta), desk.s1, OTHER);
}

function pend(desk: Desk): void {
	const Pending = { Id: "tx", Data: NEW_WALLET, Migrations: [], JobId: desk.s1.jobId };
	desk.write({ ...desk.record(desk.lock("a")), Pending });
}

export = () => {
	describe("the checker of Baton's randomized fault tests", () => {
		it("rule I1: accepts consecutive sessions, and another server's recovery write that leaves the lock unchanged", () => {
			says("", (desk) => {
				desk.write(desk.record(desk.lock("a")));
				desk.write(desk.record(desk.lock("a", { Seq: 1 })));
				desk.write(desk.record(desk.lock("a", { Seq: 1 }), {}, { RefusedTransaction: "fence" }), desk.s2);
				desk.write(desk.record(undefined, {}, { ReleasedToken: "a" }));
				desk.write(desk.record(desk.lock("b", { Turn: 2 }, desk.s2)), desk.s2);
				desk.write(desk.record(undefined, {}, { Turn: 2, ReleasedToken: "b" }), desk.s2);
				// An acquire that lands once more opens a turn in which nobody writes.
				desk.write(desk.record(desk.lock("a", { Turn: 3 })));
			});
			says("S2 wrote under the lock of S1", (desk) => {
				desk.write(desk.record(desk.lock("a")));
				desk.write(desk.record(desk.lock("a", { Seq: 1 })), desk.s2);
			});
		});

		it("rule I2: lets a transaction's lock be taken after its own lifetime, which is 10 s by default", () => {
			says("", takenAt(4, { Tx: true, Expires: 4 }));
			says("a transaction's lock was taken at the age of 3 s", takenAt(3, { Tx: true, Expires: 4 }));
			says("", takenAt(10, { Tx: true }));
			says("a transaction's lock was taken at the age of 9 s", takenAt(9, { Tx: true }));
		});

		it("rule I2: lets a lock without heartbeats be taken at the configured age, and a crashed server's at any age", () => {
			const soon = ({ oracle }: Desk): void => {
				oracle.staleSeconds = 30;
			};
			says("", takenAt(241, {}));
			says("the lock of S1, which has no presence, was taken at the age of 239 s", takenAt(239, {}));
			says("", takenAt(31, {}, soon));
			says("the lock of S1, which has no presence, was taken at the age of 29 s", takenAt(29, {}, soon));
			says(
				"",
				takenAt(1, {}, ({ s1 }) => s1.crash()),
			);
		});

		it("rule I4: accepts edits that are stored in order, including lockless ones under a session lock", () => {
			says("", (desk) => {
				const first = desk.deposit(1);
				desk.write(desk.record(desk.lock("a"), { deposits: [first] }));
				const gift = { coins: 5, hasItem: true, key: KEY, server: desk.s1, isQueued: true };
				const second = desk.oracle.deposit({ ...gift, session: 2 });
				const data = { deposits: [first, second], coins: 105, items: [second] };
				desk.write(desk.record(desk.lock("a", { Seq: 1 }), data));
				desk.oracle.acknowledge(KEY, [first, second], "a save");
			});
		});

		it("rules I4, I11: reports a load of a record that does not exist, and a read of an edit that is not stored", () => {
			says("a load sees a record that is not stored", ({ oracle }) =>
				oracle.expectSame(KEY, NEW_WALLET, "a load"),
			);
			const read = (own: ReadonlyArray<number>) => (desk: Desk) => {
				const id = desk.deposit(1);
				desk.write(desk.record(desk.lock("a")));
				desk.oracle.expectRead(KEY, { ...NEW_WALLET, deposits: [id] }, 0, new Set(own), "a read");
			};
			says("", read([1]));
			says("a read sees deposit 1, which is not stored", read([]));
		});

		it("rule I7: accepts a journal or marker that is recreated with another outcome if no record depends on it", () => {
			says("", (desk) => {
				desk.marker("tx", "committed");
				desk.marker("tx", undefined);
				desk.marker("tx", "aborted");
				desk.journal("Aborted");
				desk.world.store("Wallets").remove(JOURNAL);
				desk.journal("Committed");
			});
			says("the marker said committed, and now aborted", (desk) => {
				desk.marker("tx", "committed");
				desk.marker("tx", "aborted");
			});
		});

		it("rule I7: reports a trade whose outcome changes while records point to its journal", () => {
			says(
				"the journal said Aborted, and now Preparing; trade CKTxn_guid was aborted, and now is not",
				(desk) => {
					desk.journal("Preparing");
					point(desk);
					desk.journal("Aborted");
					desk.journal("Preparing");
				},
			);
		});

		it("rule I8: allows the removal of an aborted marker at any time, and of a journal once no record points to it", () => {
			says("", (desk) => {
				pend(desk);
				desk.marker("tx", "aborted");
				desk.marker("tx", undefined);
			});
			says("", (desk) => {
				desk.journal("Preparing");
				point(desk);
				desk.journal("Aborted");
				desk.write(desk.record(desk.lock("a", { Seq: 1 })));
				desk.write(desk.record(desk.lock("b", { Seq: 1 })), desk.s1, OTHER);
				desk.world.store("Wallets").remove(JOURNAL);
			});
		});

		it("rules I5, I6, I10: accepts a saved trade that returned committed, and either outcome of one that returned undecided", () => {
			const commit = (desk: Desk): void => {
				begin(desk);
				desk.journal("Preparing", [1]);
				point(desk);
				desk.oracle.operations.tell(desk.oracle.operations.all[0], "unknown");
				desk.journal("Committed", [1]);
				desk.oracle.operations.tell(desk.oracle.operations.all[0], "committed");
				desk.write(desk.record(desk.lock("a", { Seq: 1 }), { operations: [1] }));
				desk.write(desk.record(desk.lock("b", { Seq: 1 }), { operations: [1] }), desk.s1, OTHER);
			};
			says("", commit);
			says("operation 1 is called failed, and is committed", (desk) => {
				commit(desk);
				desk.oracle.operations.tell(desk.oracle.operations.all[0], "failed");
			});
		});

		it("rule I10: lets a record forget a closed lockless profile's last flush, and the oldest of 200 trade ids", () => {
			const ids = (from: number, to: number): Array<string> => {
				const all = new Array<string>();
				for (let index = from; index <= to; index++) all.push(`id ${index}`);
				return all;
			};
			const kept = (first: number, last: number) => (desk: Desk) => {
				desk.write(desk.record(undefined, {}, { Flushed: { writer: 4 }, TransactionIds: ids(1, 200) }));
				desk.write(desk.record(undefined, {}, { FlushFloor: 4, TransactionIds: ids(first, last) }));
			};
			says("", kept(2, 201));
			says("it keeps 201 ids of trades", kept(1, 201));
			says("it has forgotten the trade id 1", kept(2, 200));
		});
	});
};
