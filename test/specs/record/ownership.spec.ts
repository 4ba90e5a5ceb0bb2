import { Claim, Ownership, StoppedProof, ownershipOf } from "../../../src/record/ownership";
import { FENCED_SEQ } from "../../../src/record/shape";
import { StoredLock } from "../../../src/record/types";
import { claim, lock } from "./records";

function verdict(held: StoredLock | undefined, updatedTime: number | undefined, by: Claim): Ownership["verdict"] {
	return ownershipOf(held, updatedTime, by).verdict;
}

const proof: StoppedProof = { jobId: "S1", token: "t1", turn: 1, seq: 0, time: 1000 };

export = () => {
	describe("loads and saves use the same rule to decide whether a lock has expired", () => {
		it("a record counts as free without a lock, and otherwise as locked by the caller or by another server", () => {
			expect(verdict(undefined, undefined, claim())).to.equal("free");
			expect(verdict(lock(), 1000, claim({ token: "t1" }))).to.equal("mine");
			expect(verdict(lock(), 1000, claim())).to.equal("held");
		});

		it("a lock expires only when its age on the DataStore's clock exceeds lockTtlSeconds plus lockSkewSeconds", () => {
			expect(verdict(lock(), 1000, claim({ storeNow: 1240 }))).to.equal("held");
			expect(verdict(lock(), 1000, claim({ storeNow: 1240.001 }))).to.equal("stale");
			expect(verdict(lock(), 1001, claim({ storeNow: 1240.001 }))).to.equal("held");
		});

		it("wrong wall clocks do not affect expiry if the backend has its own clock", () => {
			for (const skew of [-3600, 3600]) {
				expect(verdict(lock({ Time: 1000 + skew }), 1000, claim({ wallNow: 1000 - skew }))).to.equal("held");
				const late = claim({ storeNow: 1300, wallNow: 1000 - skew });
				expect(verdict(lock({ Time: 1000 + skew }), 1000, late)).to.equal("stale");
			}
		});

		it("a lock does not expire while the DataStore's time, or that of the last write, is unknown", () => {
			const answer = ownershipOf(lock(), 0, { ...claim({ wallNow: 1e9 }), storeNow: undefined });
			expect(answer.verdict).to.equal("held");
			expect(answer.verdict === "held" && answer.needsStoreTime).to.equal(true);
			const unknownWrite = ownershipOf(lock(), undefined, claim({ storeNow: 1e9 }));
			expect(unknownWrite.verdict).to.equal("held");
		});

		it("expiry uses the lock's timestamp and the wall clock if the backend has no clock", () => {
			const by = (wallNow: number): Claim => claim({ hasStoreTime: false, wallNow });
			expect(verdict(lock(), undefined, by(1240))).to.equal("held");
			expect(verdict(lock(), undefined, by(1241))).to.equal("stale");
		});
	});

	describe("a lock with this server's JobId", () => {
		it("counts as left behind, at any age, if no session on this server owns it", () => {
			expect(verdict(lock({ JobId: "S2" }), 1000, claim())).to.equal("orphan");
			expect(verdict(lock({ JobId: "S2" }), 1000, claim({ storeNow: 1e9 }))).to.equal("orphan");
			expect(verdict(lock({ JobId: "S2", Tx: true }), 1000, claim())).to.equal("orphan");
		});

		it("counts as held if another profile or load on this server owns it", () => {
			expect(verdict(lock({ JobId: "S2" }), 0, claim({ otherTokens: new Set(["t1"]) }))).to.equal("held");
		});

		it("still expires if it belongs to a transaction that is running on this server", () => {
			const own = lock({ JobId: "S2", Tx: true });
			const running = claim({ otherTokens: new Set(["t1"]), txTtlSeconds: 10 });
			expect(verdict(own, 1000, running)).to.equal("held");
			expect(verdict(own, 1000, { ...running, storeNow: 1011 })).to.equal("stale");
		});
	});

	describe("heartbeats and lock takeover", () => {
		it("an expired lock of a server that sent heartbeats is taken only once its heartbeat is found missing", () => {
			const by = claim({ storeNow: 1e6, asksPresence: true });
			const flagged = lock({ Presence: true });
			expect(ownershipOf(flagged, 0, by).verdict).to.equal("held");
			expect((ownershipOf(flagged, 0, by) as { needsPresence?: boolean }).needsPresence).to.equal(true);
			expect(verdict(flagged, 0, { ...by, silentToken: "t1" })).to.equal("stale");
			expect(verdict(flagged, 0, { ...by, silentToken: "t0" })).to.equal("held");
		});

		it("an expired lock is taken without a heartbeat check if its server sent none, or this server cannot check", () => {
			const by = claim({ storeNow: 1e6, asksPresence: true });
			expect(verdict(lock(), 0, by)).to.equal("stale");
			expect(verdict(lock({ Presence: true }), 0, claim({ storeNow: 1e6 }))).to.equal("stale");
		});

		it("rule 3.1: an expired lock still needs a heartbeat check if its server's heartbeats were failing", () => {
			const by = claim({ storeNow: 1e6, asksPresence: true });
			expect(verdict(lock({ Presence: false }), 0, by)).to.equal("held");
			expect(verdict(lock({ Presence: false }), 0, { ...by, silentToken: "t1" })).to.equal("stale");
		});

		it("a crashed server's unexpired lock is taken only if its heartbeats were working at its last write", () => {
			const by = claim({ stoppedProof: proof });
			expect(verdict(lock({ Presence: true }), 1000, by)).to.equal("stopped");
			expect(verdict(lock(), 1000, by)).to.equal("held");
			expect(verdict(lock({ Presence: false }), 1000, by)).to.equal("held");
		});

		it("a detected crash does not let a lock be taken that has changed since", () => {
			const others: Array<Partial<StoredLock>> = [
				{ Token: "t9" },
				{ Turn: 2 },
				{ Seq: 1 },
				{ Time: 1001 },
				{ JobId: "S3" },
			];
			for (const change of others) {
				const held = lock({ Presence: true, ...change });
				expect(verdict(held, 1000, claim({ stoppedProof: proof }))).to.equal("held");
			}
		});

		it("a detected crash still lets a lock be taken after recovery has blocked further saves under it", () => {
			const fenced = lock({ Presence: true, Seq: FENCED_SEQ });
			expect(verdict(fenced, 1000, claim({ stoppedProof: proof }))).to.equal("stopped");
		});

		it("a detected crash or a missing heartbeat is ignored once the holder may be alive again", () => {
			const flagged = lock({ Presence: true });
			for (const holds of [true, false]) {
				const proved = claim({ stoppedProof: proof, holds: () => holds });
				expect(verdict(flagged, 1000, proved)).to.equal(holds ? "stopped" : "held");
				const silent = claim({ storeNow: 1e6, asksPresence: true, silentToken: "t1", holds: () => holds });
				expect(verdict(flagged, 1000, silent)).to.equal(holds ? "stale" : "held");
			}
		});
	});

	describe("a drop-in's load", () => {
		it("takes a lock whose holder did not release in time, even if it has saved since, but not a newer lock", () => {
			const by = claim({ stoppedProof: { ...proof, isOverdue: true } });
			expect(verdict(lock({ Seq: 1, Time: 1001 }), 1000, by)).to.equal("stale");
			expect(verdict(lock({ Turn: 2 }), 1000, by)).to.equal("held");
		});
	});

	describe("a lock of the original ProfileStore or ProfileService", () => {
		const foreign = lock({ Foreign: true });

		it("does not expire by Baton's rules, and counts as held even on the server that it names", () => {
			expect(verdict(foreign, 0, claim({ storeNow: 1e6 }))).to.equal("held");
			expect(verdict(foreign, 1000, claim({ jobId: foreign.JobId }))).to.equal("held");
		});

		it("is taken immediately in Studio's own data", () => {
			expect(verdict(foreign, 1000, claim({ anyLock: true }))).to.equal("stale");
		});
	});

	describe("a transaction's lock", () => {
		const tx = lock({ Tx: true, Presence: true });

		it("never expires by the wall clock if the store has no clock", () => {
			const by = claim({ hasStoreTime: false, wallNow: 1e6, txTtlSeconds: 10 });
			expect(verdict(tx, undefined, by)).to.equal("held");
			expect(verdict(tx, undefined, { ...by, expiredTxTurn: 1 })).to.equal("stale");
		});

		it("is not taken over because its server crashed, or by a session lock's timeout", () => {
			expect(verdict(tx, 1000, claim({ stoppedProof: proof }))).to.equal("held");
			expect(verdict(tx, 0, claim({ storeNow: 1e6 }))).to.equal("held");
		});

		it("expires once it has been seen unchanged for its lockTtlSeconds, or is that old on the DataStore's clock", () => {
			expect(verdict(tx, 1000, claim({ expiredTxTurn: 1 }))).to.equal("stale");
			expect(verdict(tx, 1000, claim({ expiredTxTurn: 0 }))).to.equal("held");
			expect(verdict(tx, 1000, claim({ txTtlSeconds: 10, storeNow: 1010 }))).to.equal("held");
			expect(verdict(tx, 1000, claim({ txTtlSeconds: 10, storeNow: 1011 }))).to.equal("stale");
			expect(verdict(lock(), 1000, claim({ expiredTxTurn: 1 }))).to.equal("held");
			const longer = lock({ Tx: true, Expires: 20 });
			expect(verdict(longer, 1000, claim({ txTtlSeconds: 10, storeNow: 1020 }))).to.equal("held");
			expect(verdict(longer, 1000, claim({ txTtlSeconds: 10, storeNow: 1021 }))).to.equal("stale");
		});
	});
};
