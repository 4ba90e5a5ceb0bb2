import { simulate } from "../../../kit/cloud/simulate";
import { trade, transaction } from "../../../src";
import { same } from "../assertions";
import { canonical } from "../dropIn/programs";
import { Game, KEY, STORE } from "../game";
import { BOTH_WAYS } from "../releases/builds";
import { clashing, Data, driver, dropIn, GAP, NAN, recordIn, sameAs, WRITERS } from "./writers";

const KINDS = ["drop-in", "driver"] as const;

export = () => {
	for (const from of KINDS) {
		for (const to of KINDS) {
			for (const ending of ["release", "crash"]) {
				it(`rule S25: strings and field names that resemble Baton's reserved ones survive a ${ending}, from ${from} to ${to}`, () => {
					simulate({}, (world) => {
						const first = WRITERS[from](world, clashing());
						if (ending === "release") first.leave();
						world.wait(4);
						first.server.crash();
						const second = WRITERS[to](world, { names: ["Rex", GAP, "Tom"] });
						same(second.found, canonical(clashing()), "the first load");
						sameAs(recordIn(world).Data, clashing(), "the record");
						world.wait(4);
						second.server.crash();
						const wanted = { ...clashing(), names: ["Rex", GAP, "Tom"] };
						same(WRITERS[from](world, {}).found, canonical(wanted), "the second load");
					});
				});
			}

			for (const [writer, reader] of BOTH_WAYS) {
				it(`a ${to} recovers a crashed ${from}'s logged changes if the last release ${writer === "released" ? "wrote" : "reads"} the log`, () => {
					simulate({}, (world) => {
						const hotbar = () => ["axe", undefined, "bow", "map"];
						WRITERS["drop-in"](world, { hotbar: hotbar(), pets: ["Rex"] }).leave();
						world.wait(4);
						const first = WRITERS[from](world, { pets: ["Rex", "Tom"], coins: 5 }, writer);
						world.wait(4);
						first.server.crash();
						sameAs((recordIn(world).Data as Data).coins, undefined, "saved coins");
						const wanted = { hotbar: hotbar(), pets: ["Rex", "Tom"], coins: 5 };
						same(WRITERS[to](world, {}, reader).found, canonical(wanted), "the load");
					});
				});
			}
		}
	}

	for (const [writer, reader] of BOTH_WAYS) {
		it(`logged user ids, processed messages, NaN and array holes are recovered if the last release ${writer === "released" ? "wrote" : "reads"} the log`, () => {
			simulate({}, (world) => {
				const first = dropIn(world, writer);
				first.server.run(() => [1, 2].forEach((coins) => first.store.MessageAsync(KEY, { coins })));
				const profile = first.start();
				const handlers = new Array<() => void>();
				first.server.run(() => {
					profile.MessageHandler((_, processed) => handlers.push(processed));
					handlers[0]();
					profile.Save();
					profile.OnAfterSave.Wait();
					handlers[1]();
					profile.AddUserId(9);
					profile.Data.odd = [0 / 0, undefined, math.huge, 1];
				});
				world.wait(4);
				first.server.crash();
				same(recordIn(world).GlobalUpdates[1].size(), 1, "saved messages");
				const loaded = dropIn(world, reader).start();
				sameAs(loaded.Data, { odd: [0 / 0, undefined, math.huge, 1] }, "the data");
				sameAs([loaded.UserIds, recordIn(world).GlobalUpdates[1]], [[9], []], "user ids and messages");
			});
		});
	}

	it("the drop-in distinguishes NaN from the string that Baton logs for NaN, in Data and metadata", () => {
		simulate({}, (world) => {
			const { server, start } = dropIn(world);
			const profile = start();
			const pets: Array<Data> = [{ x: 0 / 0 }, { x: 1 }];
			profile.Data.pets = pets;
			for (const change of [
				() => {},
				() => {
					pets.shift();
					pets[0].x = NAN;
				},
				() => (pets[0].x = 0 / 0),
				() => (pets[0].x = NAN),
			]) {
				change();
				profile.RobloxMetaData = { title: pets[0].x === NAN ? NAN : "none" };
				server.run(() => {
					profile.Save();
					profile.OnAfterSave.Wait();
				});
				sameAs(recordIn(world).Data, { pets }, "the record");
				sameAs(recordIn(world).RobloxMetaData, profile.RobloxMetaData, "the metadata");
			}
		});
	});

	it("check, migrations and peek never see Baton's internal fields from a crashed drop-in's log", () => {
		simulate({}, (world) => {
			const first = dropIn(world);
			const profile = first.start();
			profile.AddUserId(7);
			profile.Data.coins = 500;
			world.wait(120);
			first.server.crash();
			const seen = new Set<string>();
			const look = (data: unknown) => {
				for (const [name] of pairs(data as Data)) seen.add(name);
				return data as Data;
			};
			const check = (data: unknown): data is Data => look(data).CKCarried === undefined;
			const lobby = driver(world, { check, migrations: [{ name: "same", migrate: look }], migrateShared: true });
			sameAs(lobby.run(() => lobby.driver.peek(KEY)).unwrap(), { coins: 500 }, "the peek");
			sameAs(lobby.join().profile.data, { coins: 500 }, "the load");
			sameAs([...seen], ["coins"], "the fields seen");
		});
	});

	for (const how of ["trade", "transaction"]) {
		it(`a ${how} preserves strings that resemble those that Baton reserves, whenever its server crashes`, () => {
			const endings = new Set<boolean>();
			for (const tenths of $range(0, 16, 2)) {
				simulate({}, (world) => {
					const check = (data: unknown): data is Data => typeIs((data as Data).name ?? "", "string");
					const lobby = driver(world, { check });
					const [ann, bob] = [1, 2].map((user) => lobby.join(user).profile);
					lobby.run(() => ann.update(() => ({ name: GAP }))).unwrap();
					lobby.save(ann).unwrap();
					lobby.server.spawn(() => {
						if (how === "trade") return trade(ann, bob, (a) => [{}, { ...a, CKCarried: NAN }]);
						transaction([ann, bob], (ctx) => {
							ctx.set(bob, { ...ctx.get(ann), CKCarried: NAN });
							ctx.set(ann, {});
						});
					});
					world.wait(tenths / 10);
					lobby.server.crash();
					const other = driver(world, { check });
					const found = [1, 2].map((user) => other.join(user).profile.data);
					const isTraded = found[0].name === undefined;
					endings.add(isTraded);
					sameAs(found, isTraded ? [{}, { name: GAP, CKCarried: NAN }] : [{ name: GAP }, {}], `at ${tenths}`);
					sameAs(recordIn(world, "Player_2").Data, found[1], "the record");
				});
			}
			same(endings.size(), 2, "endings");
		});
	}

	it("data that resembles Baton's reserved names survives defaults, messages, lockless edits, imports and restores", () => {
		simulate({ maxSeconds: 20000 }, (world) => {
			const lobby = new Game<Data>(world, {
				driver: { defaults: clashing(), shareWith: "ProfileStore", importLegacy: (title) => ({ title }) },
			});
			const rename = lobby.driver.message<string>("rename", (data, title) => ({ ...data, title }));
			const saved = new Array<defined>();
			lobby.driver.onSaved.connect((_, data) => saved.push(data!));
			lobby.attach();
			world.store(STORE).set("old", GAP);
			lobby.run(() => {
				const renamed = { ...clashing(), title: GAP };
				sameAs(lobby.driver.load("old").unwrap().data, renamed, "the import");
				const guild = lobby.driver.lockless("guild").unwrap();
				guild.queue(rename, GAP);
				guild.save().unwrap();
				sameAs([guild.fetch().unwrap(), recordIn(world, "guild").Data], [renamed, renamed], "the guild");
				const profile = lobby.driver.load(7).unwrap();
				sameAs([profile.data, recordIn(world).Data], [clashing(), clashing()], "the defaults");
				world.wait(3700);
				const moment = world.cloudTime();
				world.wait(3700);
				rename.send(7, GAP).unwrap();
				profile.release().unwrap();
				sameAs([saved.pop(), recordIn(world).Data], [renamed, renamed], "the message");
				sameAs(lobby.driver.peek(7, { at: moment }).unwrap(), clashing(), "the old version");
				sameAs(
					[lobby.driver.restoreAt(7, moment).unwrap(), recordIn(world).Data],
					[clashing(), clashing()],
					"the restore",
				);
			});
		});
	});

	it("a driver without shareWith preserves data that resembles Baton's reserved names through a crash", () => {
		simulate({}, (world) => {
			const lobby = new Game<Data>(world, { driver: { defaults: {} } }).attach();
			const { profile } = lobby.join();
			lobby.run(() => profile.update(clashing)).unwrap();
			world.wait(4);
			lobby.server.crash();
			const plain = new Game<Data>(world, { driver: { defaults: {} } }).attach();
			sameAs([plain.join().profile.data, recordIn(world).Data], [clashing(), clashing()], "the data");
		});
	});
};
