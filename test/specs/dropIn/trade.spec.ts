import { create as createService } from "../../../src/dropIn/profileService";
import { expectText, must, same, thrownBy } from "../assertions";
import { Lobby } from "./lobby";
import { AFTER, BEFORE, loaded, play, textOf } from "./market";
import { canonical, template } from "./programs";

export = () => {
	describe("rule E12: TradeAsync", () => {
		it("changes Data in the calling frame, returns true once stored, and returns busy to concurrent calls", () =>
			play(({ lobby, world, ann, bob, trade }) => {
				const answers = new Array<string>();
				lobby.server.run(() => {
					for (let click = 0; click < 10; click++) lobby.server.task.spawn(() => answers.push(trade()));
					same(textOf(ann, bob), AFTER, "at once");
				});
				world.waitUntil(() => answers.size() === 10, 5);
				same(answers.filter((each) => each === "false busy").size(), 9, "refused clicks");
				same(answers[9], "true nil", "the answer");
				lobby.server.crash();
				same(loaded(world), AFTER, "stored");
			}));

		it("returns unstorable if it moves a value that already could not be saved to another profile", () =>
			play(({ lobby, ann, bob, trade }) => {
				ann.Data.odd = () => "a pet";
				const sell = () => {
					[bob.Data.odd, ann.Data.odd] = [ann.Data.odd, undefined];
					[bob.Data.coins, ann.Data.coins] = [0, 100];
				};
				same(
					lobby.server.run(() => trade(sell)),
					"false unstorable",
					"the answer",
				);
				same(textOf(ann, bob), BEFORE, "the profiles");
				same(
					lobby.server.run(() => trade()),
					"true nil",
					"the answer of a trade that leaves it alone",
				);
			}));

		it("is cancelled, and warns once, if its function changes only one of two profiles and returns nothing", () =>
			play(({ lobby, ann, bob, trade }) => {
				const pay = (isWhole: boolean) => (): void => {
					bob.Data.coins -= 10;
					if (isWhole) ann.Data.coins += 10;
				};
				const { coins } = bob.Data;
				for (const isWhole of [true, false, false]) {
					same(
						lobby.server.run(() => trade(pay(isWhole))),
						isWhole ? "true nil" : "false cancelled",
						"the answer",
					);
					same(lobby.server.warnings.size(), isWhole ? 0 : 1, "warnings");
					same(bob.Data.coins, coins - 10, "Bob's coins");
				}
				expectText(
					lobby.server.warnings[0],
					"trade.spec:",
					"changed two profiles",
					"Return false",
					"[edit_rejected]",
				);
			}));

		for (const how of ["throws", "returns false", "yields", "makes the data too large [long]"]) {
			it(`changes nothing, and keeps references into Data valid, if the function ${how}`, () =>
				play(({ lobby, world, ann, bob, trade, sell }) => {
					const bytes = buffer.fromstring("abc");
					ann.Data.odd = { bytes, slots: ["axe", undefined, "bow"] };
					const { Data: data } = ann;
					const { pets } = data;
					const [pet] = pets;
					const before = canonical([ann.Data, bob.Data, ann.UserIds]);
					const change = () => {
						sell();
						pet.level = 1;
						buffer.writeu8(bytes, 0, 0);
						ann.AddUserId(5);
						ann.Data = { ...template(), odd: holdsMore() };
						if (how === "throws") error("no deal");
						if (how === "yields") lobby.server.task.wait();
						return how !== "returns false";
					};
					const holdsMore = () => (how.find("large")[0] !== undefined ? "x".rep(4_200_000) : undefined);
					lobby.server.run(() => {
						if (how === "throws") thrownBy(() => trade(change), "no deal");
						else if (how === "yields") thrownBy(() => trade(change), "must not yield");
						else
							same(
								trade(change),
								how === "returns false" ? "false cancelled" : "false too_large",
								"answer",
							);
					});
					same(canonical([ann.Data, bob.Data, ann.UserIds]), before, "the tables");
					must(ann.Data === data && data.pets === pets && pets[0] === pet, "the aliases");
					same(
						lobby.server.run(() => trade()),
						"true nil",
						"the next trade",
					);
					lobby.server.shutdown();
					same(loaded(world), AFTER, "stored");
				}));
		}

		it("undoes a cancelled change to a profile that it was not given, but keeps that profile's earlier changes", () => {
			for (const scans of [0, 1]) {
				play(({ lobby, ann, bob, sell }) => {
					lobby.library.SetConstant("SCAN_BETWEEN_SAVES", scans);
					bob.Data.coins += 1;
					lobby.server.run(() => lobby.store.TradeAsync([ann], () => !sell()));
					same(textOf(ann, bob), "0/1 101/0", "the tables");
				});
			}
		});

		it("does not warn about another profile's earlier changes when SCAN_BETWEEN_SAVES is off", () =>
			play(({ lobby, trade }) => {
				lobby.library.SetConstant("SCAN_BETWEEN_SAVES", 0);
				lobby.start("c").Data.coins = 1;
				lobby.server.run(() => trade());
				same(lobby.server.warnings.join(), "", "warnings");
			}));

		it("returns too_large and undoes the change if the old and new data together exceed 4 MB [long]", () =>
			play(({ lobby, ann, bob, trade, sell }) => {
				ann.Data.odd = "x".rep(2_200_000);
				same(
					lobby.server.run(() => trade(sell)),
					"false too_large",
					"the answer",
				);
				same(textOf(ann, bob), BEFORE, "the tables");
				same(lobby.save(bob).coins, 100, "stored");
			}));

		it("is atomic under a crash at any write, even if it processes a message and its pet is given away [long]", () => {
			const seen = new Set<string>();
			for (const effect of ["crashBefore", "crashAfter"] as const) {
				for (let nth = 1; nth <= 7; nth++) {
					play(({ lobby, world, ann, bob, trade, sell }) => {
						const cat = lobby.start("c");
						lobby.server.run(() => lobby.store.MessageAsync("a", { coins: 1 }));
						world.wait(4);
						let onProcessed = () => {};
						lobby.server.run(() => ann.MessageHandler((_, processed) => (onProcessed = processed)));
						world.faults.add({
							service: "DataStore",
							server: lobby.server,
							durableOnly: true,
							effect,
							nth,
						});
						lobby.server.spawn(() => {
							lobby.server.task.spawn(() => trade(() => sell() && onProcessed()));
							cat.Data.pets.push(bob.Data.pets.pop()!);
							cat.EndSession();
						});
						world.wait(10);
						if (lobby.server.alive) lobby.server.crash();
						const text = loaded(world, ["a", "b", "c"]);
						const waiting = lobby.stored().GlobalUpdates![1].size();
						seen.add(`${text}, ${waiting}`);
					}, nth);
				}
			}
			same([...seen].sort().join("; "), `${BEFORE} 0/0, 1; 100/0 0/0 0/1, 0; ${AFTER} 0/0, 0`, "outcomes");
		});

		it("is recovered after a crash together with a transfer made just before it", () =>
			play(({ lobby, world, ann, trade }) => {
				const cat = lobby.start("c");
				cat.Data.pets.push({ level: 1 });
				lobby.save(cat);
				world.faults.add({ service: "DataStore", store: "CKMarkers", durableOnly: true, effect: "crashAfter" });
				lobby.server.spawn(() => {
					ann.Data.pets.push(cat.Data.pets.pop()!);
					trade();
				});
				world.wait(5);
				same(loaded(world, ["a", "b", "c"]), "100/1 0/1 0/0", "stored");
			}));

		it("is visible to GetAsync after a crash that follows the commit, so that SetAsync preserves it", () =>
			play(({ lobby, world, trade }) => {
				world.faults.add({ service: "DataStore", store: "CKMarkers", durableOnly: true, effect: "crashAfter" });
				lobby.server.spawn(() => trade());
				world.wait(5);
				const admin = new Lobby(world);
				admin.server.run(() => {
					const view = admin.store.GetAsync("a")!;
					view.Data.coins += 1;
					view.SetAsync();
				});
				same(loaded(world), "101/0 0/1", "stored");
			}));

		it("commits after a two-minute outage, during which sessions stay active and saves wait [long]", () =>
			play(({ lobby, world, ann, bob, trade }) => {
				world.faults.add({ service: "DataStore", effect: "failBefore", until: world.now() + 120 });
				let [answer, savedCoins] = ["", -1];
				ann.OnAfterSave.Connect(({ coins }) => (savedCoins = coins));
				lobby.server.spawn(() => (answer = trade()));
				world.wait(60);
				same(`${textOf(ann, bob)} ${ann.IsActive()} ${answer}`, `${AFTER} true `, "in the outage");
				ann.Data.coins += 5;
				lobby.server.run(() => ann.Save());
				world.waitUntil(() => savedCoins !== -1, 100);
				same(`${answer} ${savedCoins}`, "true nil 105", "after it");
			}));

		for (const isLeaving of [false, true]) {
			it(`returns unfinished and stores nothing if one lock is stolen, and ${isLeaving ? "the partner has left" : "ends the partner's session"}`, () =>
				play(({ lobby, world, ann, trade }) => {
					world.faults.add({ service: "Messaging", effect: "failBefore" });
					const thief = new Lobby(world);
					const stolen = thief.start("b", { Steal: true });
					const answer = lobby.server.run(() => {
						if (isLeaving) lobby.server.task.defer(() => ann.EndSession());
						return trade();
					});
					same(`${answer} ${ann.IsActive()}`, "false unfinished false", "the answer");
					world.wait(10);
					same(`${loaded(world, ["a"])} ${textOf(stolen)}`, BEFORE, "stored");
				}));
		}

		it("is stored if both leave at once, or the server closes", () => {
			for (const closes of [false, true]) {
				play(({ lobby, world, ann, bob, trade }) => {
					lobby.server.run(() => {
						lobby.server.task.spawn(() => trade());
						if (!closes) for (const each of [ann, bob]) each.EndSession();
					});
					if (closes) lobby.server.shutdown();
					world.wait(10);
					same(textOf(lobby.stored("a") as never, lobby.stored("b") as never), AFTER, "stored");
				});
			}
		});

		it("returns ended for an ended session, and throws for an invalid profile list or a nested call", () =>
			play(({ lobby, ann, bob, trade }) =>
				lobby.server.run(() => {
					const view = lobby.store.GetAsync("a")!;
					for (const [profiles] of [[[]], [[view, bob]], [[{}]], [[undefined, bob]], [undefined]])
						thrownBy(
							() => lobby.store.TradeAsync(profiles as never, () => error("called")),
							"takes a list",
						);
					thrownBy(() => trade(() => trade()), "inside the function");
					bob.EndSession();
					same(trade(), "false ended", "the answer");
					same(textOf(ann, bob), BEFORE, "the tables");
				}),
			));

		it("commits across ProfileStore and ProfileService, including meta tags, with SCAN_BETWEEN_SAVES off", () =>
			play(({ lobby, world, ann }) => {
				const open = ({ server }: Lobby) =>
					server.run(() => {
						const service = createService(server.platform);
						service.SetConstant("SCAN_BETWEEN_SAVES", 0);
						const store = service.GetProfileStore("Old", template());
						return [store, store.LoadProfileAsync("a")!] as const;
					});
				const [store, old] = open(lobby);
				lobby.server.run(() =>
					store.TradeAsync([old, ann], () => {
						old.Data.pets.push(ann.Data.pets.pop()!);
						old.SetMetaTag("traded", true);
					}),
				);
				lobby.server.crash();
				const [, back] = open(new Lobby(world));
				same(`${textOf(back)} ${back.GetMetaTag("traded")} ${loaded(world, ["a"])}`, "0/1 true 0/0", "stored");
			}));

		it("needs no DataStore for Mock profiles", () =>
			play(({ lobby, world }) => {
				const { Mock } = lobby.store;
				world.faults.add({ service: "DataStore", effect: "failBefore" });
				lobby.server.run(() => {
					const profiles = ["x", "y"].map((key) => Mock.StartSessionAsync(key));
					const [isStored] = Mock.TradeAsync(profiles, () =>
						profiles.forEach(({ Data }) => (Data.coins += 1)),
					);
					must(isStored, "stored");
					profiles[0].EndSession();
					same(Mock.StartSessionAsync("x").Data.coins, 1, "coins");
				});
			}));
	});
};
