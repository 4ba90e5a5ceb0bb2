import { fillMemory } from "../../../bench/strain";
import { World } from "../../../kit/cloud/world";
import { PRESENCE_MAP } from "../../../src/handoff/presence";
import { replace } from "../../mutants/seam";
import { must, same } from "../assertions";
import { Game, playWith, SETTLE_SECONDS } from "../game";
import { Build } from "../releases/builds";
import { awaitBeat, loseTails, withoutTails } from "./servers";

/** A holder with 5 unsaved coins in a MemoryStore that is kept full, and that hears no request. */
function playFull(body: (holder: Game, world: World) => void, build?: Build): void {
	playWith({ build, profile: "live" }, (holder, world) => {
		holder.set(holder.join().profile, 5);
		world.wait(SETTLE_SECONDS);
		fillMemory(world);
		world.faults.add({ service: "Messaging", op: "Deliver", effect: "drop" });
		body(holder, world);
	});
}

export = () => {
	for (const hasEntry of [true, false]) {
		it(`rule T4.7: a server proves a crash in a full MemoryStore, ${hasEntry ? "with" : "without"} a primary log`, () =>
			playFull((holder, world) => {
				awaitBeat(holder.server);
				holder.server.crash();
				if (!hasEntry) loseTails(holder.server);
				const { profile, seconds } = new Game(world).attach().arrive();
				same(profile?.data.coins, hasEntry ? 5 : 0, "the coins");
				must(seconds < 26, `the join takes ${seconds} s`);
			}));
	}

	it("rule T4.7: a holder that cannot rewrite its lost heartbeat has time to clear its Presence flag", () =>
		playFull((holder, world) => {
			const other = new Game(world).attach();
			awaitBeat(holder.server);
			world.services.memory.memory.remove(PRESENCE_MAP, holder.server.jobId);
			// Its withdrawal lands as late as rule 3.1 allows.
			holder.fault({ effect: "failBefore", until: world.now() + 8 });
			same(other.arrive().cause?.type, "profile_locked", "the end of the join");
			must(holder.holds(), "the holder has lost its lock");
		}));

	it("rule T4.7: a stale read that lacks the holder's heartbeat does not prove a crash", () =>
		playFull((holder, world) => {
			const other = new Game(world);
			replace(other.server.platform.memoryStores, "GetHashMap", (open) => (service, name) => {
				const map = open(service, name);
				if (name === PRESENCE_MAP) replace(map, "GetAsync", () => () => undefined);
				return map;
			});
			other.attach();
			// A join adds quota for a moment, so the first heartbeat must be rejected before it.
			awaitBeat(holder.server);
			// Nor does the holder's primary log show that it lives.
			withoutTails(holder);
			same(other.arrive().cause?.type, "profile_locked", "the end of the join");
			must(holder.holds(), "the holder has lost its lock");
		}));

	it("rule T4.7: a server of the last release keeps its lock in a full MemoryStore, until it crashes", () =>
		playFull((holder, world) => {
			const other = new Game(world).attach();
			const { player, cause } = other.arrive();
			same(cause?.type, "profile_locked", "the end of the join");
			other.server.leave(player);
			holder.server.crash();
			same(other.arrive().profile?.data.coins, 5, "the coins");
		}, "released"));

	it("rule T4.7: the lock of a server that never had room for a heartbeat is taken only once it expires [long]", () =>
		playFull((_, world) => {
			const holder = new Game(world).attach();
			// A join raises the quota for a moment, which must not let the first heartbeat in.
			world.wait(1);
			holder.join(8);
			holder.server.crash();
			const since = world.now();
			new Game(world).attach().joinUntilIn(8);
			const seconds = world.now() - since;
			must(seconds > 235 && seconds < 260, `the join takes ${seconds} s`);
		}));

	it("rule T4.7: a join that proves a crash with probes uses at most 80 MemoryStore request units", () =>
		playFull((holder, world) => {
			const other = new Game(world).attach();
			awaitBeat(holder.server);
			holder.server.crash();
			const since = world.now();
			other.join();
			const units = world.trace.calls
				.filter(
					({ at, service, key }) => at >= since && service === "MemoryStore" && key === holder.server.jobId,
				)
				.filter(({ store }) => store !== "CKRequests")
				.reduce((sum, { op }) => sum + (op === "UpdateAsync" ? 2 : 1), 0);
			must(units > 25 && units <= 80, `it takes ${units} units`);
		}));

	it("rule T4.7: a probe never creates the crashed server's heartbeat, even if MemoryStore has room", () =>
		playFull((holder, world) => {
			holder.server.crash();
			const coming = new Game(world).attach().coming();
			world.wait(12);
			const { memory } = world.services.memory;
			const { jobId } = holder.server;
			while (coming.ended === undefined) {
				memory.remove("Game", "ballast");
				world.wait(0.02);
				same(memory.read(PRESENCE_MAP, jobId), undefined, "the heartbeat");
			}
			same(coming.ended.profile?.data.coins, 5, "the coins");
		}));

	for (const seconds of [1, 1.5, 2]) {
		it(`rule T4.7: a crash is proved while a full MemoryStore also responds ${seconds} s late`, () =>
			playFull((holder, world) => {
				awaitBeat(holder.server);
				holder.server.crash();
				const other = new Game(world);
				world.faults.add({ service: "MemoryStore", server: other.server, effect: "delay", seconds });
				const arrival = other.attach().arrive();
				same(arrival.profile?.data.coins, 5, "the coins");
				must(arrival.seconds < 60, `the join takes ${arrival.seconds} s`);
			}));
	}

	for (const after of [14, 17, 20]) {
		it(`rule T4.7: a join keeps waiting if the crash proof restarts ${after} s after the crash`, () =>
			playFull((holder, world) => {
				awaitBeat(holder.server);
				holder.server.crash();
				const from = world.now() + after;
				world.faults.add({
					service: "MemoryStore",
					op: "GetAsync",
					effect: "failBefore",
					from,
					until: from + 1.5,
				});
				same(new Game(world).attach().arrive().profile?.data.coins, 5, "the coins");
			}));
	}
};
