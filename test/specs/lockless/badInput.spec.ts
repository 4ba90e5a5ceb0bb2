import { simulate } from "../../../kit/cloud/simulate";
import { expectText, failureOf, must, same, thrownBy } from "../assertions";
import { donation, GuildData, Hall, inHall, logOf, put } from "./guilds";

export = () => {
	describe("lockless: keys and user ids", () => {
		it("driver.lockless returns invalid_key for an invalid or reserved key", () => {
			simulate({}, (world) => {
				const hall = new Hall(world);
				for (const key of ["", string.rep("k", 51), "CKTxn_1", "CKClock", "\xff"]) {
					same(failureOf(hall.run(() => hall.driver.lockless(key))).type, "invalid_key", key);
				}
			});
		});

		it("driver.lockless throws for user ids that the DataStore would reject", () => {
			simulate({}, (world) => {
				const hall = new Hall(world);
				for (const ids of [[1, 2, 3, 4, 5], [1.5], ["1"], "1"]) {
					thrownBy(() => hall.run(() => hall.driver.lockless("k", ids as Array<number>)), "userIds");
				}
			});
		});
	});

	describe("lockless: update", () => {
		it("throws if it is not given a function, rethrows its function's error, and queues nothing", () => {
			inHall((hall, guild) => {
				hall.fetch(guild).unwrap();
				thrownBy(() => hall.run(() => guild.update({} as unknown as () => GuildData)));
				const why = thrownBy(() => hall.run(() => guild.update(() => error("mine", 0))));
				same(why, "mine", "what was thrown");
				same(guild.countQueued(), 0, "queued");
			});
		});

		it("returns invalid_data and queues nothing if the result is unstorable or fails the check", () => {
			simulate({}, (world) => {
				const hall = new Hall(world, { check: (value) => (value as GuildData).bank >= 0 });
				const guild = hall.open();
				hall.fetch(guild).unwrap();
				const unstorable = failureOf(hall.run(() => guild.update((data) => ({ ...data, bank: 0 / 0 }))));
				same(unstorable.type, "invalid_data", "NaN");
				same(unstorable.path, "data.bank", "the path");
				same(failureOf(hall.give(guild, "spend", -1)).type, "invalid_data", "a refused bank");
				same(guild.countQueued(), 0, "queued");
			});
		});

		it("throws and queues nothing if its function yields", () => {
			inHall((hall, guild) => {
				hall.fetch(guild).unwrap();
				const { platform } = hall.server;
				thrownBy(
					() =>
						hall.run(() =>
							guild.update((data) => {
								platform.task.wait(1);
								return data;
							}),
						),
					"yielded",
				);
				same(guild.countQueued(), 0, "queued");
			});
		});

		it("queued before the first fetch is dropped at the flush if it throws, yields or is invalid, and others are saved", () => {
			inHall((hall, guild, world) => {
				const { platform } = hall.server;
				hall.run(() => {
					guild.update(() => error("mine")).unwrap();
					guild
						.update((data) => {
							platform.task.wait(1);
							return data;
						})
						.unwrap();
					guild.update((data) => ({ ...data, bank: math.huge })).unwrap();
				});
				hall.give(guild, "a").unwrap();
				same(failureOf(hall.save(guild)).type, "invalid_data", "save");
				same(logOf(world), "a", "stored");
				same(hall.server.warnings.size(), 3, "warnings");
			});
		});

		it("throws inside another update's function, even when that runs during a flush", () => {
			inHall((hall, guild) => {
				hall.run(() =>
					guild.update((data) => {
						guild.update(donation("inner"));
						return data;
					}),
				);
				same(failureOf(hall.save(guild)).type, "invalid_data", "save");
				expectText(hall.server.warnings[0], "inside the function");
				same(guild.countQueued(), 0, "queued");
			});
		});

		it("is queued even if it changes nothing now, since it may change newer data at the flush", () => {
			inHall((hall, guild, world) => {
				put(world, { Data: { bank: 0, log: [] } });
				hall.fetch(guild).unwrap();
				hall.server
					.run(() => guild.update((data) => (data.bank === 0 ? data : { ...data, log: ["rich"] })))
					.unwrap();
				put(world, { Data: { bank: 9, log: [] } });
				hall.save(guild).unwrap();
				same(logOf(world), "rich", "stored");
			});
		});

		it("leaves the data deeply frozen, as does fetch", () => {
			inHall((hall, guild) => {
				const data = hall.fetch(guild).unwrap();
				must(table.isfrozen(data) && table.isfrozen(data.log), "the data can be changed");
				hall.give(guild, "a").unwrap();
				hall.save(guild).unwrap();
				must(table.isfrozen(guild.data!) && table.isfrozen(guild.data.log), "the stored data can be changed");
			});
		});
	});
};
