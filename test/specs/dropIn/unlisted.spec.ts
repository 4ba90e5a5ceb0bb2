import { collectGarbage } from "../../../kit/cloud/garbage";
import { create as createService } from "../../../src/dropIn/profileService";
import { same } from "../assertions";
import { AFTER, loaded, play, textOf } from "./market";
import { template } from "./programs";

export = () => {
	describe("rule E24: a session that ends in the function of TradeAsync", () => {
		for (const isListed of [true, false]) {
			it(`saves OnLastSave's change but nothing of the cancelled trade, if it is ${isListed ? "passed" : "not passed"} to the call`, () =>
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

		it("saves nothing of the cancelled trade after ProfileService's Release", () =>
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

	it("rule E24: TradeAsync returns ended if its function changes a table that the game kept from an ended profile", () =>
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

	describe("TradeAsync still commits", () => {
		it("if it changes a table that an active profile shares with an ended one", () =>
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

		it("if it changes a profile that it was not given and that already had an unstorable value", () =>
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
