import { simulate } from "../../../kit/cloud/simulate";
import { FENCED_SEQ } from "../../../src/record/shape";
import { MARKER_STORE } from "../../../src/recovery/markerStore";
import { breaks, Desk, JOURNAL, KEY, OTHER } from "./desk";
import { WALLETS } from "../../simulation/oracle/oracle";
import { checkOverlappingWrites } from "../../simulation/oracle/overlappingWrites";
import { NEW_WALLET } from "../../simulation/main/holdings";

/** A session of S1 that has written once. */
function opened(desk: Desk): void {
	desk.write(desk.record(desk.lock("a")));
	desk.write(desk.record(desk.lock("a", { Seq: 1 })));
}

/** Both records point at a journal that is not decided; operation 1 is theirs. */
function prepared(desk: Desk): void {
	const operation = desk.oracle.operations.begin("trade", desk.s1, 0);
	operation.keys = [KEY, OTHER];
	desk.journal("Preparing", [1]);
	const meta = { PendingTransaction: { Key: JOURNAL, Token: "journal" } };
	desk.write(desk.record(desk.lock("a"), {}, meta));
	desk.write(desk.record(desk.lock("b"), {}, meta), desk.s1, OTHER);
}

/** S1 waits with a transaction's outcome on the record; operation 1 is in it. */
function pending(desk: Desk): void {
	const operation = desk.oracle.operations.begin("transaction", desk.s1, 0);
	operation.keys = [KEY];
	desk.write({
		...desk.record(desk.lock("a")),
		Pending: { Id: "tx", Data: { ...NEW_WALLET, operations: [1] }, Migrations: [], JobId: desk.s1.jobId },
	});
}

/** A server sends an update of a key, which leaves the key as it is. */
function send({ s1 }: Desk, key = KEY, server = s1): void {
	const store = server.platform.dataStores.GetDataStore(WALLETS);
	server.spawn(() => store.UpdateAsync(key, () => $tuple(undefined)));
}

export = () => {
	describe("rule I1, old sessions write nothing: the checker of the fault tests reports", () => {
		it("a record that is removed", () => {
			breaks("the record was removed", opened, (desk) => desk.world.store(WALLETS).remove(KEY));
		});

		it("a record whose session counter decreases", () => {
			breaks(
				"Turn went back from 2 to 1",
				(desk) => desk.write(desk.record(desk.lock("a", { Turn: 2 }))),
				(desk) => desk.write(desk.record(undefined, {}, { Turn: 1, ReleasedToken: "a" })),
			);
		});

		it("a lock whose session counter differs from the record's", () => {
			breaks("a lock of turn 1 under turn 2", opened, (desk) =>
				desk.write(desk.record(desk.lock("a", { Seq: 2 }), {}, { Turn: 2 })),
			);
		});

		it("a save whose sequence number does not increase", () => {
			breaks("seq 1 was written over seq 1", opened, (desk) =>
				desk.write(desk.record(desk.lock("a", { Seq: 1 }))),
			);
		});

		it("a write by an old session after a newer one has begun", () => {
			breaks(
				"the session of a came back",
				(desk) => {
					opened(desk);
					desk.write(desk.record(undefined, {}, { ReleasedToken: "a" }));
					desk.write(desk.record(desk.lock("b", { Turn: 2 })));
					desk.write(desk.record(undefined, {}, { Turn: 2, ReleasedToken: "b" }));
				},
				(desk) => desk.write(desk.record(desk.lock("a", { Turn: 3, Seq: 2 }))),
			);
		});

		it("a new lock that does not increase the session counter", () => {
			breaks(
				"a new lock opened no turn of its own",
				(desk) => {
					opened(desk);
					desk.write(desk.record(undefined, {}, { ReleasedToken: "a" }));
				},
				(desk) => desk.write(desk.record(desk.lock("b"))),
			);
		});

		it("a write under another server's lock, and a release of it", () => {
			breaks("S2 wrote under the lock of S1", opened, (desk) =>
				desk.write(desk.record(desk.lock("a", { Seq: 2 })), desk.s2),
			);
			breaks("S2 released the lock of S1", opened, (desk) =>
				desk.write(desk.record(undefined, {}, { ReleasedToken: "a" }), desk.s2),
			);
			breaks("S2 released the lock of S1", opened, (desk) =>
				desk.write(desk.record(undefined, {}, { ReleasedToken: "unseen" }), desk.s2),
			);
		});

		it("a release of another session's lock", () => {
			breaks(
				"b released the lock a",
				(desk) => {
					desk.write(desk.record(desk.lock("b")));
					desk.write(desk.record(undefined, {}, { ReleasedToken: "b" }));
					desk.write(desk.record(desk.lock("a", { Turn: 2 })));
				},
				(desk) => desk.write(desk.record(undefined, {}, { Turn: 2, ReleasedToken: "b" })),
			);
		});
	});

	describe("rule I2, a running server keeps its locks: the checker of the fault tests reports", () => {
		const flagged = (desk: Desk): void => desk.write(desk.record(desk.lock("a", { Presence: true })));

		it("a lock that is taken from a server that sends heartbeats", () => {
			breaks(
				"S2 took the lock of S1, which beats",
				(desk) => {
					flagged(desk);
					desk.world.wait(9);
				},
				(desk) => desk.write(desk.record(desk.lock("b", { Turn: 2 }, desk.s2)), desk.s2),
			);
		});

		it("a lock that is taken from a running server without heartbeats, but not from a frozen or crashed one", () => {
			const take = (desk: Desk): void => desk.write(desk.record(desk.lock("b", { Turn: 2 }, desk.s2)), desk.s2);
			breaks("has not withdrawn its presence", flagged, (desk) => {
				desk.world.wait(11);
				take(desk);
			});
			breaks(
				"the record was removed",
				(desk) => {
					flagged(desk);
					desk.s1.pause();
					desk.world.wait(11);
					take(desk);
				},
				(desk) => desk.world.store(WALLETS).remove(KEY),
			);
			breaks(
				"the record was removed",
				(desk) => {
					flagged(desk);
					desk.s1.crash();
					take(desk);
				},
				(desk) => desk.world.store(WALLETS).remove(KEY),
			);
		});

		it("a lock without the Presence flag that is taken before it has expired", () => {
			breaks(
				"the lock of S1, which has no presence, was taken at the age of 200 s",
				(desk) => {
					desk.write(desk.record(desk.lock("a")));
					desk.world.wait(200);
				},
				(desk) => desk.write(desk.record(desk.lock("b", { Turn: 2 }, desk.s2)), desk.s2),
			);
		});

		it("a transaction's lock that is taken before it has expired", () => {
			breaks(
				"a transaction's lock was taken at the age of 9 s",
				(desk) => {
					desk.write(desk.record(desk.lock("a", { Tx: true, Expires: 10 })));
					desk.world.wait(9);
				},
				(desk) => desk.write(desk.record(desk.lock("b", { Turn: 2, Tx: true }, desk.s2)), desk.s2),
			);
		});
	});

	describe("rule I4, confirmed edits are durable: the checker of the fault tests reports", () => {
		const withDeposit = (desk: Desk): void => {
			const id = desk.deposit(1);
			desk.write(desk.record(desk.lock("a"), { deposits: [id] }));
		};

		it("a stored edit that is a duplicate, was never made, or was rejected", () => {
			breaks("deposit 1 was stored twice", withDeposit, (desk) =>
				desk.write(desk.record(desk.lock("a", { Seq: 1 }), { deposits: [1, 1] })),
			);
			breaks("deposit 2 was never made", withDeposit, (desk) =>
				desk.write(desk.record(desk.lock("a", { Seq: 1 }), { deposits: [1, 2] })),
			);
			breaks("deposit 1 was refused, and is stored", opened, (desk) => {
				const id = desk.deposit(1);
				desk.oracle.deposits[id - 1].isRefused = true;
				desk.write(desk.record(desk.lock("a", { Seq: 2 }), { deposits: [id] }));
			});
		});

		it("an edit that is stored for the wrong key or server, out of order, or under another session's lock", () => {
			breaks(
				"deposit 1 is of Player_1",
				(desk) => desk.deposit(1),
				(desk) => desk.write(desk.record(desk.lock("b"), { deposits: [1] }), desk.s1, OTHER),
			);
			breaks(
				"deposit 1 of S1 was written by S2",
				(desk) => desk.deposit(1),
				(desk) => desk.write(desk.record(desk.lock("b", {}, desk.s2), { deposits: [1] }), desk.s2),
			);
			breaks(
				"deposit 1 comes after a later one of its source",
				(desk) => {
					desk.deposit(1);
					desk.deposit(1);
				},
				(desk) => desk.write(desk.record(desk.lock("a"), { deposits: [2, 1] })),
			);
			breaks("deposit 2 of session 2 was written by session 1", withDeposit, (desk) => {
				desk.deposit(2);
				desk.write(desk.record(desk.lock("a", { Seq: 1 }), { deposits: [1, 2] }));
			});
		});

		it("an edit that another server commits, unless that server is applying its redo record", () => {
			const prepare = (Seq: number) => (desk: Desk) => {
				opened(desk);
				const Data = { ...NEW_WALLET, deposits: [desk.deposit(1)] };
				const Pending = { Id: "redo", Data, Migrations: [], JobId: desk.s2.jobId };
				desk.world.wait(300);
				desk.write(
					{ ...desk.record(desk.lock("a", { Seq })), Pending },
					Seq === FENCED_SEQ ? desk.s2 : desk.s1,
				);
				desk.write({ ...desk.record(undefined, {}, { ReleasedToken: "a" }), Pending });
			};
			const commit = (desk: Desk) => desk.world.store(MARKER_STORE).set("redo", "committed", { writer: "S2" });
			breaks("deposit 1 of S1 was written by S2", prepare(2), commit);
			simulate({ seed: 1 }, (world) => {
				const desk = new Desk(world);
				prepare(FENCED_SEQ)(desk);
				commit(desk);
				expect(desk.said()).to.equal("");
			});
		});

		it("a stored edit that later disappears", () => {
			breaks("deposit 1 was stored, and now is not", withDeposit, (desk) =>
				desk.write(desk.record(desk.lock("a", { Seq: 1 }), { deposits: [] })),
			);
		});

		it("a confirmed save that is not stored, and a load or read that lacks a confirmed edit", () => {
			breaks(
				"tells that deposit 1 is stored, and it is not",
				(desk) => desk.deposit(1),
				(desk) => desk.oracle.acknowledge(KEY, [1], "a save"),
			);
			const acknowledged = (desk: Desk): void => {
				withDeposit(desk);
				desk.oracle.acknowledge(KEY, [1], "a save");
				desk.world.wait(1);
				desk.oracle.expectAcknowledged(KEY, [1], desk.world.now(), "a load");
			};
			breaks("a load does not see deposit 1, acknowledged before", acknowledged, (desk) =>
				desk.oracle.expectAcknowledged(KEY, [], desk.world.now(), "a load"),
			);
		});
	});

	describe("rules I6, I11, all readers agree: the checker of the fault tests reports", () => {
		it("a load that returns other data than is stored", () => {
			breaks(
				"a load sees 0 deposits, 0 operations, 99 coins",
				(desk) => {
					opened(desk);
					desk.oracle.expectSame(KEY, NEW_WALLET, "a load");
				},
				(desk) => desk.oracle.expectSame(KEY, { ...NEW_WALLET, coins: 99 }, "a load"),
			);
		});

		it("a read of data that was not stored at any time during that read", () => {
			breaks(
				"a read sees operation 1, which is not stored",
				(desk) => {
					opened(desk);
					desk.oracle.expectRead(KEY, NEW_WALLET, 0, new Set(), "a read");
				},
				(desk) => desk.oracle.expectRead(KEY, { ...NEW_WALLET, operations: [1] }, 0, new Set(), "a read"),
			);
			breaks(
				"which nobody could find since it began",
				(desk) => {
					desk.deposit(1);
					opened(desk);
					desk.world.wait(5);
					desk.write(desk.record(desk.lock("a", { Seq: 2 }), { deposits: [1] }));
					desk.world.wait(5);
				},
				(desk) => desk.oracle.expectRead(KEY, NEW_WALLET, desk.world.now() - 2, new Set(), "a read"),
			);
		});
	});

	describe("rules I7, I8, a commit's outcome is final and stays readable: the checker of the fault tests reports", () => {
		it("a marker or journal whose outcome is overwritten", () => {
			breaks(
				"the marker said aborted, and now committed",
				(desk) => desk.marker("tx", "aborted"),
				(desk) => desk.marker("tx", "committed"),
			);
			breaks(
				"the journal said Aborted, and now Committed",
				(desk) => desk.journal("Aborted"),
				(desk) => desk.journal("Committed"),
			);
		});

		it("an outcome that is recreated with another value while a record depends on it", () => {
			breaks(
				"transaction tx was aborted, and now is not",
				(desk) => {
					pending(desk);
					desk.marker("tx", "aborted");
					desk.marker("tx", undefined);
				},
				(desk) => desk.marker("tx", "committed"),
			);
		});

		it("a record that points to a removed journal", () => {
			breaks("it points at a journal that is gone", prepared, (desk) => {
				desk.world.store(WALLETS).remove(JOURNAL);
			});
		});

		it("a record that waits for a committed marker which is gone", () => {
			breaks(
				"it waits for a marker that has committed and is gone",
				(desk) => {
					pending(desk);
					desk.marker("tx", "committed");
				},
				(desk) => desk.marker("tx", undefined),
			);
		});

		it("a record that is in a trade and a transaction at once", () => {
			breaks("a trade and a transaction are on the record at once", prepared, (desk) => {
				const meta = { PendingTransaction: { Key: JOURNAL, Token: "journal" } };
				const Pending = { Id: "tx", Data: NEW_WALLET, Migrations: [], JobId: desk.s1.jobId };
				desk.write({ ...desk.record(desk.lock("a", { Seq: 1 }), {}, meta), Pending });
			});
		});
	});

	describe("rules I6, I9, commits are atomic and conserve items: the checker of the fault tests reports", () => {
		it("a trade that only one player's record has", () => {
			breaks("operation 1 changed 1 of 2 records", prepared, (desk) =>
				desk.write(desk.record(desk.lock("a", { Seq: 1 }), { operations: [1] })),
			);
		});

		it("a record that drops a trade whose journal is committed", () => {
			breaks(
				"operation 1 was stored, and now is not",
				(desk) => {
					prepared(desk);
					desk.journal("Committed", [1]);
				},
				(desk) => desk.write(desk.record(desk.lock("a", { Seq: 1 }))),
			);
		});

		it("a commit that is applied twice, or to a record that it does not involve", () => {
			breaks(
				"operation 1 was applied twice",
				(desk) => {
					prepared(desk);
					desk.journal("Committed", [1]);
				},
				(desk) => desk.write(desk.record(desk.lock("a", { Seq: 1 }), { operations: [1, 1] })),
			);
			breaks("operation 1 is none of this record", opened, (desk) =>
				desk.write(desk.record(desk.lock("a", { Seq: 2 }), { operations: [1] })),
			);
		});

		it("created coins, a negative balance, and a duplicated or lost item", () => {
			breaks("5 coins came from nowhere", opened, (desk) =>
				desk.write(desk.record(desk.lock("a", { Seq: 2 }), { coins: 105 })),
			);
			breaks("it has -1 coins", opened, (desk) =>
				desk.write(desk.record(desk.lock("a", { Seq: 2 }), { coins: -1 })),
			);
			const withItem = (desk: Desk): void => {
				const id = desk.deposit(1, { hasItem: true });
				desk.write(desk.record(desk.lock("a"), { deposits: [id], items: [id] }));
			};
			breaks("item 1 is in 2 places", withItem, (desk) =>
				desk.write(desk.record(desk.lock("b"), { items: [1] }), desk.s1, OTHER),
			);
			breaks("item 1 is in 0 places", withItem, (desk) =>
				desk.write(desk.record(desk.lock("a", { Seq: 1 }), { deposits: [1] })),
			);
		});
	});

	describe("rules I5, I10, results are true and changes apply once: the checker of the fault tests reports", () => {
		it("a commit that returns success without being stored, or failure although it is stored then or later", () => {
			const operation = ({ oracle }: Desk) => oracle.operations.all[0];
			breaks("operation 1 is called committed, and 0 of 2 have it", prepared, (desk) =>
				desk.oracle.operations.tell(operation(desk), "committed"),
			);
			const committed = (desk: Desk): void => {
				prepared(desk);
				desk.journal("Committed", [1]);
				desk.oracle.operations.tell(operation(desk), "committed");
			};
			breaks("operation 1 is called failed, and is committed", committed, (desk) =>
				desk.oracle.operations.tell(operation(desk), "failed"),
			);
			breaks(
				"operation 1 was called failed, and commits",
				(desk) => {
					prepared(desk);
					desk.oracle.operations.tell(operation(desk), "failed");
				},
				(desk) => desk.journal("Committed", [1]),
			);
		});

		it("flush numbers that decrease, and trade ids that are dropped early or exceed their limit", () => {
			const kept = (desk: Desk): void =>
				desk.write(
					desk.record(undefined, {}, { Flushed: { writer: 4 }, FlushFloor: 3, TransactionIds: ["id"] }),
				);
			breaks("the lane of writer went back", kept, (desk) =>
				desk.write(
					desk.record(undefined, {}, { Flushed: { writer: 3 }, FlushFloor: 3, TransactionIds: ["id"] }),
				),
			);
			breaks("the lane of writer went back", kept, (desk) =>
				desk.write(desk.record(undefined, {}, { FlushFloor: 3, TransactionIds: ["id"] })),
			);
			breaks("its FlushFloor fell", kept, (desk) =>
				desk.write(
					desk.record(undefined, {}, { Flushed: { writer: 4 }, FlushFloor: 2, TransactionIds: ["id"] }),
				),
			);
			breaks("it has forgotten the trade id", kept, (desk) =>
				desk.write(desk.record(undefined, {}, { Flushed: { writer: 4 }, FlushFloor: 3 })),
			);
			const many = new Array<string>();
			for (let index = 0; index <= 200; index++) many.push(`id ${index}`);
			const full = (desk: Desk, from: number): void => {
				const ids = new Array<string>();
				for (let id = from; id < from + 200; id++) ids.push(`id ${id}`);
				desk.write(desk.record(undefined, {}, { TransactionIds: ids }));
			};
			breaks(
				"it has forgotten the trade id 1",
				(desk) => {
					full(desk, 0);
					full(desk, 1);
				},
				(desk) => desk.write(desk.record(undefined, {}, { TransactionIds: ["id 200", "id 201"] })),
			);
			breaks("it keeps 201 ids of trades", kept, (desk) =>
				desk.write(
					desk.record(undefined, {}, { Flushed: { writer: 4 }, FlushFloor: 3, TransactionIds: [...many] }),
				),
			);
		});
	});

	describe("one write per key at a time: the checker of the fault tests reports", () => {
		const hang = ({ world }: Desk): void => {
			world.faults.add({ service: "DataStore", key: KEY, effect: "hang", count: 1 });
		};

		it("a write that is sent while the same server has one in flight for that record", () => {
			breaks(
				"S1 writes it while its write of 1.000 is under way",
				(desk) => {
					send(desk);
					send(desk, OTHER);
					send(desk, KEY, desk.s2);
					// Journals have writers of their own.
					send(desk, JOURNAL);
					send(desk, JOURNAL);
					desk.s1.spawn(() => desk.s1.platform.dataStores.GetDataStore(WALLETS).GetAsync(KEY));
					desk.world.wait(1);
					checkOverlappingWrites(desk.oracle);
				},
				(desk) => {
					send(desk);
					send(desk);
					checkOverlappingWrites(desk.oracle);
				},
			);
		});

		it("a write that overtakes one that has waited less than 5 s for its response", () => {
			breaks(
				"S1 writes it while its write of 6.000 is under way",
				(desk) => {
					hang(desk);
					send(desk);
					desk.world.wait(5);
					send(desk);
					desk.world.wait(1);
					checkOverlappingWrites(desk.oracle);
				},
				(desk) => {
					hang(desk);
					send(desk);
					desk.world.wait(4.9);
					send(desk);
					checkOverlappingWrites(desk.oracle);
				},
			);
		});
	});

	describe("messages: the checker of the fault tests reports", () => {
		const letter = ({ oracle, s1 }: Desk, isPlain = true) =>
			oracle.letters.begin({ key: KEY, server: s1, isPlain }).id;
		const inbox = (...ids: ReadonlyArray<number>) => ({
			Inbox: ids.map((id) => ({ Id: `1~${id}`, Name: "letter", Value: id })),
		});
		const waits = (desk: Desk): void => {
			desk.write(desk.record(desk.lock("a"), {}, inbox(letter(desk), letter(desk))));
		};

		it("rule 9.1: a message that is lost, applied twice, or applied but still in the inbox", () => {
			breaks("letter 2 is lost", waits, (desk) => desk.write(desk.record(desk.lock("a"), {}, inbox(1))));
			const taken = (letters: ReadonlyArray<number>, ...left: ReadonlyArray<number>) => {
				return (desk: Desk) => desk.write(desk.record(desk.lock("a", { Seq: 1 }), { letters }, inbox(...left)));
			};
			breaks("letter 1 counts twice", waits, taken([1, 1], 2));
			breaks("letter 1 waits, and counts already", waits, taken([1], 1, 2));
		});

		it("rule 9.5: a message that overtakes an earlier one from the same sender", () => {
			breaks("letter 1 comes after a later one of its sender", waits, (desk) =>
				desk.write(desk.record(desk.lock("a", { Seq: 1 }), { letters: [2, 1] })),
			);
		});

		it("rule 9.2: a send that returns success without being stored, or failure although it is stored", () => {
			breaks("letter 3 was called sent, and is not", waits, (desk) => {
				letter(desk);
				desk.oracle.letters.tell(desk.oracle.letters.all[2], "sent");
			});
			breaks("letter 1 was called failed, and is sent", waits, ({ oracle }) =>
				oracle.letters.tell(oracle.letters.all[0], "failed"),
			);
		});

		it("rules 10.2, 10.3: a message that is applied without its transaction, or waits for a removed marker", () => {
			const bound = (desk: Desk): void => {
				const Inbox = [{ Id: "1~1", Name: "letter", Value: letter(desk, false), Tx: "tx" }];
				desk.write(desk.record(desk.lock("a"), {}, { Inbox }));
			};
			breaks("letter 1 counts, and its transaction has failed", bound, (desk) =>
				desk.write(desk.record(desk.lock("a"), {}, inbox(1))),
			);
			const decided = (desk: Desk): void => {
				bound(desk);
				desk.marker("tx", "committed");
			};
			breaks("letter 1 waits for a marker that has committed and is gone", decided, (desk) =>
				desk.marker("tx", undefined),
			);
		});
	});
};
