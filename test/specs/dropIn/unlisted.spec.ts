import { collectGarbage } from "../../../kit/cloud/garbage";
import { create as createService } from "../../../src/dropIn/profileService";
import { same } from "../assertions";
import { AFTER, loaded, play, textOf } from "./market";
import { template } from "./programs";

export = () => {
	describe("rule E24: a session that ends in the function of TradeAsync", () => {
		for (const isListed of [true, false]) {
			it(`keeps what OnLastSave writes, and nothing of a cancelled trade: ${isListed ? "listed" : "unlisted"}`, () =>
				play(({ lobby, ann, bob, sell }) => {
					bob.OnLastSave.Connect(() => (bob.Data.coins += 1));
					const again = lobby.server.run(() => {
						lobby.store.TradeAsync(isListed ? [ann, bob] : [ann], () => {
							sell();
							bob.EndSession();
							return bob.IsActive();
						});
						return lobby.store.StartSessionAsync("b");
					});
					same(textOf(ann, again), "0/1 101/0", "the data");
				}));
		}

		it("is undone after ProfileService's Release too", () =>
			play(({ lobby: { server }, ann, trade }) => {
				const store = server.run(() => createService(server.platform).GetProfileStore("Service", template()));
				const load = () => server.run(() => store.LoadProfileAsync("c"))!;
				const cat = load();
				server.run(() =>
					trade(() => {
						cat.Data.pets.push(ann.Data.pets.pop()!);
						cat.Release();
						return false;
					}),
				);
				same(textOf(ann, load()), "0/1 0/0", "the data");
			}));
	});

	it("rule E24: a change of an ended profile stops TradeAsync, although the game has kept only one of its tables", () =>
		play(({ lobby, world, ann, trade }) => {
			const pets = lobby.server.run(() => {
				const cat = lobby.store.StartSessionAsync("c");
				cat.EndSession();
				return cat.Data.pets;
			});
			world.wait(200);
			collectGarbage(3);
			same(
				lobby.server.run(() => trade(() => pets.push(ann.Data.pets.pop()!))),
				"false ended",
				"the answer",
			);
			same(textOf(ann), "0/1", "the data");
		}));

	describe("TradeAsync is not stopped", () => {
		it("by an ended profile that shares a table with an open one", () =>
			play(({ lobby, world, bob, trade }) => {
				const slot = lobby.start("c");
				bob.Data.pets = slot.Data.pets;
				lobby.server.run(() => slot.EndSession());
				world.wait(10);
				same(
					lobby.server.run(() => trade()),
					"true nil",
					"the answer",
				);
				lobby.server.shutdown();
				same(`${loaded(world)} ${slot.IsActive()}`, `${AFTER} false`, "stored");
			}));

		it("by an unstorable value that an unlisted profile had before", () =>
			play(({ lobby, ann, bob, sell }) => {
				bob.OnSave.Connect(() => {});
				rawset(bob.Data, "callback", print);
				same(
					lobby.server.run(() => lobby.store.TradeAsync([ann], sell)[0]),
					true,
					"the answer",
				);
			}));
	});
};
