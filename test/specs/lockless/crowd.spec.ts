import { simulate } from "../../../kit/cloud/simulate";
import { DataDriver } from "../../../src";
import { StoredRecord } from "../../../src/record/types";
import { must, same } from "../assertions";
import { Game } from "../game";
import { inHall, KEY, logOf } from "./guilds";

const [SERVERS, SECONDS] = [50, 180];

export = () => {
	it("rule 6.10: a flush that always loses three races is stored in the end", () => {
		inHall((hall, _, world) => {
			world.faults.add({ service: "DataStore", op: "UpdateAsync", key: KEY, effect: "rerun", times: 3 });
			hall.give(hall.guild(), "a");
			world.wait(150);
			same(logOf(world), "a", "the stored edits");
		});
	});

	it("rule 6.10: 50 servers that save one key every 10 s leave the write quota to their players [long]", () => {
		simulate({ profile: "live" }, (world) => {
			let [deposits, failures, running] = [0, 0, SERVERS];
			for (const user of $range(1, SERVERS)) {
				const { server } = new Game(world).attach();
				server.join(user);
				server.spawn(() => {
					const defaults = { coins: 0, motto: "x".rep(3000) };
					const driver = new DataDriver({ name: "Guilds", defaults, platform: server.platform });
					const guild = driver.lockless("Guild").unwrap();
					for (let dueAt = world.random.between(0, 10); dueAt < SECONDS;) {
						server.task.wait(dueAt - world.now());
						guild.increment("coins", 1).unwrap();
						deposits += 1;
						if (!guild.save().success) failures += 1;
						dueAt = math.max(dueAt + 10, world.now());
					}
					running -= 1;
				});
			}
			world.waitUntil(() => running === 0, 2 * SECONDS);
			same(world.trace.count({ service: "DataStore", outcome: "failed" }), 0, "the throttled calls");
			same(failures, 0, "the failed saves");
			same(
				(world.store("Guilds").get<StoredRecord>("Guild")!.Data as { coins: number }).coins,
				deposits,
				"the coins",
			);
			must(deposits / world.now() >= 2.5, `${deposits} deposits in ${world.now()} s`);
		});
	});
};
