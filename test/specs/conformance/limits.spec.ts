import { Server } from "../../../kit/cloud/server";
import { simulate, withServer } from "../../../kit/cloud/simulate";
import { expectText, near, thrownBy } from "../assertions";
import { onServer } from "../cloud/helpers";

function left(server: Server, kind: string): number {
	return server.dataStores.GetRequestBudgetForRequestType(kind);
}

/** Writes `count` keys at once; returns how many were answered within 2 s, and the first failure. */
function writeMany(server: Server, count: number): { answered: number; failure?: string } {
	const seen: { answered: number; failure?: string } = { answered: 0 };
	const store = server.dataStores.GetDataStore("Coins");
	for (let index = 0; index < count; index++) {
		server.spawn(() => {
			const [worked, why] = pcall(() => store.SetAsync(`${server.name} ${index}`, index));
			if (worked) seen.answered += 1;
			else seen.failure ??= tostring(why);
		});
	}
	server.world.wait(2);
	return seen;
}

// How long calls take, and how many there may be.
export = () => {
	it("a data store call takes 0.3 to 0.6 s in Studio [live]", () => {
		const world = onServer({ profile: "live" }, (store, server) => {
			for (let index = 0; index < 40; index++) {
				store.UpdateAsync(`k${index}`, () => $tuple(1));
				store.GetAsync(`k${index}`, server.platform.uncachedRead);
			}
		});
		let [shortest, longest] = [math.huge, 0];
		for (const call of world.trace.calls) {
			shortest = math.min(shortest, call.answeredAt! - call.at);
			longest = math.max(longest, call.answeredAt! - call.at);
		}
		expect(shortest >= 0.3 && shortest < 0.35).to.equal(true);
		expect(longest <= 0.6 && longest > 0.55).to.equal(true);
	});

	it("on a server, a read takes 0.03 s, or 0.08 s if the key is missing, and a write 0.2 to 0.3 s [task]", () => {
		onServer({ profile: "near" }, (store, server, world) => {
			const timed = (call: () => unknown): number => {
				const since = world.now();
				call();
				return world.now() - since;
			};
			const read = (key: string): number => timed(() => store.GetAsync(key, server.platform.uncachedRead));
			for (const index of $range(1, 20)) {
				const key = `k${index}`;
				near(read(key), 0.08, 0.011, "the read of a missing key");
				world.store("Coins").set(key, 1);
				near(
					timed(() => store.UpdateAsync(key, () => $tuple(2))),
					0.25,
					0.05,
					"the write",
				);
				near(read(key), 0.035, 0.011, "the read");
			}
		});
	});

	describe("a server's DataStore request budget", () => {
		it("begins with 120 reads, 120 writes, 15 ordered writes and 6 lists [task]", () => {
			withServer({}, (server) => {
				const kinds = ["StandardRead", "StandardWrite", "OrderedWrite", "StandardList"];
				expect(kinds.map((kind) => left(server, kind)).join(" ")).to.equal("120 120 15 6");
			});
		});

		it("stops at 180 reads while it is not used [task]", () => {
			withServer({}, (server, world) => {
				world.wait(3600);
				expect(left(server, "StandardRead")).to.equal(180);
			});
		});

		it("begins with 600 reads, 600 writes and 35 lists in Studio [live]", () => {
			withServer({ switches: { startupBurst: "measured" } }, (server) => {
				expect(left(server, "StandardRead")).to.equal(600);
				expect(left(server, "StandardWrite")).to.equal(600);
				expect(left(server, "StandardList")).to.equal(35);
			});
		});

		it("grows without a limit in Studio while it is not used [live]", () => {
			withServer({ switches: { startupBurst: "measured", budgetPilesUp: true } }, (server, world) => {
				server.join(1);
				world.wait(3600);
				expect(left(server, "StandardRead")).to.equal(600 + 60 * 100);
				expect(left(server, "StandardList")).to.equal(35 + 60 * 7);
			});
		});

		it("grows as SetRateLimitForRequestType says, which may be called once for each type [docs: error-codes-and-limits]", () => {
			withServer({ switches: { startupBurst: 0, budgetPilesUp: false } }, (server, world) => {
				const { dataStores } = server;
				dataStores.SetRateLimitForRequestType("StandardWrite", 200, 10);
				server.join(1);
				world.wait(600);
				expect(left(server, "StandardWrite")).to.equal(210);
				expect(left(server, "StandardRead")).to.equal(100);
				thrownBy(() => dataStores.SetRateLimitForRequestType("StandardWrite", 300, 10), "once");
				thrownBy(() => dataStores.SetRateLimitForRequestType("StandardRead", 10001, 0), "range");
				thrownBy(() => dataStores.SetRateLimitForRequestType("StandardRead", 0, 201), "range");
				thrownBy(() => dataStores.SetRateLimitForRequestType("UpdateAsync", 100, 10), "cannot be set");
			});
		});
	});

	it("all servers and Open Cloud share the experience's request limits [docs: error-codes-and-limits]", () => {
		simulate({ switches: { startupBurst: 600 } }, (world) => {
			const [one, two] = [world.startServer(), world.startServer()];
			world.dataStores.budget.spend("StandardWrite", 100);
			expect(writeMany(one, 150).answered).to.equal(150);
			const { answered, failure } = writeMany(two, 150);
			// 300 a minute, and what came back in 2 s.
			expect(answered).to.equal(60);
			expectText(failure, "ExperienceThrottled");
		});
	});
};
