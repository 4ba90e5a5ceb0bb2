import { Handoff } from "../../../src/handoff/handoff";
import { HolderWatch } from "../../../src/handoff/holderWatch";
import { CrashProof } from "../../../src/handoff/crashDetector";
import { withServer } from "../../../kit/cloud/simulate";
import { Operation } from "../../../src/util/threads/operation";
import { lock } from "../record/records";

const LOCK = lock({ JobId: "gone", Presence: true });
const TAILS = { V: 1, G: 3, T: {} as never };

/** What is known of the holder, and how often it was asked for its lock. */
interface Holder {
	death?: CrashProof;
	requests: number;
	waiting: number;
}

/** A watch over the holder of {@link LOCK}, under a double of handoff. */
function watching(
	play: (watch: HolderWatch, holder: Holder, pause: (seconds: number) => void, clock: () => number) => void,
) {
	withServer({ seed: 1 }, (server) => {
		const holder: Holder = { requests: 0, waiting: 0 };
		const life = {
			wait: () => {
				holder.waiting += 1;
				return () => (holder.waiting -= 1);
			},
			isSilent: () => false,
			confirms: () => () => true,
			isSilentSince: (_: unknown, moment: number) => holder.death!.at - moment >= 3.5,
		};
		const lifeOf = () => setmetatable({ ...life }, { __index: holder as never });
		const handoff = {
			parts: { lives: { watchOf: lifeOf }, requests: { box: { leave: () => {} } } },
			request: () => (holder.requests += 1),
		} as unknown as Handoff;
		const { clock, task: taskLibrary } = server.platform;
		const { platform } = server;
		const store = { platform, place: "Vault", traits: { isShared: true, isDataStore: true, usesHttp: false } };
		const watch = new HolderWatch(store, handoff, { key: "key", operation: new Operation(platform) });
		server.run(() => play(watch, holder, taskLibrary.wait, clock));
	});
}

export = () => {
	it("proof of a crash applies to the most recently seen lock", () => {
		watching((watch, holder, _, clock) => {
			watch.meet(LOCK);
			expect(watch.evidence()).to.equal(undefined);
			holder.death = { tails: TAILS, since: clock(), at: clock() };
			expect(watch.evidence()?.lock.Seq).to.equal(LOCK.Seq);
			watch.meet({ ...LOCK, Seq: 5 });
			expect(watch.evidence()?.lock.Seq).to.equal(5);
		});
	});

	it("a crash proof expires 3 s after it was last confirmed", () => {
		watching((watch, holder, pause, clock) => {
			watch.meet(LOCK);
			holder.death = { tails: TAILS, since: clock(), at: clock() };
			pause(2.9);
			expect(watch.evidence()).to.be.ok();
			pause(0.2);
			expect(watch.evidence()).to.equal(undefined);
		});
	});

	// Rule 3.3.
	it("without a primary log, any change to the lock restarts the wait for missing heartbeats", () => {
		for (const other of [{ Token: "t2" }, { Turn: 2 }, { Seq: 1 }, { Time: 1003 }]) {
			watching((watch, holder, pause, clock) => {
				watch.meet(LOCK);
				holder.death = { since: clock(), at: clock() };
				expect(watch.evidence()).to.be.ok();
				pause(1);
				watch.meet({ ...LOCK, ...other });
				expect(watch.evidence()).to.equal(undefined);
				pause(3.6);
				holder.death = { ...holder.death, at: clock() };
				expect(watch.evidence()).to.be.ok();
			});
		}
	});

	it("missing heartbeats never free a transaction lock, or a lock without the Presence flag", () => {
		for (const other of [{ ...LOCK, Presence: false }, { ...LOCK, Tx: true }, lock({ JobId: "gone" })]) {
			watching((watch, holder, _, clock) => {
				holder.death = { tails: TAILS, since: clock(), at: clock() };
				watch.meet(LOCK);
				watch.meet(other);
				expect(watch.evidence()).to.equal(undefined);
				expect(holder.waiting).to.equal(0);
			});
		}
	});

	it("requests each new lock at once and then every 4 s, until the load ends", () => {
		watching((watch, holder, pause) => {
			watch.meet(LOCK);
			pause(9);
			expect(holder.requests).to.equal(3);
			watch.meet({ ...LOCK, Token: "t2" });
			pause(1);
			expect(holder.requests).to.equal(4);
			watch.stop();
			pause(20);
			watch.meet({ ...LOCK, Token: "t3" });
			pause(20);
			expect(holder.requests).to.equal(4);
			expect(holder.waiting).to.equal(0);
		});
	});
};
