import { simulate } from "../../../kit/cloud/simulate";
import { ROSTER_NAME } from "../../../src/wal/roster";
import { SETTLE_SECONDS } from "../game";
import { BOTH_WAYS } from "./builds";
import { Market, SWORDS } from "./market";
import { plus, sameData, withBuilds } from "./mixedGame";

export = () => {
	for (const builds of BOTH_WAYS) {
		const [from, to] = builds;
		describe(`between Baton versions, from ${from} to ${to}`, () => {
			it("the next server completes an open escrow request of a player who changes servers", () => {
				simulate({}, (world) => {
					const [first, second] = [new Market(world, from), new Market(world, to)];
					const { player, profile } = first.join();
					world.wait(SETTLE_SECONDS);
					const { server } = first;
					world.faults.add({ service: "DataStore", store: "Banks", server, effect: "hang", lands: true });
					first.start(() => first.deposit.run(profile, "Bank", 10));
					world.wait(3);
					server.leave(player);
					const back = second.join().profile;
					world.wait(10);
					sameData([back.data.coins, back.data.flags.deposits, second.inBank()], [90, 1, 10]);
				});
			});

			it("a crashed server's changes are saved and its cleanup finishes, even if ListKeysAsync fails [long]", () => {
				withBuilds(builds, (first, second, world) => {
					world.faults.add({ service: "DataStore", op: "ListKeysAsync", effect: "failBefore" });
					const isListed = () =>
						world.dataStores.orderedValues(ROSTER_NAME, "global").has(first.server.jobId);
					first.change(first.join().profile, (data) => plus(data, 9));
					world.wait(10);
					first.server.crash();
					sameData([first.coins(), isListed()], [100, true]);
					world.wait(1800);
					sameData([second.coins(), isListed(), second.lock()], [109, false]);
				});
			});
		});
	}

	it("concurrent escrows and stock sales on the last release and the current one conserve coins and serials", () => {
		simulate({ switches: { strictConflicts: true } }, (world) => {
			const hosts = [new Market(world, "released"), new Market(world, "today")];
			const guests = [1, 2, 3, 4, 5, 6, 7, 8].map((user) => {
				const host = hosts[user % 2];
				return { host, profile: host.join(user).profile };
			});
			const started = guests.map(({ host, profile }) =>
				host.start(() => [host.deposit.run(profile, "Bank", 5).unwrap(), host.sword.run(profile, 10).unwrap()]),
			);
			world.waitUntil(() => started.every(({ answer }) => answer !== undefined), 120);
			const serials = guests.mapFiltered(({ profile }) => profile.data.pets[0]?.level).sort();
			const coins = guests.reduce((sum, { profile }) => sum + profile.data.coins, 0);
			sameData(serials, [1, 2, 3, 4, 5, 6]);
			sameData([coins, hosts[0].inBank(), hosts[1].inBank()], [800 - 40 - 10 * SWORDS, 40, 40]);
		});
	});
};
