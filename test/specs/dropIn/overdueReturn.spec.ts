import { TAILS_NAME } from "../../../src/wal/generation";
import { Lobby } from "./lobby";
import { play } from "./market";

export = () => {
	it("rule 2.3: a delayed takeover write does not take the lock if the holder's heartbeat has resumed", () => {
		play(
			({ lobby, world }) => {
				const fault = { server: lobby.server, effect: "failBefore" } as const;
				world.faults.add({ service: "Messaging", op: "Deliver", effect: "drop" });
				const silence = world.faults.add({ ...fault, service: "MemoryStore" });
				// Its locks now claim no heartbeat.
				world.wait(15);
				world.faults.add({ ...fault, service: "DataStore", key: "a" });
				const fresh = new Lobby(world);
				const { server } = fresh;
				const since = world.now();
				// The holder's tails are read just before the write that takes the lock.
				const hasReadTails = () =>
					world.trace
						.select({ server, store: TAILS_NAME, key: lobby.server.jobId })
						.some(({ answeredAt = 0 }) => answeredAt > since + 39);
				const queued = world.faults.add({
					service: "DataStore",
					server,
					key: "a",
					op: "UpdateAsync",
					effect: "delay",
					stage: "arrive",
					seconds: 9,
					decides: hasReadTails,
				});
				server.spawn(() => fresh.store.StartSessionAsync("a", { Cancel: () => false }));
				world.waitUntil(() => queued.hits > 0, 100);
				silence.remove();
				world.wait(15);
				expect(server.warnings.find((text) => text.find("took the lock")[0] !== undefined)).to.equal(undefined);
			},
			1,
			// With the cache the transform runs before the wait, and nobody can call a write back that is on its way.
			{ updateCache: "off" },
		);
	});
};
