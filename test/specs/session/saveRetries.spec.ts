import { failureOf, holds, must, near, same } from "../assertions";
import { Game, KEY, play, playWith, Started, USER } from "../game";
import { expectOrder, watchOrder } from "./watchOrder";

/** Seconds between the answer of one update and the call of the next. */
function pauses(lobby: Game, since: number): Array<number> {
	const calls = lobby.updates({ key: KEY, since });
	const found = new Array<number>();
	for (let i = 1; i < calls.size(); i++) found.push(calls[i].at - calls[i - 1].answeredAt!);
	return found;
}

function expectPauses(found: ReadonlyArray<number>, wanted: ReadonlyArray<number>): void {
	must(found.size() >= wanted.size(), `there were ${found.size()} pauses, not ${wanted.size()}`);
	wanted.forEach((seconds, index) => near(found[index], seconds, 0.04, `pause ${index + 1}`));
}

function expectNoOverlap(lobby: Game): void {
	const calls = lobby.updates({ key: KEY });
	for (let i = 1; i < calls.size(); i++) {
		const before = calls[i - 1].answeredAt;
		must(before !== undefined && before <= calls[i].at, `call ${i + 1} overlaps the one before it`);
	}
}

/** The two forms of Roblox's texts for a value that it never takes. */
const REJECTIONS = [
	"104: Cannot store Dictionary in data store. Data stores can only accept valid UTF-8 characters.",
	"DataStoreService: CantStoreValue: Cannot store Dictionary in data store. API: UpdateAsync, Data Store: PlayerData",
];

export = () => {
	describe("a failed save is retried after 1, 2, 4 and 8 s, then in the background until it succeeds", () => {
		for (const [effect, errorTexts] of [
			["failBefore", "old"],
			["failBefore", "new"],
			["loseAnswer", "old"],
			["loseAnswer", "new"],
			["throttle", "old"],
			["throttle", "new"],
		] as const) {
			it(`retries after exactly 1, 2, 4 and 8 s, then every 30 s (${effect}, ${errorTexts} error texts)`, () => {
				playWith({ attach: false, switches: { errorTexts } }, (lobby, world) => {
					const profile = lobby.load();
					world.wait(5);
					// Autosave would find nothing new to start: the writer is at work.
					const outage = lobby.fault({ effect });
					lobby.earn(profile, 1).unwrap();
					const since = world.now();
					const save = lobby.start(() => profile.save());
					world.wait(110);
					expectPauses(pauses(lobby, since), [1, 2, 4, 8, 30, 30, 30]);
					// Answered when the ladder was through, and not before.
					must(save.answer !== undefined, "save() was not answered");
					same(failureOf(save.answer).type, "roblox", "the error");
					same(failureOf(save.answer).retryable, true, "retryable");
					near(save.answeredAt! - since, 15.3, 0.4, "the answer");
					outage.remove();
					world.wait(31);
					same(lobby.coins(), 1, "stored in the end");
					must(profile.active, "the profile is not active any more");
					expectNoOverlap(lobby);
				});
			});
		}

		it("retries outlast a 40 s outage, so neither a leaving nor a staying player loses data", () => {
			playWith({ profile: "live" }, (lobby, world) => {
				const leaving = lobby.join(1);
				const staying = lobby.join(2);
				lobby.earn(leaving.profile, 5).unwrap();
				lobby.earn(staying.profile, 6).unwrap();
				const outage = lobby.fault({ effect: "failBefore" });
				lobby.server.leave(leaving.player);
				const save = lobby.start(() => staying.profile.save());
				world.wait(20);
				must(save.answer !== undefined && !save.answer.success, "the save was not answered after the ladder");
				must(!leaving.profile.active, "a profile that was left is active");
				world.wait(20);
				outage.remove();
				world.wait(31);
				same(lobby.coins("Player_1"), 5, "what the one who left had");
				same(lobby.coins("Player_2"), 6, "what the one who stayed has");
				must(lobby.lock("Player_1") === undefined, "a lock was left");
				must(staying.profile.active, "who stayed lost the profile");
				same(lobby.server.kicks.size(), 0, "kicks");
			});
		});

		it("the failure is reported once per profile and not per try", () => {
			playWith({ attach: false }, (lobby, world) => {
				const profiles = ["a", "b"].map((key) => lobby.load(key));
				const outage = lobby.fault({ effect: "failBefore" });
				for (const profile of profiles) lobby.earn(profile, 1).unwrap();
				for (const profile of profiles) lobby.start(() => profile.save());
				world.wait(14);
				same(lobby.server.warnings.size(), 0, "warnings while the ladder runs");
				world.wait(300);
				lobby.start(() => profiles[0].save());
				world.wait(300);
				same(lobby.warned("[save_failing]"), 2, "warnings");
				for (const key of ["a", "b"]) {
					const told = lobby.server.warnings.filter((text) => holds(text, `"${key}"`));
					same(told.size(), 1, `warnings about ${key}`);
				}
				outage.remove();
				world.wait(31);
				for (const key of ["a", "b"]) same(lobby.coins(key), 1, `coins of ${key}`);
			});
		});

		for (const what of ["save", "release", "rejoin"] as const) {
			it(`a ${what} skips the current retry delay, and restarts the backoff`, () => {
				play((lobby, world) => {
					const { player, profile } = lobby.join();
					const outage = lobby.fault({ effect: "failBefore" });
					lobby.earn(profile, 1).unwrap();
					if (what === "rejoin") lobby.server.leave(player);
					else lobby.start(() => profile.save());
					// In the middle of a slow pause.
					world.wait(25);
					const since = world.now();
					if (what === "save") lobby.start(() => profile.save());
					if (what === "release") lobby.start(() => profile.release());
					const back = what === "rejoin" ? lobby.server.join(USER) : undefined;
					world.wait(0.05);
					same(lobby.updates({ key: KEY, since }).size(), 1, "tries right after");
					world.wait(4);
					expectPauses(pauses(lobby, since), [1, 2]);
					outage.remove();
					world.wait(5);
					same(lobby.coins(), 1, "stored");
					if (back !== undefined) {
						const again = lobby.run(() => lobby.driver.profileOf(back));
						same(again?.data.coins, 1, "what the rejoin found");
						must(again!.active, "the rejoined profile is not active");
					}
					expectNoOverlap(lobby);
				});
			});
		}

		it("each of many save() calls during an outage returns within 17 s", () => {
			playWith({ attach: false }, (lobby, world) => {
				const profile = lobby.load();
				lobby.fault({ effect: "failBefore" });
				lobby.earn(profile, 1).unwrap();
				const saves = new Array<Started<unknown>>();
				for (let i = 0; i < 60; i++) {
					saves.push(lobby.start(() => profile.save()));
					world.wait(0.5);
				}
				world.wait(20);
				for (const save of saves) {
					must(save.answeredAt !== undefined, "a save() was never answered");
					must(save.answeredAt - save.begunAt < 17, "a save() was answered late");
				}
			});
		});

		it("a save() during a failing attempt gets a full series of retries before it returns", () => {
			playWith({ attach: false, profile: "live" }, (lobby, world) => {
				const profile = lobby.load();
				lobby.fault({ effect: "failBefore" });
				lobby.earn(profile, 1).unwrap();
				lobby.start(() => profile.save());
				// The first try at the slow rate: asked for while it is at the store.
				world.waitUntil(() => lobby.updates({ key: KEY }).size() === 7, 60);
				same(lobby.updates({ key: KEY })[6].answeredAt, undefined, "the answer of that try");
				const late = lobby.start(() => profile.save());
				world.wait(10);
				same(late.answer, undefined, "an answer before its ladder was through");
				world.wait(10);
				must(late.answer !== undefined, "save() was not answered");
			});
		});
	});

	describe("saves of one key never overlap or change order", () => {
		it("saves requested during a save are combined into one further write", () => {
			playWith({ attach: false, profile: "live" }, (lobby, world) => {
				const profile = lobby.load();
				const since = world.now();
				lobby.earn(profile, 1).unwrap();
				const saves = [lobby.start(() => profile.save())];
				for (let i = 0; i < 5; i++) {
					lobby.earn(profile, 1).unwrap();
					saves.push(lobby.start(() => profile.save()));
				}
				world.wait(5);
				for (const save of saves) must(save.answer?.success === true, "a save failed");
				same(lobby.coins(), 6, "stored");
				same(lobby.writes({ key: KEY, since }), 2, "writes");
				expectNoOverlap(lobby);
			});
		});

		it("a save requested during a save of the same data needs no further write", () => {
			playWith({ attach: false, profile: "live" }, (lobby, world) => {
				const profile = lobby.load();
				const since = world.now();
				lobby.earn(profile, 1).unwrap();
				const saves = [1, 2, 3].map(() => lobby.start(() => profile.save()));
				world.wait(5);
				for (const save of saves) must(save.answer?.success === true, "a save failed");
				same(lobby.writes({ key: KEY, since }), 1, "writes");
			});
		});

		it("a successful save() has stored all earlier changes, despite late writes and lost responses", () => {
			playWith({ attach: false, profile: "live", seed: 4 }, (lobby, world) => {
				const profile = lobby.load();
				const watch = watchOrder(lobby);
				const saves = new Array<Started<boolean>>();
				lobby.fault({ key: KEY, effect: "loseAnswer", chance: 0.3 });
				lobby.fault({ key: KEY, effect: "landLate", seconds: 3, chance: 0.3, durableOnly: true });
				for (let i = 1; i <= 60; i++) {
					lobby.earn(profile, 1).unwrap();
					const wanted = i;
					saves.push(
						lobby.start(() => {
							const saved = profile.save().success;
							return !saved || lobby.coins()! >= wanted;
						}),
					);
					world.wait(0.4);
				}
				world.faults.clear();
				world.wait(60);
				for (const save of saves) must(save.answer === true, "a save() was acknowledged and is not stored");
				same(lobby.coins(), 60, "stored in the end");
				expectOrder(watch);
				expectNoOverlap(lobby);
			});
		});

		it("a release requested during a save waits for it, and stores the latest data", () => {
			playWith({ attach: false, profile: "live" }, (lobby, world) => {
				const profile = lobby.load();
				const since = world.now();
				lobby.earn(profile, 1).unwrap();
				lobby.start(() => profile.save());
				lobby.earn(profile, 1).unwrap();
				lobby.release(profile).unwrap();
				same(lobby.coins(), 2, "stored");
				same(lobby.writes({ key: KEY, since }), 2, "writes");
				must(lobby.lock() === undefined, "a lock was left");
				expectNoOverlap(lobby);
			});
		});

		it("a failed save does not hold up other profiles", () => {
			playWith({ attach: false }, (lobby, world) => {
				const broken = lobby.load("a");
				const intact = lobby.load("b");
				lobby.fault({ key: "a", effect: "failBefore" });
				for (const profile of [broken, intact]) lobby.earn(profile, 1).unwrap();
				const all = lobby.start(() => lobby.driver.saveAll());
				world.wait(0.2);
				same(lobby.coins("b"), 1, "the other profile");
				world.wait(20);
				same(failureOf(all.answer!).type, "roblox", "what saveAll answers");
				lobby.earn(intact, 1).unwrap();
				lobby.release(intact).unwrap();
				same(lobby.coins("b"), 2, "the other profile, later");
			});
		});
	});

	describe("rule 4.6: permanent save errors", () => {
		for (const message of REJECTIONS) {
			it(`"${message.sub(1, 32)}…" on a save warns once, is retried every 30 s, and keeps the profile open`, () => {
				playWith({ attach: false }, (lobby, world) => {
					const profile = lobby.load();
					const fault = lobby.fault({ key: KEY, effect: "failBefore", message });
					lobby.earn(profile, 1).unwrap();
					const since = world.now();
					const saved = lobby.save(profile);
					same(failureOf(saved).retryable, false, "retryable");
					must(world.now() - since < 0.3, "the answer came late");
					same(lobby.server.warnings.size(), 1, "warnings");
					world.wait(95);
					expectPauses(pauses(lobby, since), [30, 30, 30]);
					same(lobby.warned("[save_failing]"), 1, "warnings later");
					must(profile.active, "the profile is not active");
					fault.remove();
					world.wait(31);
					same(lobby.coins(), 1, "stored once the store takes it");
				});
			});

			it(`"${message.sub(1, 32)}…" twice on a release unlocks without the data, and warns`, () => {
				playWith({ attach: false }, (lobby, world) => {
					const second = new Game(world);
					const profile = lobby.load();
					lobby.earn(profile, 1).unwrap();
					lobby.save(profile).unwrap();
					lobby.earn(profile, 1).unwrap();
					lobby.fault({ key: KEY, effect: "failBefore", message, count: 2 });
					const since = world.now();
					const released = lobby.release(profile);
					same(failureOf(released).retryable, false, "retryable");
					must(world.now() - since < 0.3, "the answer came late");
					world.wait(10);
					must(lobby.lock() !== undefined, "the lock was given up at once");
					world.wait(25);
					must(lobby.lock() === undefined, "the lock was left");
					same(lobby.coins(), 1, "stored: what was there before");
					same(lobby.updates({ key: KEY, since }).size(), 3, "tries");
					const loud = lobby.server.warnings.filter((text) => holds(text, "[store_rejected_data]"));
					same(loud.size(), 1, "reports of the loss");
					same(second.load().data.coins, 1, "what the next server loads");
				});
			});
		}

		it("a release still saves the data after earlier saves were rejected", () => {
			playWith({ attach: false }, (lobby, world) => {
				const profile = lobby.load();
				const fault = lobby.fault({ key: KEY, effect: "failBefore", message: REJECTIONS[0] });
				lobby.earn(profile, 1).unwrap();
				lobby.save(profile);
				world.wait(95);
				fault.remove();
				lobby.release(profile).unwrap();
				same(lobby.coins(), 1, "stored");
			});
		});

		it("a release keeps its data through ten minutes of access errors, and then saves it", () => {
			playWith({ attach: false }, (lobby, world) => {
				const profile = lobby.load();
				lobby.earn(profile, 1).unwrap();
				const fault = lobby.fault({
					effect: "failBefore",
					message: "403: Cannot write to DataStore from studio if API access is not enabled.",
				});
				lobby.release(profile);
				world.wait(600);
				fault.remove();
				world.wait(31);
				same(lobby.coins(), 1, "stored");
				must(lobby.lock() === undefined, "a lock was left");
			});
		});

		it("a stored release reports no loss if its response is lost and its retries are rejected", () => {
			playWith({ attach: false }, (lobby, world) => {
				const profile = lobby.load();
				lobby.earn(profile, 1).unwrap();
				lobby.fault({ key: KEY, effect: "loseAnswer", count: 1, durableOnly: true });
				lobby.start(() => profile.release());
				world.wait(0.5);
				lobby.fault({ key: KEY, effect: "failBefore", message: REJECTIONS[0], count: 2 });
				world.wait(70);
				same(lobby.coins(), 1, "stored");
				for (const text of lobby.server.warnings) {
					must(!holds(text, "are lost"), `it said: ${text}`);
				}
			});
		});
	});
};
