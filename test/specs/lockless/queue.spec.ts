import { StoredRecord } from "../../../src/record/types";
import { simulate } from "../../../kit/cloud/simulate";
import { failureOf, holds, must, same } from "../assertions";
import { breakFlushes, GuildData, Hall, inHall, KEY, logOf, put, STORE, stored, writesOf } from "./guilds";

export = () => {
	describe("lockless: updates are queued, and save flushes them", () => {
		it("an update before the first fetch is only queued; save applies it to what is stored", () => {
			inHall((hall, guild, world) => {
				put(world, { Data: { bank: 5, log: ["old"] } });
				hall.give(guild, "a");
				same(guild.data, undefined, "data before the first fetch");
				same(writesOf(world), 0, "writes before save");
				hall.save(guild).unwrap();
				same(logOf(world), "old a", "stored");
				same(guild.data?.bank, 6, "the bank as seen here");
				must(stored(world)?.Lock === undefined, "a lock was left");
			});
		});

		it("concurrent updates of one key from four servers are each applied exactly once", () => {
			simulate({ profile: "live", switches: { limits: false } }, (world) => {
				const halls = [1, 2, 3, 4].map(() => new Hall(world, { flushSeconds: 5 }));
				halls.forEach((hall, place) => {
					const guild = hall.open();
					for (let round = 0; round < 5; round++) {
						world.after(round * 3 + place, () =>
							hall.server.spawn(() => hall.give(guild, `s${place}r${round}`)),
						);
					}
				});
				world.wait(60);
				const log = (stored(world)!.Data as GuildData).log;
				same(log.size(), 20, "donations stored");
				same(new Set(log).size(), 20, "different donations stored");
				same((stored(world)!.Data as GuildData).bank, 20, "the bank");
			});
		});

		it("what is queued is flushed every flushSeconds; nothing is written while nothing is queued", () => {
			simulate({}, (world) => {
				const hall = new Hall(world, { flushSeconds: 10 });
				const guild = hall.open();
				world.wait(60);
				same(world.trace.count({ op: "UpdateAsync", store: STORE }), 0, "updates while clean");
				hall.give(guild, "a");
				world.wait(11);
				same(logOf(world), "a", "stored");
				const since = world.now();
				world.wait(60);
				same(world.trace.count({ op: "UpdateAsync", key: KEY, since }), 0, "updates while clean again");
			});
		});

		it("save calls made during a flush share one further flush, which stores the newer updates", () => {
			inHall((hall, guild, world) => {
				breakFlushes(world, { effect: "delay", seconds: 2 });
				hall.give(guild, "a");
				const first = hall.start(() => guild.save());
				world.wait(0.5);
				hall.give(guild, "b");
				const more = [1, 2, 3].map(() => hall.start(() => guild.save()));
				world.waitUntil(() => first.answer !== undefined);
				same(logOf(world), "a", "stored by the first");
				world.waitUntil(() => more.every((each) => each.answer !== undefined));
				same(logOf(world), "a b", "stored by the second");
				same(writesOf(world, 0, KEY), 2, "writes");
			});
		});

		it("updates are applied once each and in order although some flushes lose their responses", () => {
			simulate({}, (world) => {
				const hall = new Hall(world, { flushSeconds: 1000 });
				const guild = hall.open();
				breakFlushes(world, { effect: "loseAnswer", nth: 4, count: 1 });
				breakFlushes(world, { effect: "loseAnswer", nth: 6, count: 2 });
				for (let n = 1; n <= 9; n++) {
					hall.give(guild, `u${n}`);
					hall.start(() => guild.save());
					world.wait(0.3);
				}
				world.wait(30);
				same(logOf(world), "u1 u2 u3 u4 u5 u6 u7 u8 u9", "stored");
				must(!guild.isDirty(), "something is still queued");
			});
		});

		it("onChanged fires for local edits and for fetched changes, and onSaved fires after a flush", () => {
			inHall((hall, _, world) => {
				put(world, { Data: { bank: 5, log: [] } });
				const seen = new Array<string>();
				const guild = hall.guild();
				hall.run(() => {
					guild.onChanged.connect((data, previous) => seen.push(`${previous?.bank} to ${data.bank}`));
					guild.onSaved.connect(() => seen.push("saved"));
				});
				hall.fetch(guild).unwrap();
				hall.give(guild, "a");
				hall.save(guild).unwrap();
				hall.fetch(guild).unwrap();
				put(world, { Data: { bank: 50, log: [] } });
				hall.fetch(guild).unwrap();
				same(seen.join(", "), "nil to 5, 5 to 6, saved, 6 to 50", "events");
			});
		});

		it("an update that fails the check at its flush is dropped with a warning and invalid_data, and others are stored", () => {
			simulate({}, (world) => {
				put(world, { Data: { bank: 10, log: [] } });
				const hall = new Hall(world, {
					check: (value) => (value as GuildData).bank >= 0,
				});
				const guild = hall.open();
				hall.fetch(guild).unwrap();
				hall.give(guild, "spend", -8);
				hall.give(guild, "gift", 1);
				put(world, { Data: { bank: 2, log: [] } });
				same(failureOf(hall.save(guild)).type, "invalid_data", "the answer");
				same(logOf(world), "gift", "stored");
				const [warning] = hall.server.warnings;
				for (const part of [KEY, STORE, "check"]) {
					must(holds(warning, part), `the warning does not name ${part}: ${warning}`);
				}
				same(guild.data?.bank, 3, "the bank as seen here");
				same(hall.save(guild).success, true, "the next save");
			});
		});

		it("save returns invalid_data for a dropped update even if that flush's response is lost", () => {
			simulate({}, (world) => {
				put(world, { Data: { bank: 2, log: [] } });
				const hall = new Hall(world, { check: (value) => (value as GuildData).bank >= 0 });
				const guild = hall.open();
				hall.give(guild, "spend", -8);
				hall.give(guild, "gift", 1);
				breakFlushes(world, { effect: "loseAnswer", count: 1 });
				same(failureOf(hall.save(guild)).type, "invalid_data", "the answer");
				same(logOf(world), "gift", "stored");
			});
		});

		it("a flush keeps the key's user ids and metadata, unless lockless was given new user ids", () => {
			simulate({}, (world) => {
				const fresh: StoredRecord = { Data: { bank: 0, log: [] }, Meta: { Turn: 0, Migrations: [] } };
				world.store(STORE).set(KEY, fresh, { userIds: [1, 2], metadata: { region: "eu" } });
				const hall = new Hall(world);
				const guild = hall.open();
				hall.give(guild, "a");
				hall.save(guild).unwrap();
				same(world.store(STORE).info(KEY)!.userIds.join(), "1, 2", "user ids");
				same((world.store(STORE).info(KEY)!.metadata as { region: string }).region, "eu", "metadata");
				hall.run(() => hall.driver.lockless(KEY, [9])).unwrap();
				hall.give(guild, "b");
				hall.save(guild).unwrap();
				same(world.store(STORE).info(KEY)!.userIds.join(), "9", "user ids that were given");
			});
		});
	});
};
