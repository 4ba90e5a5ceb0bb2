import { simulate } from "../../../kit/cloud/simulate";
import { expectText, failureOf, must, same, thrownBy } from "../assertions";
import { GuildData, Hall, inHall, logOf, put } from "./guilds";

/** Defines a message whose function yields. */
function waiting({ driver, server }: Hall) {
	return driver.message<number>("wait", (data, seconds) => {
		server.task.wait(seconds);
		return data;
	});
}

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

	describe("lockless: a queued message", () => {
		it("is dropped if its function throws, and save returns that error", () => {
			inHall((hall, guild) => {
				hall.fetch(guild).unwrap();
				const fail = hall.driver.message<string>("fail", (_, why) => error(why, 0));
				hall.run(() => hall.guild().queue(fail, "mine"));
				expectText(failureOf(hall.save(guild)).message, "threw: mine");
				same(guild.countQueued(), 0, "queued");
			});
		});

		it("changes nothing if the result is unstorable or fails the check, and save returns invalid_data", () => {
			simulate({}, (world) => {
				const hall = new Hall(world, { check: (value) => (value as GuildData).bank >= 0 });
				const guild = hall.open();
				hall.fetch(guild).unwrap();
				const divide = hall.driver.message<number>("divide", (data, by) => ({ ...data, bank: data.bank / by }));
				hall.run(() => hall.guild().queue(divide, 0));
				same(guild.data?.bank, 0, "the bank after NaN");
				const unstorable = failureOf(hall.save(guild));
				same(unstorable.type, "invalid_data", "NaN");
				expectText(unstorable.message, "data.bank");
				hall.give(guild, "spend", -1);
				same(guild.data?.bank, 0, "the bank after a debt");
				same(failureOf(hall.save(guild)).type, "invalid_data", "a refused bank");
				same(guild.countQueued(), 0, "queued");
			});
		});

		it("is dropped if its function yields", () => {
			inHall((hall, guild) => {
				hall.fetch(guild).unwrap();
				hall.run(() => hall.guild().queue(waiting(hall), 1));
				expectText(failureOf(hall.save(guild)).message, "yielded");
				same(guild.countQueued(), 0, "queued");
			});
		});

		it("from before the first fetch is dropped at the flush if it throws, yields or is invalid, and others are saved", () => {
			inHall((hall, guild, world) => {
				const { driver } = hall;
				const profile = hall.guild();
				hall.run(() => {
					profile.queue(
						driver.message<string>("fail", (_, why) => error(why)),
						"mine",
					);
					profile.queue(waiting(hall), 1);
					profile.queue(
						driver.message<undefined>("flood", (data) => ({ ...data, bank: math.huge })),
						undefined,
					);
				});
				hall.give(guild, "a");
				same(failureOf(hall.save(guild)).type, "invalid_data", "save");
				same(logOf(world), "a", "stored");
				same(hall.server.warnings.size(), 3, "warnings");
			});
		});

		it("cannot queue another one for its key, even when it runs during a flush", () => {
			inHall((hall, guild) => {
				const profile = hall.guild();
				const inner = hall.driver.message<undefined>("inner", (data) => data);
				const outer = hall.driver.message<undefined>("outer", (data) => {
					profile.queue(inner, undefined);
					return data;
				});
				hall.run(() => profile.queue(outer, undefined));
				same(failureOf(hall.save(guild)).type, "invalid_data", "save");
				expectText(hall.server.warnings[0], "profile.queue was called inside a message");
				same(guild.countQueued(), 0, "queued");
			});
		});

		it("is queued even if it changes nothing now, since it may change newer data at the flush", () => {
			inHall((hall, guild, world) => {
				put(world, { Data: { bank: 0, log: [] } });
				hall.fetch(guild).unwrap();
				const note = hall.driver.message<string>("note", (data, what) =>
					data.bank === 0 ? data : { ...data, log: [what] },
				);
				hall.run(() => hall.guild().queue(note, "rich"));
				put(world, { Data: { bank: 9, log: [] } });
				hall.save(guild).unwrap();
				same(logOf(world), "rich", "stored");
			});
		});

		it("leaves the data deeply frozen, as does fetch", () => {
			inHall((hall, guild) => {
				const data = hall.fetch(guild).unwrap();
				must(table.isfrozen(data) && table.isfrozen(data.log), "the data can be changed");
				hall.give(guild, "a");
				hall.save(guild).unwrap();
				must(table.isfrozen(guild.data!) && table.isfrozen(guild.data.log), "the stored data can be changed");
			});
		});
	});
};
