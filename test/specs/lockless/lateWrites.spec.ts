import { World } from "../../../kit/cloud/world";
import { simulate } from "../../../kit/cloud/simulate";
import { failureOf, must, same } from "../assertions";
import { breakFlushes, donation, GuildData, Hall, inHall, KEY, logOf, put, stored } from "./guilds";

const DAY = 86_400;

/** Everything that was donated, once each, whatever the order between servers. */
function expectOnce(world: World, donations: ReadonlyArray<string>): void {
	const log = [...(stored(world)!.Data as GuildData).log];
	log.sort();
	same(log.join(" "), [...donations].sort().join(" "), "stored");
	same((stored(world)!.Data as GuildData).bank, donations.size(), "the bank");
}

/** What happens between a flush and the landing of its late copy. */
const STEPS: ReadonlyArray<[name: string, step: (world: World, hall: Hall) => void]> = [
	["at once", () => {}],
	[
		"after the next flush",
		(_, hall) => {
			const guild = hall.open();
			hall.give(guild, "b");
			hall.save(guild).unwrap();
		},
	],
	[
		"after its profile was closed",
		(_, hall) => {
			hall.close(hall.open()).unwrap();
		},
	],
	[
		"after its profile was closed and opened anew",
		(_, hall) => {
			hall.close(hall.open()).unwrap();
			const guild = hall.open();
			hall.give(guild, "b");
			hall.save(guild).unwrap();
		},
	],
	[
		"after another server wrote and closed",
		(world) => {
			const other = new Hall(world);
			const guild = other.open();
			other.give(guild, "b");
			other.close(guild).unwrap();
		},
	],
	[
		"after a session had the key",
		(_, hall) => {
			hall.close(hall.open()).unwrap();
			const profile = hall.run(() => hall.driver.load(KEY)).unwrap();
			hall.run(() => profile.update(donation("b"))).unwrap();
			hall.run(() => profile.release()).unwrap();
		},
	],
];

export = () => {
	describe("lockless: rules 6.6 and 8.1, each edit is applied exactly once", () => {
		for (const [name, step] of STEPS) {
			for (const effect of ["duplicate", "landLate"] as const) {
				it(`if a delayed copy of its flush (${effect}) arrives ${name}`, () => {
					inHall((hall, guild, world) => {
						hall.give(guild, "a");
						breakFlushes(world, { effect, seconds: 60, count: 1 });
						hall.save(guild).unwrap();
						step(world, hall);
						const expected = (stored(world)!.Data as GuildData).log;
						world.wait(120);
						expectOnce(world, expected);
						must(expected.includes("a"), "the first donation was lost");
					});
				});
			}
		}

		it("if close's last write is repeated after the key was reopened and flushed", () => {
			inHall((hall, guild, world) => {
				hall.give(guild, "a");
				breakFlushes(world, { effect: "duplicate", seconds: 60, nth: 2, count: 1 });
				hall.close(guild).unwrap();
				const anew = hall.open();
				hall.give(anew, "b");
				hall.save(anew).unwrap();
				world.wait(90);
				hall.give(anew, "c");
				hall.save(anew).unwrap();
				same(logOf(world), "a b c", "stored");
			});
		});

		it("if its flush arrives after its server has crashed", () => {
			inHall((hall, guild, world) => {
				hall.give(guild, "a");
				const sent = breakFlushes(world, { effect: "landLate", seconds: 30, count: 1 });
				hall.start(() => guild.save());
				world.waitUntil(() => sent.hits === 1);
				hall.server.crash();
				world.wait(60);
				const other = new Hall(world);
				const there = other.open();
				other.give(there, "b");
				other.save(there).unwrap();
				same(logOf(world), "a b", "stored");
			});
		});

		it("if four servers flush while responses are lost and writes are delayed or repeated at random [long]", () => {
			for (const seed of [1, 2, 3]) {
				simulate({ seed, profile: "live", switches: { limits: false } }, (world) => {
					breakFlushes(world, { effect: "loseAnswer", chance: 0.2, until: 200 });
					breakFlushes(world, { effect: "duplicate", chance: 0.15, seconds: 9, until: 200 });
					breakFlushes(world, { effect: "landLate", chance: 0.1, seconds: 20, until: 200 });
					const names = new Array<string>();
					for (let n = 0; n < 4; n++) {
						const hall = new Hall(world, { flushSeconds: 7 });
						let guild = hall.open();
						for (let round = 0; round < 8; round++) {
							const name = `s${n}r${round}`;
							names.push(name);
							world.after(round * 11 + n, () => hall.server.spawn(() => hall.give(guild, name)));
						}
						// In the midst of it one opening ends and the next begins.
						world.after(45, () =>
							hall.server.spawn(() => {
								const old = guild;
								hall.server.spawn(() => old.close());
								guild = hall.open();
							}),
						);
					}
					world.wait(400);
					expectOnce(world, names);
				});
			}
		});
	});

	describe("lockless: rule 6.6, a record forgets the number of a server's last flush", () => {
		it("a server whose number is below a forgotten one picks a higher one, and its edit is applied once", () => {
			simulate({}, (world) => {
				const floor = (world.cloudTime() + 5000) * 1000;
				put(world, { Meta: { Turn: 1, Migrations: [], FlushFloor: floor } });
				const hall = new Hall(world);
				const guild = hall.open();
				hall.give(guild, "a");
				breakFlushes(world, { effect: "loseAnswer", count: 2 });
				hall.save(guild).unwrap();
				same(logOf(world), "a", "stored");
				let entry = 0;
				for (const [_name, number] of pairs(stored(world)!.Meta.Flushed as Record<string, number>))
					entry = number;
				must(entry > floor, `the entry ${entry} is not above the floor ${floor}`);
			});
		});

		it("a crashed server's number is removed a day later, and a late copy of its flush then changes nothing", () => {
			simulate({ maxSeconds: 3 * DAY }, (world) => {
				const hall = new Hall(world);
				const guild = hall.open();
				hall.give(guild, "a");
				breakFlushes(world, { effect: "duplicate", seconds: DAY + 500, count: 1 });
				hall.save(guild).unwrap();
				hall.server.crash();
				world.wait(DAY - 100);
				const other = new Hall(world);
				const there = other.open();
				other.give(there, "b");
				other.save(there).unwrap();
				same(entries(world), 2, "entries within the day");
				world.wait(200);
				other.give(there, "c");
				other.save(there).unwrap();
				same(entries(world), 1, "entries after the day");
				world.wait(600);
				same(logOf(world), "a b c", "stored");
			});
		});

		it("close stores the edits, and removes this server's number from the record", () => {
			inHall((hall, guild, world) => {
				hall.give(guild, "a");
				hall.close(guild).unwrap();
				same(entries(world), 0, "entries");
				same(logOf(world), "a", "stored");
			});
		});
	});

	describe("lockless: edits whose flush has been unconfirmed for an hour (rule 6.6)", () => {
		it("are dropped with a flush_unknown warning, while newer edits are kept and saved", () => {
			simulate({}, (world) => {
				const hall = new Hall(world, { flushSeconds: 10 });
				const guild = hall.open();
				hall.fetch(guild).unwrap();
				hall.give(guild, "old");
				const outage = world.faults.add({
					service: "DataStore",
					op: "UpdateAsync",
					key: KEY,
					effect: "failBefore",
				});
				world.wait(1800);
				hall.give(guild, "young");
				world.wait(1700);
				same(guild.countQueued(), 2, "queued within the hour");
				const waiting = hall.start(() => guild.save());
				world.wait(200);
				same(guild.countQueued(), 1, "queued after the hour");
				same(guild.data?.bank, 1, "the bank as seen here");
				must(hall.warned("[flush_unknown]") > 0, "there was no warning");
				must(waiting.answer?.success === false, "the save was answered as stored");
				outage.remove();
				world.wait(60);
				same(logOf(world), "young", "stored");
			});
		});

		it("make a waiting save return unknown_outcome [long]", () => {
			simulate({}, (world) => {
				// So many tries that the hour passes while save waits.
				const hall = new Hall(world, { retryAttempts: 400, retryBase: 0, flushSeconds: 10_000 });
				const guild = hall.open();
				hall.give(guild, "old");
				breakFlushes(world, { effect: "hang", until: 3700 });
				const waiting = hall.start(() => guild.save());
				world.waitUntil(() => waiting.answer !== undefined, 5000);
				same(failureOf(waiting.answer!).type, "unknown_outcome", "the answer");
				same(stored(world), undefined, "the record");
			});
		});

		it("are not applied if that flush finally arrives after a newer one", () => {
			simulate({}, (world) => {
				const hall = new Hall(world, { flushSeconds: 10 });
				const guild = hall.open();
				hall.give(guild, "old");
				breakFlushes(world, { effect: "landLate", seconds: 5000, count: 1 });
				const outage = breakFlushes(world, { effect: "failBefore" });
				world.wait(4000);
				outage.remove();
				hall.give(guild, "new");
				hall.save(guild).unwrap();
				world.wait(2000);
				same(logOf(world), "new", "stored");
			});
		});
	});
};

function entries(world: World): number {
	let count = 0;
	for (const [_name] of pairs((stored(world)!.Meta.Flushed ?? {}) as Record<string, number>)) count += 1;
	return count;
}
