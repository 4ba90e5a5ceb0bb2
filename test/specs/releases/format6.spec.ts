import { Stored } from "../../../src";
import { Generation, TAILS_NAME } from "../../../src/wal/generation";
import { same } from "../assertions";
import { FAILOVER_RELEASES } from "./builds";
import { Build, plus, withBuilds } from "./mixedGame";

const USERS = [7, 8, 9];

const PAIRS: ReadonlyArray<readonly [Build, Build]> = [
	...FAILOVER_RELEASES.map((release) => [release, "today"] as const),
	...FAILOVER_RELEASES.map((release) => ["today", release] as const),
];

export = () => {
	for (const builds of PAIRS) {
		describe(`version ${builds[1]} reads what version ${builds[0]} has stored`, () => {
			for (const [store] of [[undefined], [TAILS_NAME]]) {
				it(`a log that moved to the DataStore during a MemoryStore outage of ${store ?? "all maps"}`, () => {
					withBuilds(builds, (writer, reader, world) => {
						const profiles = USERS.map((user) => writer.join(user).profile);
						const earn = (seconds: number) => {
							for (const profile of profiles) writer.change(profile, (data) => plus(data, 1));
							world.wait(seconds);
						};
						earn(5);
						const outage = world.faults.add({ service: "MemoryStore", store, effect: "failBefore" });
						earn(20);
						earn(6);
						writer.server.crash();
						outage.remove();

						const primary = world.services.memory.memory.inspect(TAILS_NAME, writer.server.jobId)!;
						same((primary.value as Generation).V, 1, "the form of the primary log");
						// Without heartbeats, the server also saves its records. Only the log has the last coin.
						same(writer.coins(), store === undefined ? 102 : 100, "the coins in the record");
						const coins = USERS.map((user) => reader.joinUntilIn(user, 900).profile.data.coins);
						same(coins.join(","), "103,103,103", "the coins");
					});
				});
			}

			it("a UDim and a UDim2 encoded by toStored", () => {
				const values = [new UDim(0.1, -20), new UDim2(0.5, 3, -1.25, 400)];
				withBuilds(builds, (writer, reader) => {
					const written = values.map((value) => writer.baton.toStored(value));
					writer.change(writer.join().profile, (data) => ({ ...data, flags: { written } }));
					writer.server.shutdown();
					const read = reader.join().profile.data.flags.written as ReadonlyArray<Stored<UDim | UDim2>>;
					values.forEach((value, index) => same(reader.baton.fromStored(read[index]), value, written[index]));
				});
			});
		});
	}
};
