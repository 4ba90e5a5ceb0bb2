import {
	createJournal,
	decideJournal,
	entryOf,
	isAllSettled,
	isJournal,
	Journal,
	JournalDecision,
	journalKey,
	settleJournal,
} from "../../../src/recovery/journal";
import { textOf } from "../assertions";

function journal(change: Partial<Journal> = {}): Journal {
	return {
		Kind: "CKTransaction",
		Token: "t",
		Id: "id",
		State: "Preparing",
		Entries: { A: { Data: { n: 1 }, Seen: ["id"] }, B: { Data: { n: 2 }, Seen: ["id"] } },
		Settled: {},
		Meta: { UserIds: [1, 2] },
		...change,
	};
}

function keptOf(decision: JournalDecision): string {
	return decision.write !== undefined ? "written" : decision.keep;
}

export = () => {
	describe("a valid journal", () => {
		it("has exactly the expected token", () => {
			expect(isJournal(journal(), "t")).to.equal(true);
			expect(isJournal(journal(), "other")).to.equal(false);
		});

		it("has a kind, an id, a known state, entries and optionally a Settled table", () => {
			const broken: Array<object> = [
				{ Kind: "Other" },
				{ Id: 7 },
				{ State: "Done" },
				{ State: 1 },
				{ Entries: "none" },
				{ Settled: true },
			];
			for (const change of broken) {
				if (isJournal(journal(change), "t")) error(`taken for a journal: ${textOf(change)}`);
			}
			for (const [value] of [[undefined], [7], ["text"], [{}]]) expect(isJournal(value, "t")).to.equal(false);
			for (const State of ["Preparing", "Committed", "Aborted"] as const) {
				expect(isJournal(journal({ State }), "t")).to.equal(true);
			}
		});

		it("may lack Settled, as a store leaves out an empty table", () => {
			const bare = { ...journal(), Settled: undefined };
			expect(isJournal(bare, "t")).to.equal(true);
			expect(isAllSettled({ ...journal(), Settled: undefined as never })).to.equal(false);
		});

		it("has both data and ids in a participant's entry", () => {
			expect(entryOf(journal(), "A")).to.be.ok();
			expect(entryOf(journal(), "C")).never.to.be.ok();
			expect(entryOf(journal({ Entries: { A: { Seen: [] } as never } }), "A")).never.to.be.ok();
			expect(entryOf(journal({ Entries: { A: { Data: 1, Seen: "x" as never } } }), "A")).never.to.be.ok();
			expect(entryOf(journal({ Entries: { A: "x" as never } }), "A")).never.to.be.ok();
		});

		it("is stored under the key CKTxn_<GUID>", () => {
			expect(journalKey("1-2")).to.equal("CKTxn_1-2");
		});
	});

	describe("createJournal, write 1", () => {
		it("writes the journal if the key is empty", () => {
			expect(createJournal(undefined, journal()).write).to.be.ok();
		});

		it("is idempotent, and keeps an earlier decision", () => {
			const decision = createJournal(journal({ State: "Aborted" }), journal());
			expect(keptOf(decision)).to.equal("as it is");
		});

		it("never overwrites another journal or any other value", () => {
			expect(keptOf(createJournal(journal({ Token: "other" }), journal()))).to.equal("missing");
			expect(keptOf(createJournal("text", journal()))).to.equal("missing");
		});
	});

	describe("decideJournal (rule 5.5: it never creates a journal, and a decision is final)", () => {
		it("commits or aborts an undecided journal, and changes nothing else", () => {
			for (const decision of ["Committed", "Aborted"] as const) {
				const { write } = decideJournal(journal({ Settled: { A: true } }), "t", decision);
				expect(textOf(write)).to.equal(textOf(journal({ Settled: { A: true }, State: decision })));
			}
		});

		it("never changes a decided journal", () => {
			for (const State of ["Committed", "Aborted"] as const) {
				for (const wanted of ["Committed", "Aborted"] as const) {
					const decision = decideJournal(journal({ State }), "t", wanted);
					if (decision.write !== undefined || decision.keep !== "as it is") error("it was changed or missed");
					expect(decision.journal.State).to.equal(State);
				}
			}
		});

		it("never creates a journal, or changes one with another token", () => {
			expect(keptOf(decideJournal(undefined, "t", "Aborted"))).to.equal("missing");
			expect(keptOf(decideJournal(journal({ Token: "other" }), "t", "Committed"))).to.equal("missing");
		});
	});

	describe("settleJournal", () => {
		it("adds participants to Settled", () => {
			const { write } = settleJournal(journal({ Settled: { A: true } }), "t", ["B"]);
			expect(textOf(write!.Settled)).to.equal(textOf({ A: true, B: true }));
			expect(isAllSettled(write!)).to.equal(true);
		});

		it("writes nothing if they are all in Settled already", () => {
			expect(keptOf(settleJournal(journal({ Settled: { A: true } }), "t", ["A"]))).to.equal("as it is");
		});

		it("creates a missing Settled table", () => {
			const { write } = settleJournal({ ...journal(), Settled: undefined }, "t", ["A"]);
			expect(textOf(write!.Settled)).to.equal(textOf({ A: true }));
			expect(isAllSettled(write!)).to.equal(false);
		});

		it("never creates a journal, or changes one with another token", () => {
			expect(keptOf(settleJournal(undefined, "t", ["A"]))).to.equal("missing");
			expect(keptOf(settleJournal(journal({ Token: "other" }), "t", ["A"]))).to.equal("missing");
		});
	});
};
