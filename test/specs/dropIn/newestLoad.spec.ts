import { Server } from "../../../kit/cloud/server";
import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { create } from "../../../src/dropIn/profileStore";
import { ProfileStoreModule, StoreProfile } from "../../../src/dropIn/storeTypes";
import { same } from "../assertions";
import { boot } from "../host";
import { Lobby } from "./lobby";
import { Data, template } from "./programs";

type Make = (server: Server) => ProfileStoreModule;

const original: Make = (server) =>
	(boot(server, "test", "specs", "dropIn", "originalStore") as { library: ProfileStoreModule }).library;
const baton: Make = (server) => create(server.platform);

function serverOn(world: World, make: Make) {
	const server = world.startServer();
	const store = server.run(() => make(server).New("Players", template()));
	let profile: StoreProfile<Data> | undefined;
	// As many games do, it never cancels.
	const load = () => server.spawn(() => (profile = store.StartSessionAsync("a")));
	return { server, load, plays: () => profile?.IsActive() === true };
}

/** Who has the player after two loads `gap` seconds apart, while the first holder is in `trouble`. */
function winner(
	seed: number,
	gap: number,
	[first, others]: [Make, Make],
	trouble: (holder: Server, older: Server) => void,
): string | undefined {
	let text: string | undefined;
	simulate({ seed, profile: "live" }, (world) => {
		const holder = serverOn(world, first);
		const [older, newer] = [serverOn(world, others), serverOn(world, others)];
		holder.load();
		world.wait(5 + (seed % 3));
		trouble(holder.server, older.server);
		older.load();
		world.wait(gap);
		newer.load();
		world.wait(90);
		text = `${older.plays() ? "older" : ""}${newer.plays() ? "newer" : ""}`;
	});
	return text;
}

const crash = (holder: Server) => holder.crash();
/** Its release gets through after 9 s. */
const stall = (server: Server) => {
	const { world } = server;
	for (const service of ["DataStore", "MemoryStore"] as const)
		world.faults.add({ service, server, effect: "failBefore", until: world.now() + 9 });
};

export = () => {
	describe("rule S30: of two servers that wait to load a profile, the later one gets it", () => {
		for (const gap of [2, 3, 5, 8, 9, 10, 11, 12, 20]) {
			it(`if they start ${gap} s apart after the holder crashes, as in the original ProfileStore [long]`, () => {
				same(winner(1, gap, [original, original], crash), "newer", "on the original");
				for (const seed of $range(1, 6))
					same(winner(seed, gap, [baton, baton], crash), "newer", `seed ${seed}`);
			});
		}

		for (const [name, hit] of [
			["second call is slow", { effect: "delay", seconds: 4, nth: 2 }],
			["second call hangs", { effect: "hang", nth: 2 }],
			["first write is answered late", { effect: "delay", stage: "respond", seconds: 8, durableOnly: true }],
		] as const) {
			it(`even if the earlier load's ${name}, as in the original ProfileStore [long]`, () => {
				const trouble = (holder: Server, server: Server) => {
					holder.crash();
					server.world.faults.add({ service: "DataStore", store: "Players", server, count: 1, ...hit });
				};
				const winners = [original, baton].map((make) => winner(1, 3, [make, make], trouble) ?? "");
				same(winners.join(" "), "newer newer", "on the original and on Baton");
			});
		}

		it("even if the earlier load writes between the later one's read and write, as in the original ProfileStore [long]", () => {
			const trouble = (holder: Server, older: Server) => {
				const { world } = holder;
				const slow = { service: "DataStore", store: "Players", effect: "delay", stage: "apply" } as const;
				holder.crash();
				for (const server of world.servers)
					world.faults.add({
						...slow,
						server,
						durableOnly: true,
						count: 1,
						seconds: server === older ? 2 : 3,
					});
			};
			const winners = [original, baton].map((make) => winner(1, 1, [make, make], trouble) ?? "");
			same(winners.join(" "), "newer newer", "on the original and on Baton");
		});

		for (const seconds of [12, 16, 20, 25]) {
			it(`even if the earlier load resumes after a DataStore outage of ${seconds} s [long]`, () => {
				const trouble = (holder: Server, server: Server) => {
					const { world } = server;
					const from = world.now() + 2.5;
					holder.crash();
					world.faults.add({
						service: "DataStore",
						server,
						effect: "failBefore",
						from,
						until: from + seconds,
					});
				};
				for (const seed of $range(1, 3))
					same(winner(seed, 3, [baton, baton], trouble), "newer", `seed ${seed}`);
			});
		}

		for (const [name, first] of [
			["Baton", baton],
			["ProfileStore", original],
		] as const) {
			for (const gap of [2, 4, 7]) {
				it(`if they start ${gap} s apart and a holder on ${name} releases late [long]`, () => {
					for (const seed of $range(1, 6))
						same(winner(seed, gap, [first, baton], stall), "newer", `seed ${seed}`);
				});
			}
		}
	});

	it("rule 0.4: a load whose write was applied late returns the stored record, not an outdated cached one", () => {
		simulate({ switches: { cancelReturnsStored: true } }, (world) => {
			const [holder, taker] = [new Lobby(world), new Lobby(world)];
			const first = holder.start();
			const where = { service: "DataStore", server: taker.server, key: "a", op: "UpdateAsync" } as const;
			world.faults.add({ ...where, effect: "landLate", count: 1, seconds: 1.5 });
			world.faults.add({ service: "Messaging", op: "Deliver", effect: "drop" });
			holder.server.task.delay(1, () => first.EndSession());
			first.AddUserId(7);
			const { SessionLoadCount, UserIds } = taker.start();
			expect(`${SessionLoadCount} ${UserIds.join()}`).to.equal("2 7");
		});
	});
};
