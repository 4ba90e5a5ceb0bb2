import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { DriverOptions, leaderboard, trade, transaction } from "../../../src";
import { create } from "../../../src/dropIn/profileService";
import { receipts } from "../../../src/receipts/receipts";
import { must, same } from "../assertions";
import { Office } from "../admin/office";
import { canonical } from "../dropIn/programs";
import { Game, KEY, STORE, USER } from "../game";
import { PRODUCT, receiptOf } from "../receipts/shop";
import { clashing, Data, driver, dropIn, GAP, NAN, recordIn, sameAs, WRITERS } from "./writers";

/** Written back as it is read, this list is cut after its first element. */
const hotbar = () => ["axe", undefined, undefined, undefined, undefined, undefined, undefined, GAP];
const odd = (): Data => ({ ...clashing(), hotbar: hotbar() });
const without = (data: unknown, name: string): Data => ({ ...(data as Data), [name]: undefined });

/** The drop-in stores these fields for a user. */
function stock(world: World, fields: Data, key = KEY): void {
	const { server, store } = dropIn(world);
	server.run(() => {
		const profile = store.StartSessionAsync(key);
		for (const [name, value] of pairs(fields)) profile.Data[name] = value;
		profile.EndSession();
	});
	world.wait(4);
}

export = () => {
	it("rule S25: with shareWith, signals, purchases, leaderboards and transactions see the data as the game wrote it", () => {
		simulate({}, (world) => {
			stock(world, odd());
			stock(world, odd(), "guild");
			const seen = new Map<string, Set<string>>();
			const see = (where: string, data: unknown): Data => {
				seen.set(where, (seen.get(where) ?? new Set<string>()).add(canonical(without(data, "coins"))));
				return data as Data;
			};
			const earn = (where: string) => (data: Data) => ({
				...see(where, data),
				coins: (data.coins as number) + 1,
			});
			const check = (data: unknown): data is Data =>
				(data as Data).title === undefined || see("check", data) === data;
			const lobby = new Game<Data>(world, {
				driver: { defaults: { coins: 0 }, shareWith: "ProfileStore", check },
			});
			lobby.run(() => leaderboard(lobby.driver, "coins", (data) => see("leaderboard", data).coins as number));
			lobby.driver.onSaved.connect((_, data) => see("onSaved", data));
			const { profile } = lobby.attach().join();
			lobby.run(() => {
				const guild = lobby.driver.lockless("guild").unwrap();
				guild.fetch().unwrap();
				profile.onChanged.connect((...both) => both.forEach((data) => see("onChanged", data)));
				guild.onChanged.connect((data) => see("lockless onChanged", data));
				see("result", profile.update(earn("update")).unwrap());
				guild.queue(lobby.driver.message<undefined>("earn", earn("lockless update")), undefined);
				receipts(lobby.driver, { [PRODUCT]: earn("receipt") })(receiptOf());
				for (const id of ["a", "b", "c"]) {
					lobby.server.spawn(() => {
						const other = lobby.driver.load(id).unwrap();
						transaction([other, guild], (ctx) => ctx.set(guild, earn("shared")(ctx.get(guild))), { id });
					});
				}
				world.wait(30);
				transaction([profile, guild], (ctx) => {
					for (const each of [profile, guild]) {
						ctx.edit(each, (data) => {
							data.coins = earn("ctx.edit")(data).coins;
						});
						see("ctx.get", ctx.get(each));
					}
				}).unwrap();
				profile.release().unwrap();
			});
			world.wait(70);
			same(seen.size(), 12, "places");
			for (const [where, forms] of seen) sameAs([...forms], [canonical(odd())], where);
			sameAs(recordIn(world).Data, { ...odd(), coins: 3 }, "the player");
			sameAs(recordIn(world, "guild").Data, { ...odd(), coins: 5 }, "the guild");
		});
	});

	it("with shareWith, a migration may write a string that Baton reserves into data that has a buffer", () => {
		simulate({}, (world) => {
			const bytes = () => ({ bytes: buffer.fromstring("ab"), name: NAN });
			stock(world, { pet: { name: "Rex" }, box: bytes() });
			const migrate = (data: unknown) => {
				((data as Data).pet as Data).name = GAP;
				return data;
			};
			const options = { migrations: [{ name: "rename", migrate }], migrateShared: true };
			const first = driver(world, options);
			const { profile } = first.join();
			buffer.writeu8((profile.data.box as { bytes: buffer }).bytes, 0, 0);
			first.run(() => profile.edit((data) => (data.CKCarried = NAN))).unwrap();
			world.wait(4);
			first.server.crash();
			const wanted = { pet: { name: GAP }, box: bytes(), CKCarried: NAN };
			sameAs([driver(world, options).join().profile.data, recordIn(world).Data], [wanted, wanted], "the data");
		});
	});

	const BESIDE_A_GAP: Record<string, { stored: Data; loaded?: Data; options?: Partial<DriverOptions<Data>> }> = {
		"a megabyte of other data": { stored: { plot: "x".rep(1_000_000) } },
		NaN: { stored: { list: [0 / 0, undefined, 1], ratio: 0 / 0 }, loaded: { list: [0, undefined, 1], ratio: 0 } },
		"a migration": {
			stored: {},
			options: { migrations: [{ name: "same", migrate: (data) => data }], migrateShared: true },
		},
	};
	for (const [what, { stored, loaded = stored, options }] of pairs(BESIDE_A_GAP)) {
		it(`a shareWith driver keeps a crashed drop-in's array with holes but rejects a new one, in a record with ${what}`, () => {
			simulate({}, (world) => {
				stock(world, stored);
				const first = WRITERS["drop-in"](world, { hotbar: hotbar() });
				world.wait(4);
				first.server.crash();
				const lobby = driver(world, options);
				const { profile } = lobby.join();
				lobby.run(() => profile.edit((data) => (data.coins = 1))).unwrap();
				const holed = lobby.run(() => profile.update((data) => ({ ...data, other: hotbar() })));
				must(!holed.success, "a new list with gaps was taken");
				lobby.release(profile).unwrap();
				sameAs(recordIn(world).Data, { ...loaded, hotbar: hotbar(), coins: 1 }, "the record");
			});
		});
	}

	for (const how of ["trade", "transaction"]) {
		// The emulated Open Cloud cuts a list at its gap. The real admin CLI passes data as opaque text.
		for (const [who, fields] of [
			["a message", odd],
			["the desk", clashing],
		] as const) {
			it(`${who === "a message" ? who : "the admin CLI"} keeps a crashed ${how} atomic, and preserves data that resembles Baton's reserved names`, () => {
				const endings = new Set<boolean>();
				for (const nth of $range(1, 5)) {
					simulate({}, (world) => {
						for (const user of [1, 2]) stock(world, fields(), `Player_${user}`);
						const lobby = driver(world);
						const [ann, bob] = [1, 2].map((user) => lobby.join(user).profile);
						const paid = (data: Data) => ({ ...data, paid: true });
						world.faults.add({
							service: "DataStore",
							server: lobby.server,
							durableOnly: true,
							nth,
							effect: "crashAfter",
						});
						lobby.server.spawn(() => {
							if (how === "trade") return trade(ann, bob, (a, b) => [paid(a), paid(b)]);
							transaction([ann, bob], (ctx) =>
								[ann, bob].forEach((each) => ctx.set(each, paid(ctx.get(each)))),
							);
						});
						world.wait(5);
						lobby.server.crash();
						const { server, store } = dropIn(world);
						server.run(() => store.MessageAsync("Player_2", {}));
						const office = new Office(world);
						for (const user of who === "the desk" ? [1, 2] : []) {
							const { data } = office.ask((desk) => desk.look(user)).unwrap();
							sameAs(without(data, "paid"), fields(), `the look after write ${nth}`);
							office.ask((desk) => desk.reopen(user)).unwrap();
						}
						const other = driver(world);
						const found = [1, 2].map((user) => other.joinUntilIn(user).profile.data);
						const wanted = { ...fields(), paid: found[0].paid };
						endings.add(wanted.paid === true);
						sameAs(found, [wanted, wanted], `after write ${nth}`);
					});
				}
				same(endings.size(), 2, "endings");
			});
		}
	}

	it("the admin CLI's send, restore and undo preserve NaN and data that resembles Baton's reserved names", () => {
		simulate({ maxSeconds: 20000 }, (world) => {
			const before = { ...clashing(), ratio: 0 / 0 };
			stock(world, before);
			const moment = world.cloudTime();
			world.wait(3700);
			stock(world, { coins: 5 });
			const office = new Office(world);
			office.ask((desk) => desk.send(USER, "gift", GAP)).unwrap();
			office.ask((desk) => desk.restore(USER, moment)).unwrap();
			sameAs(recordIn(world).Data, before, "the restore");
			office.ask((desk) => desk.undo(USER)).unwrap();
			sameAs(recordIn(world).Data, { ...before, coins: 5 }, "the undo");
		});
	});

	for (const place of ["the store", "Mock"]) {
		it(`data that resembles Baton's reserved names is unchanged in the template, LastSavedData and GetAsync, in ${place}`, () => {
			simulate({}, (world) => {
				const { server, store: live } = dropIn(world, undefined, clashing());
				const store = place === "Mock" ? live.Mock : live;
				server.run(() => {
					const profile = store.StartSessionAsync(KEY);
					sameAs([profile.Data, profile.LastSavedData], [clashing(), clashing()], "the template");
					profile.Data.hotbar = hotbar();
					profile.EndSession();
					sameAs(profile.OnAfterSave.Wait()[0], odd(), "the save");
					const view = store.GetAsync(KEY)!;
					view.Data.coins = NAN;
					view.SetAsync();
					sameAs(store.StartSessionAsync(KEY).Data, { ...odd(), coins: NAN }, "the overwrite");
				});
			});
		});
	}

	for (const [shape, data] of [
		["fields", clashing],
		["a list", () => [GAP, undefined, 0 / 0, NAN]],
	] as const) {
		it(`ProfileService's meta tags and global updates preserve values that resemble Baton's reserved names (Data: ${shape})`, () => {
			simulate({}, (world) => {
				const serve = () => {
					const server = world.startServer();
					return {
						server,
						store: server.run(() => create(server.platform).GetProfileStore<object>(STORE, {})),
					};
				};
				const first = serve();
				first.server.run(() => {
					first.store.GlobalUpdateProfileAsync(KEY, (updates) =>
						updates.AddActiveUpdate({ ...clashing(), Type: GAP }),
					);
					const profile = first.store.LoadProfileAsync(KEY)!;
					profile.Data = data();
					profile.SetMetaTag("tag", odd());
					profile.Save();
					profile.MetaTagsUpdated.Wait();
					profile.Save();
					profile.MetaTagsUpdated.Wait();
				});
				first.server.crash();
				const second = serve();
				const loaded = second.server.run(() => second.store.LoadProfileAsync(KEY)!);
				const found = [loaded.Data, loaded.GetMetaTag("tag"), loaded.GlobalUpdates.GetActiveUpdates()[0][1]];
				sameAs(found, [data(), odd(), { ...clashing(), Type: GAP }], "the load");
				second.server.run(() => {
					loaded.SetMetaTag("other", 1);
					loaded.Release();
				});
				world.wait(10);
				sameAs(recordIn(world).MetaData.MetaTags, { tag: odd(), other: 1 }, "the tags");
			});
		});
	}

	it("a rejoin during a failing release preserves the user ids, and data that resembles Baton's reserved names", () => {
		simulate({}, (world) => {
			const { server, start } = dropIn(world);
			const profile = start();
			profile.Data = odd();
			profile.AddUserId(9);
			const outage = world.faults.add({ service: "DataStore", effect: "failBefore" });
			server.run(() => profile.EndSession());
			world.wait(10);
			world.after(10, () => outage.remove());
			const again = start();
			sameAs([again.Data, again.UserIds], [odd(), [9]], "the second session");
			server.run(() => again.EndSession());
			world.wait(60);
			sameAs([recordIn(world).Data, recordIn(world).UserIds], [odd(), [9]], "the record");
		});
	});

	it("the drop-in loads NaN, array holes and reserved-looking names unchanged from a record saved by the last release", () => {
		simulate({}, (world) => {
			const fields = () => ({
				list: [0 / 0, undefined, undefined, undefined, 1],
				name: `${GAP}'`,
				"CKCarried'": 1,
			});
			WRITERS["drop-in"](world, fields(), "released").leave();
			world.wait(4);
			same(WRITERS["drop-in"](world, {}).found, canonical(fields()), "the load");
		});
	});
};
