import { Store } from "../../../src/platform/platform";
import { Server } from "../../../kit/cloud/server";
import { World, WorldOptions } from "../../../kit/cloud/world";
import { near } from "../assertions";
import { onServer } from "../cloud/helpers";

/** What an update that cancels gets to see. */
function seenBy(store: Store): unknown {
	let seen: unknown;
	store.UpdateAsync("k", (value) => {
		seen = value;
		return $tuple(undefined);
	});
	return seen;
}

function left({ dataStores }: Server): string {
	return ["StandardRead", "StandardWrite"].map((kind) => dataStores.GetRequestBudgetForRequestType(kind)).join(" ");
}

/** The server has just read 1, and another has written 2 since. */
function withOldCopy(options: WorldOptions, body: (store: Store, server: Server, world: World) => void): void {
	onServer({ profile: "near", ...options }, (store, server, world) => {
		world.store("Coins").set("k", 1);
		seenBy(store);
		world.store("Coins").set("k", 2);
		body(store, server, world);
	});
}

export = () => {
	describe("an UpdateAsync whose transform cancels", () => {
		it("uses the server's read cache, and costs no time or request budget [task]", () => {
			withOldCopy({}, (store, server, world) => {
				const [before, since] = [left(server), world.now()];
				expect(seenBy(store)).to.equal(1);
				expect(world.now() - since < 0.01).to.equal(true);
				expect(left(server)).to.equal(before);
			});
		});

		it("does not extend the 4 s for which a value is cached [task]", () => {
			withOldCopy({}, (store, server) => {
				server.task.wait(3.9);
				expect(seenBy(store)).to.equal(1);
				server.task.wait(0.2);
				expect(seenBy(store)).to.equal(2);
			});
		});

		it("sees the value that an uncached read has just returned [task]", () => {
			withOldCopy({}, (store, server) => {
				store.GetAsync("k", server.platform.uncachedRead);
				expect(seenBy(store)).to.equal(2);
			});
		});

		it("finds a key that was missing a moment ago [task]", () => {
			onServer({}, (store, _server, world) => {
				seenBy(store);
				world.store("Coins").set("k", 1);
				expect(seenBy(store)).to.equal(1);
			});
		});

		it("sees the newest value with the cache off [guess]", () => {
			withOldCopy({ switches: { updateCache: "off" } }, (store) => expect(seenBy(store)).to.equal(2));
		});

		it("sees the last response or the newest version, depending on the switch updateCache [guess]", () => {
			for (const updateCache of ["lateReplaces", "inOrder"] as const) {
				withOldCopy({ switches: { updateCache } }, (store, server, world) => {
					world.faults.add({
						service: "DataStore",
						op: "GetAsync",
						effect: "delay",
						stage: "respond",
						seconds: 1,
					});
					server.spawn(() => store.GetAsync("k", server.platform.uncachedRead));
					store.UpdateAsync("k", () => $tuple(3));
					server.task.wait(1);
					expect(seenBy(store)).to.equal(updateCache === "inOrder" ? 3 : 2);
				});
			}
		});
	});

	it("an UpdateAsync that conflicts with another write costs the time and budget of a second write [task]", () => {
		for (const strictConflicts of ["measured", false] as const) {
			withOldCopy({ switches: { strictConflicts } }, (store, server, world) => {
				const since = world.now();
				expect(store.UpdateAsync("k", (value) => $tuple((value as number) * 10))[0]).to.equal(20);
				near(world.now() - since, strictConflicts === false ? 0.22 : 0.46, 0.08, "the update");
				expect(left(server)).to.equal(strictConflicts === false ? "119 119" : "119 118");
			});
		}
	});
};
