import { StoredRecord } from "../../../src/record/types";
import { Journal } from "../../../src/recovery/journal";
import { must } from "../assertions";
import { STORE } from "../game";
import { KEYS, sibling, SIDES, USERS, withTraders } from "./traders";

/** Each spec checks one rule that a two-phase commit needs to keep a trade atomic. */
export = () => {
	describe("the invariants of two-phase commit", () => {
		it("commit and abort write the same record, and only one of them wins", () => {
			withTraders((traders, _, world) => {
				// Between prepares and decision the trader's server stands still, and another one aborts.
				traders.fault({ durableOnly: true, nth: 4, count: 1, effect: "delay", stage: "arrive", seconds: 60 });
				traders.start();
				world.waitUntil(() => traders.points("A") && traders.points("B"));
				const key = traders.journalKeys()[0];
				const journal = traders.journal()!;
				world.store(STORE).set(key, { ...journal, State: "Aborted" });
				const answer = traders.answered();
				must(!answer.success && answer.error.type === "aborted", "the abort did not win");
				traders.audit("aborted");
			});
		});

		it("the journal exists as long as any record points at it", () => {
			for (let nth = 1; nth <= 6; nth++) {
				withTraders((traders, [fresh], world) => {
					const crash = traders.fault({ durableOnly: true, nth, effect: "crashAfter" });
					traders.start();
					world.waitUntil(() => crash.hits > 0);
					for (const side of SIDES) {
						must(
							!traders.points(side) || traders.journal() !== undefined,
							`after write ${nth}: ${side} points nowhere`,
						);
					}
					fresh.joined("A");
					must(
						!traders.points("B") || traders.journal() !== undefined,
						`after write ${nth}, A loaded: B points nowhere`,
					);
				});
			}
		});

		it("no load returns data while the journal is undecided", () => {
			withTraders((traders, [fresh], world) => {
				const crash = traders.fault({ durableOnly: true, nth: 3, effect: "crashAfter" });
				traders.start();
				world.waitUntil(() => crash.hits > 0);
				const coming = fresh.coming(USERS.A);
				let states = "";
				world.waitUntil(() => {
					const journal = traders.journal();
					if (coming.ended === undefined) states = journal !== undefined ? journal.State : states;
					return coming.ended !== undefined;
				}, 30);
				must(states === "Aborted", `the data were shown over a journal that said ${states}`);
			});
		});

		it("an absent journal is never a commit: the record keeps what it held before the trade", () => {
			withTraders((traders, [fresh], world) => {
				const crash = traders.fault({ durableOnly: true, nth: 4, effect: "crashAfter" });
				traders.start();
				world.waitUntil(() => crash.hits > 0);
				world.store(STORE).remove(traders.journalKeys()[0]);
				const data = traders.record("A").Data;
				const { cause } = fresh.arrive(USERS.A);
				// The crashed server's lock protects the record at first: a rejoin goes on from there.
				const last = cause?.type === "recovery_failed" ? cause : fresh.arrive(USERS.A).cause;
				must(last?.type === "recovery_failed", `the load answered ${last?.type}`);
				must(
					(traders.record("A").Data as { coins: number }).coins === (data as { coins: number }).coins,
					"A changed",
				);
				must(traders.points("A"), "the pointer is gone");
			});
		});

		it("a commit whose response is lost is never overwritten by an abort", () => {
			withTraders((traders, _, world) => {
				traders.fault({ durableOnly: true, nth: 4, count: 1, effect: "loseAnswer" });
				traders.start();
				world.waitUntil(() => traders.journal()?.State === "Committed", 30);
				const answer = traders.answered();
				must(answer.success && answer.value === "committed", "a committed trade was not told as committed");
				traders.audit("committed");
			});
		});

		it("the prepare checks the lock, so a lost lock aborts the trade and keeps the new holder's data", () => {
			for (const side of SIDES) {
				withTraders((traders, _, world) => {
					const record = traders.record(side);
					const taken: StoredRecord = {
						...record,
						Data: { coins: 77, items: [] },
						Lock: { ...record.Lock!, JobId: "elsewhere", Token: "theirs", Turn: record.Meta.Turn + 1 },
						Meta: { ...record.Meta, Turn: record.Meta.Turn + 1 },
					};
					world.store(STORE).set(KEYS[side], taken);
					traders.start();
					const answer = traders.answered();
					must(!answer.success && answer.error.type === "aborted", "the trade did not fail");
					must(!answer.success && answer.error.cause?.type === "lock_lost", "its cause is not the lost lock");
					must(
						(traders.record(side).Data as { coins: number }).coins === 77,
						"the taker's data were changed",
					);
					must(!traders.points(sibling(side)), "the other one still points at the journal");
				});
			}
		});

		it("both pointers name the same journal and token from the start", () => {
			withTraders((traders, _, world) => {
				const crash = traders.fault({ durableOnly: true, nth: 3, effect: "crashAfter" });
				traders.start();
				world.waitUntil(() => crash.hits > 0);
				const journal = traders.journal() as Journal;
				for (const side of SIDES) {
					const pointer = traders.record(side).Meta.PendingTransaction!;
					must(pointer.Key === traders.journalKeys()[0], `${side} points elsewhere`);
					must(pointer.Token === journal.Token, `${side} has another token`);
				}
			});
		});

		it("a committed trade's id is stored in both records, so repeating the trade has no effect", () => {
			withTraders((traders) => {
				traders.start();
				traders.answered().unwrap();
				for (const side of SIDES) {
					must(
						traders.record(side).Meta.TransactionIds?.includes("swap-1") === true,
						`${side} does not note the id`,
					);
				}
				traders.answer = undefined;
				traders.start();
				must(traders.answered().unwrap() === "committed", "it is not known to be committed");
				traders.audit("committed");
			});
		});

		it("committed and aborted trades both remove their journal", () => {
			withTraders((traders, _, world) => {
				traders.start();
				traders.answered().unwrap();
				world.wait(5);
				must(traders.journalKeys().isEmpty(), "a committed trade left its journal");
			});
			withTraders((traders, _, world) => {
				traders.fault({ key: KEYS.B, durableOnly: true, count: 20, effect: "failBefore" });
				traders.start();
				must(!traders.answered().success, "the trade did not fail");
				world.wait(60);
				must(traders.journalKeys().isEmpty() && !traders.points("A"), "an aborted trade left something");
			});
		});
	});
};
