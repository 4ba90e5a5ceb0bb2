import { stock } from "../../../src";
import { copyOf } from "../../../src/dropIn/copy";
import { create as createService } from "../../../src/dropIn/profileService";
import { expectText, same } from "../assertions";
import { Lobby } from "./lobby";
import { Market, play, Profile, textOf } from "./market";
import { Data, template } from "./programs";

const warned = (lobby: Lobby) =>
	lobby.server.warnings.filter((text) => text.find("overwrites.spec", 1, true)[0] !== undefined);

const proven = (lobby: Lobby) => warned(lobby).filter((text) => text.find("commit_overwritten")[0] !== undefined);

function crownsOf(lobby: Lobby, store: Parameters<typeof stock<Data, undefined, number>>[0] = lobby.store) {
	return lobby.server.run(() =>
		stock<Data, undefined, number>(store, "Crown", {
			count: 5,
			take: (data) => (data.coins -= 30),
			give: (data, _, level) => data.pets.push({ level }),
			refund: (data) => (data.coins += 30),
		}),
	);
}

const sale = ({ lobby, trade, sell }: Market) => lobby.server.run(() => trade(() => sell()));
const gift = ({ lobby, trade, bob }: Market, level: number) =>
	lobby.server.run(() => trade(() => bob.Data.pets.push({ level })));

/** Each is followed by the end of Bob's session. */
const OVERWRITES: Record<string, (market: Market, bob: Profile) => unknown> = {
	"by OnLastSave": (market, bob) => [sale(market), bob.OnLastSave.Connect(() => (bob.Data.coins = 100))],
	"by OnLastSave after an escrow": ({ lobby }, bob) => {
		const crowns = crownsOf(lobby);
		bob.OnLastSave.Connect(() => (bob.Data.coins = 100));
		lobby.server.run(() => crowns.run(bob, undefined));
	},
	"by OnSessionEnd": (market, bob) => [sale(market), bob.OnSessionEnd.Connect(() => (bob.Data.coins = 100))],
	"by an OnLastSave that then yields": (market, bob) => {
		sale(market);
		bob.OnLastSave.Connect(() => {
			bob.Data.coins = 100;
			market.lobby.server.task.wait(20);
		});
	},
	"right after EndSession": (market, bob) => {
		sale(market);
		market.lobby.server.run(() => {
			bob.EndSession();
			bob.Data.coins = 100;
		});
	},
	"after play in Data": (market, bob) => {
		sale(market);
		bob.Data.coins += 5;
		bob.OnLastSave.Connect(() => (bob.Data.coins = 100));
	},
	"by a list that has grown meanwhile": ({ lobby, ann }, bob) => {
		bob.OnSave.Connect(() => (bob.Data.pets = [{ level: 1 }]));
		lobby.server.run(() => lobby.store.TradeAsync([ann], () => bob.Data.pets.push(ann.Data.pets.pop()!)));
	},
	"by a list that has grown, after a gift of 80 items": ({ lobby, trade }, bob) => {
		const own: Data["pets"] = [];
		bob.OnSave.Connect(() => {
			own.push({ level: -own.size() });
			bob.Data.pets = copyOf(own);
		});
		lobby.server.run(() =>
			trade(() => {
				for (const level of $range(1, 80)) bob.Data.pets.push({ level });
				return true;
			}),
		);
	},
	"by a copy that has earned much since the last save": ({ lobby, trade }, bob) => {
		bob.OnSave.Connect(() => (bob.Data.coins = 5100));
		lobby.server.run(() => trade(() => (bob.Data.coins += 100)));
	},
	"of one among many fields": ({ lobby, trade, sell }, bob) => {
		bob.OnSave.Connect(() => (bob.Data.coins = 100));
		lobby.server.run(() =>
			trade(() => {
				for (const index of $range(1, 30)) rawset(bob.Data, `badge${index}`, true);
				return sell();
			}),
		);
	},
};

const PLAY: Record<string, (market: Market, bob: Profile) => unknown> = {
	"a copy that OnSave writes earns the price again": ({ lobby, trade, sell }, bob) => {
		let coins = 100;
		bob.OnSave.Connect(() => (bob.Data.coins = coins));
		lobby.server.run(() =>
			trade(() => {
				coins -= 100;
				return sell();
			}),
		);
		coins += 100;
	},
	"a copy that OnLastSave writes has earned most of the price again": (market, bob) => {
		const { server } = market.lobby;
		const player = server.join(7);
		bob.AddUserId(7);
		bob.OnLastSave.Connect(() => (bob.Data.coins = 60));
		sale(market);
		server.leave(player);
		market.world.wait(1);
	},
	"a list that is written at the end has used up a gift": (market, bob) => {
		gift(market, 1);
		bob.OnLastSave.Connect(() => (bob.Data.pets = [{ level: 2 }]));
	},
	"an assigned list has grown, and has the gift": (market, bob) => {
		gift(market, 1);
		bob.Data.pets = [{ level: 2 }, { level: 1 }];
	},
	"play restores the old value right before EndSession": (market, bob) => {
		sale(market);
		bob.Data.coins = 100;
	},
	"a gift is traded back": (market, bob) => {
		gift(market, 1);
		market.lobby.server.run(() => market.trade(() => bob.Data.pets.pop() !== undefined));
		bob.Data = copyOf(bob.Data);
	},
	"a rejected trade is rolled back": (market, bob) => {
		gift(market, print as never);
		bob.Data = copyOf(bob.Data);
	},
	"OnSave resets what play has changed in an unlisted profile": ({ lobby, ann }, bob) => {
		bob.OnSave.Connect(() => (bob.Data.coins = math.min(bob.Data.coins, 100)));
		bob.Data.coins += 5;
		lobby.server.run(() => lobby.store.TradeAsync([ann], () => bob.Data.pets.push(ann.Data.pets.pop()!)));
	},
	"the tables are cleared after the end": (market, bob) => {
		gift(market, 1);
		bob.OnSessionEnd.Connect(() => market.lobby.server.task.delay(0.05, () => bob.Data.pets.clear()));
	},
};

/** A trade changes Bob's coins, and 5 s later something else does. */
function payThen({ lobby, world, bob, trade }: Market, byTrade: number, later: number): void {
	lobby.server.run(() => trade(() => (bob.Data.coins += byTrade)));
	world.wait(5);
	bob.Data.coins += later;
	world.wait(5);
}

const UNSUSPECTED: Record<string, (market: Market, bob: Profile) => unknown> = {
	"the buyer sells all pets a minute later": (market, bob) => {
		sale(market);
		market.world.wait(60);
		bob.Data.pets = [];
		market.world.wait(5);
	},
	"play earns a little more than the price": (market) => payThen(market, -100, 120),
	"play earns exactly the price": (market) => payThen(market, -100, 100),
	"the trade also changes the copy that OnLastSave writes": ({ lobby, world, trade }, bob) => {
		let coins = 100;
		bob.OnLastSave.Connect(() => (bob.Data.coins = coins));
		lobby.server.run(() => trade(() => (bob.Data.coins = coins -= 100)));
		world.wait(20);
		coins += 1;
	},
	"a player gives away the last of a stack, and finds another": ({ lobby, world, trade }, bob) => {
		bob.Data.pets.push({ level: 1 });
		lobby.server.run(() => trade(() => bob.Data.pets.pop() !== undefined));
		world.wait(120);
		bob.Data.pets.push({ level: 1 });
		world.wait(5);
	},
	"play earns a little": (market) => payThen(market, -100, 5),
	"play earns much more than the price": (market) => payThen(market, -100, 1000),
	"play earns the price now and then": (market) => [5, 100, 5, 100].forEach((coins) => payThen(market, -100, coins)),
	"play spends a gain": (market) => payThen(market, 100, -100),
	"play keeps taking a small count back": (market) => [1, 2, 3, 4].forEach(() => payThen(market, -1, 1)),
	"play uses up each gift": (market, bob) => [1, 2, 3, 4].forEach(() => [gift(market, 1), bob.Data.pets.pop()]),
	"a bonus at the end follows play": (market, bob) => {
		payThen(market, -100, 5);
		bob.OnLastSave.Connect(() => (bob.Data.coins += 500));
	},
	"a list with the gift is written at the end": (market, bob) => {
		gift(market, 1);
		bob.OnLastSave.Connect(() => (bob.Data.pets = [{ level: 1 }, { level: 2 }]));
	},
};

export = () => {
	describe("rule S32: detecting that the game has overwritten a commit's change in Data", () => {
		for (const [cases, title, words, count] of [
			[OVERWRITES, "warns of an overwrite", "has undone", 1],
			[PLAY, "does not warn if", "Baton", 0],
			[UNSUSPECTED, "does not warn if", "Baton", 0],
		] as const) {
			for (const [name, act] of pairs(cases)) {
				it(`${title} ${name}`, () =>
					play((market) => {
						const { lobby, world, bob } = market;
						act(market, bob);
						lobby.server.run(() => bob.EndSession());
						world.wait(10);
						same(
							warned(lobby)
								.filter((text) => text.find(words)[0] !== undefined)
								.size(),
							count,
							"warnings",
						);
					}));
			}
		}

		it("warns if an OnSave listener undoes part of a TradeAsync", () =>
			play(({ lobby, bob, trade, sell }) => {
				bob.OnSave.Connect(() => (bob.Data.coins = 100));
				lobby.server.run(() => trade(() => sell()));
				same(warned(lobby).size(), 1, "warnings");
				expectText(warned(lobby)[0], "TradeAsync", 'Data.coins of "b"', "OnSave", "own copy");
			}));

		it("names the overwritten field even if the trade has also added 30 items", () =>
			play(({ lobby, bob, trade, sell }) => {
				const bag = new Map<string, number>();
				(bob.Data as Data & { bag: object }).bag = bag;
				bob.OnSave.Connect(() => (bob.Data.coins = 100));
				lobby.server.run(() =>
					trade(() => {
						for (const item of $range(1, 30)) bag.set(`item${item}`, 1);
						return sell();
					}),
				);
				expectText(warned(lobby).join(), "TradeAsync", 'Data.coins of "b"');
			}));

		it("also warns for a profile that was not passed to TradeAsync", () =>
			play(({ lobby, ann, bob, sell }) => {
				bob.OnSave.Connect(() => (bob.Data.coins = 100));
				lobby.server.run(() => [lobby.store.TradeAsync([ann], () => sell())]);
				expectText(warned(lobby).join(), "TradeAsync", 'Data.coins of "b"');
			}));

		for (const isPutBack of [true, false]) {
			it(`${isPutBack ? "warns if PlayerRemoving restores the old value" : "does not warn if play restores the old value just before the player leaves"}`, () =>
				play(({ lobby, world, bob, trade, sell }) => {
					const { server } = lobby;
					const player = server.join(7);
					bob.AddUserId(7);
					server.run(() =>
						server.platform.players.PlayerRemoving.Connect(() => {
							if (isPutBack) bob.Data.coins = 100;
							bob.EndSession();
						}),
					);
					// A game connects before its loads.
					lobby.start("c");
					server.run(() => trade(() => sell()));
					world.wait(60);
					if (!isPutBack) bob.Data.coins = 100;
					server.leave(player);
					world.wait(5);
					same(proven(lobby).size(), isPutBack ? 1 : 0, "warnings");
				}));
		}

		it("warns if the function of TradeAsync defers its change to a later frame", () =>
			play(({ lobby, trade, sell }) => {
				lobby.server.run(() => trade(() => lobby.server.task.delay(0.02, sell) !== undefined));
				same(warned(lobby).size(), 1, "warnings");
				expectText(warned(lobby)[0], "TradeAsync", 'Data.coins of "a"', "Change Data in the function");
			}));

		it("warns if an OnSave listener undoes an escrow's payment", () =>
			play(({ lobby, bob }) => {
				const crowns = crownsOf(lobby);
				bob.OnSave.Connect(() => (bob.Data.coins = 100));
				lobby.server.run(() => crowns.run(bob, undefined));
				expectText(warned(lobby).join(), '"take" of "Crown"', 'Data.coins of "b"');
			}));

		it("does not warn if later play builds on the change, in place or by replacing Data", () =>
			play(({ lobby, world, ann, bob, trade, sell }) => {
				const crowns = crownsOf(lobby);
				ann.OnSave.Connect(() => {});
				lobby.server.run(() => trade(() => sell()));
				bob.Data = { ...bob.Data, coins: bob.Data.coins + 100 };
				world.wait(4);
				lobby.server.run(() => crowns.run(ann, undefined));
				ann.Data.coins += 30;
				ann.Data.pets.clear();
				lobby.save(ann);
				same(proven(lobby).join(), "", "warnings");
			}));
	});

	describe("OnEscrow", () => {
		it("fires after each escrow step, so that a game can update its own copy of Data", () =>
			play(({ lobby, world, bob }) => {
				let own = copyOf(bob.Data);
				const seen = new Array<string>();
				lobby.store.OnEscrow.Connect((profile: Profile) => {
					own = copyOf(profile.Data);
					seen.push(`${profile.Key} ${textOf(profile)}`);
				});
				bob.OnSave.Connect(() => (bob.Data = copyOf(own)));
				const crowns = crownsOf(lobby);
				lobby.server.run(() => crowns.run(bob, undefined));
				world.wait(10);
				same(seen.join("; "), "b 70/0; b 70/1", "events");
				same(textOf({ Data: lobby.save(bob) }), "70/1", "stored");
				same(
					lobby.server.warnings.filter((text) => text.find("escrow")[0] !== undefined).size(),
					0,
					"warnings",
				);
			}));

		it("fires on a store of ProfileService", () =>
			play(({ lobby }) => {
				const { server } = lobby;
				const store = server.run(() => createService(server.platform).GetProfileStore("Service", template()));
				const profile = server.run(() => store.LoadProfileAsync("c"))!;
				const seen = new Array<boolean>();
				store.OnEscrow.Connect((changed) => seen.push(changed === profile));
				const crowns = crownsOf(lobby, store);
				server.run(() => crowns.run(profile, undefined));
				same(seen.map((each) => tostring(each)).join(), "true, true", "events");
			}));
	});
};
