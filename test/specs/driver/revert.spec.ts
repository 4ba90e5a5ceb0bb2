import { DataDriver, DriverOptions, editing, escrow, Profile, trade } from "../../../src";
import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { expectText, failureOf, must, same, thrownBy } from "../assertions";
import { Game, KEY, PlayOptions, playWith, recordWith, SETTLE_SECONDS, STORE } from "../game";

interface Pet {
	id: string;
	level?: number;
}

interface Data {
	pets: Array<Pet>;
	gems?: number;
}

const fill = (data: Data): void => {
	for (const pet of data.pets) pet.level ??= 1;
};
const isFilled = (data: unknown): boolean => (data as Data).pets.every(({ level }) => level !== undefined);

type Version = "old" | "new";
const OPTIONS: Record<Version, Partial<DriverOptions<Data>>> = {
	old: { defaults: { pets: [] } },
	new: { defaults: { pets: [], gems: 0 }, fill, check: isFilled },
};

const USERS = [1, 2, 3, 4];
const SHELF = "Shelf";

/** A server of one version of a pet game. */
class Zoo extends Game<Data> {
	public readonly shelves: DataDriver<Data>;
	public readonly gift;
	public readonly shelve;
	public readonly put;
	public readonly get;

	public constructor(
		world: World,
		public readonly version: Version,
		others: Partial<DriverOptions<Data>> = {},
	) {
		super(world, { driver: { ...OPTIONS[version], ...others } });
		const { driver } = this;
		this.shelves = this.run(() => this.newDriver({ ...OPTIONS[version], name: "Shelves" }));
		this.gift = driver.message(
			"gift",
			editing((data, pet: Pet) => data.pets.push(pet)),
		);
		this.shelve = this.shelves.message(
			"shelve",
			editing((shelf, pet: Pet) => shelf.pets.push(pet)),
		);
		this.put = escrow(driver, this.shelves, "put", {
			take: (data) => data.pets.pop(),
			decide: (shelf, pet) => shelf.pets.push(pet),
			refund: (data, pet) => data.pets.push(pet),
		});
		this.get = escrow(driver, this.shelves, "get", {
			take: () => true,
			decide: (shelf) => shelf.pets.pop(),
			give: (data, _, pet) => data.pets.push(pet),
		});
		driver.observe((_, profile) => {
			this.see(profile.data);
			profile.onChanged.connect((data) => this.see(data));
		});
		this.attach();
	}

	public unfilled = 0;

	public see(data: unknown): void {
		if (this.version === "new" && data !== undefined && !isFilled(data)) this.unfilled += 1;
	}

	public hatch(id: string): Pet {
		return this.version === "new" ? { id, level: 5 } : { id };
	}

	/** Crashes with one request of `profile` open, whose write of the shelf has landed or not. */
	public crashDuring(exchange: "put" | "get", profile: Profile<Data>, lands: boolean): void {
		this.fault({ store: "Shelves", op: "UpdateAsync", effect: "hang", lands });
		this.start(() => (exchange === "put" ? this.put : this.get).run(profile, SHELF));
		this.world.wait(6);
		this.server.crash();
	}
}

function withPet(options: PlayOptions<Data>, body: (lobby: Game<Data>, world: World) => void): void {
	playWith<Data>({ attach: false, ...options, driver: { ...OPTIONS.new, ...options.driver } }, (lobby, world) => {
		world.store(STORE).set(KEY, recordWith({ pets: [{ id: "a" }], gems: 0 }));
		body(lobby, world);
	});
}

const STUDIO = { isStudio: true };

export = () => {
	for (const seed of [1, 2, 3, 4]) {
		it(`with fill, repeatedly updating and reverting the game fails no load, loses no item and exposes no unfilled data: seed ${seed}`, () => {
			simulate({ seed, profile: "live" }, (world) => {
				const made = new Array<string>();
				const zoos = new Array<Zoo>();
				const versions: Array<Version> = ["old", "new", "old", "new", "old", "new"];
				for (const version of versions) {
					const zoo = new Zoo(world, version);
					// A server of the other version is still running.
					const other = new Zoo(world, version === "old" ? "new" : "old");
					const round = zoos.push(zoo, other) / 2;
					world.wait(SETTLE_SECONDS);
					const hatch = (on: Zoo): Pet => on.hatch(`p${made.push(`p${made.size() + 1}`)}`);
					const [ann, bob, cid] = [1, 2, 3].map((user) => zoo.join(user).profile);
					world.wait(15);
					for (const profile of [ann, bob, cid, cid])
						zoo.run(() => profile.edit((data) => data.pets.push(hatch(zoo))).unwrap());
					const swap = editing<Data, void, false>((a, b) => b.pets.push(a.pets.shift()!));
					same(
						zoo.run(() => trade<Data>(ann, bob, swap).unwrap()),
						"committed",
						"the trade",
					);
					// To a player who is on the other version, and to one who is away.
					for (const user of [1, 4]) other.run(() => other.gift.send(user, hatch(other)).unwrap());
					for (const each of [other, zoo]) {
						each.run(() => {
							const shelf = each.shelves.lockless(SHELF).unwrap();
							const pet = hatch(each);
							each.see(shelf.fetch().unwrap());
							shelf.queue(each.shelve, pet);
							shelf.close().unwrap();
							for (const user of USERS) each.see(each.driver.peek(user).unwrap());
						});
					}
					same(
						zoo.run(() => zoo.get.run(bob, SHELF).unwrap().status),
						"committed",
						"the escrow",
					);
					// Only the tail has this one.
					zoo.run(() => bob.edit((data) => data.pets.push(hatch(zoo))).unwrap());
					zoo.crashDuring((round + seed) % 3 === 0 ? "get" : "put", cid, seed % 2 === 0);
					other.server.shutdown();
				}
				const last = new Zoo(world, "new");
				world.wait(SETTLE_SECONDS);
				const profiles = USERS.map((user) => last.join(user).profile);
				world.wait(30);
				const found = last.run(() =>
					last.shelves
						.peek(SHELF)
						.unwrap()!
						.pets.map(({ id }) => id),
				);
				for (const { data } of profiles) for (const { id } of data.pets) found.push(id);
				same(found.sort().join(), made.sort().join(), "the pets");
				for (const zoo of [...zoos, last]) {
					same(zoo.unfilled + zoo.failed.size(), 0, "unfilled data and failed loads");
					same(zoo.server.warnings.size(), zoo.warned("which has stopped"), zoo.server.warnings.join("\n"));
				}
			});
		});
	}

	it("a load warns if it migrates a record that has an open escrow request", () => {
		simulate({}, (world) => {
			const before = new Zoo(world, "old");
			world.wait(SETTLE_SECONDS);
			const { profile } = before.join();
			before.run(() => profile.edit((data) => data.pets.push({ id: "a" })));
			before.crashDuring("put", profile, false);
			const migrate = (data: unknown) => data;
			const after = new Zoo(world, "old", { migrations: [{ name: "levels", migrate }] });
			after.joinUntilIn();
			same(after.warned('a request of "put" in store "PlayerData" was open during a migration'), 1, "warnings");
		});
	});

	describe("the driver's fill option", () => {
		it("is not recorded as a migration, and causes no save if it changes nothing", () =>
			withPet({}, (lobby) => {
				const first = lobby.load();
				same(first.data.pets[0].level, 1, "the level");
				lobby.release(first).unwrap();
				same(lobby.record()!.Meta.Migrations.size(), 0, "marks");
				same(isFilled(lobby.record()!.Data), true, "what is stored");
				const second = lobby.load();
				const writes = lobby.writes();
				lobby.save(second).unwrap();
				same(lobby.writes(), writes, "writes");
			}));

		it("runs on data from importLegacy", () =>
			withPet({ driver: { importLegacy: (id) => ({ pets: [{ id: id as string }] }) } }, (lobby, world) => {
				world.store(STORE).set(KEY, "Rex");
				same(lobby.load().data.pets[0].level, 1, "the level");
			}));

		for (const how of ["threw", "yielded"]) {
			it(`fails the load with migration_failed, and leaves the data unchanged, if it ${how}`, () => {
				const broken = (data: Data) => {
					data.pets.clear();
					if (how === "threw") error("oops");
					coroutine.yield();
				};
				withPet({ driver: { fill: broken } }, (lobby) => {
					const { type: kind, message } = failureOf(lobby.tryLoad());
					same(kind, "migration_failed", "the error");
					expectText(message, `"fill" ${how}`);
					lobby.waitUntilFree();
					same((lobby.record()!.Data as Data).pets.size(), 1, "the pets");
				});
			});
		}

		it("does not lose a crashed server's logged changes if it throws on them", () =>
			playWith<Data>({ driver: OPTIONS.old }, (first, world) => {
				const { profile } = first.join();
				world.wait(SETTLE_SECONDS);
				first.run(() => profile.edit((data) => data.pets.push({ id: "rare" })));
				world.wait(6);
				first.server.crash();
				same((first.record()!.Data as Data).pets.size(), 0, "saved pets");
				const levels = new Map<string, number>();
				const byKind = (data: Data): void => {
					for (const pet of data.pets) pet.level ??= levels.get(pet.id) ?? error("no such kind");
				};
				const second = new Game<Data>(world, { driver: { ...OPTIONS.new, fill: byKind } }).attach();
				for (const _ of $range(1, 2)) {
					const { player } = second.arrive();
					second.server.leave(player);
					world.wait(660);
				}
				levels.set("rare", 3);
				same(second.joinUntilIn().profile.data.pets[0]?.level, 3, "the pet's level");
				same(second.failed[0].cause.type, "migration_failed", "the first answer");
			}));

		it("succeeds once a queued message repairs the data on which it threw", () =>
			withPet({}, (lobby, world) => {
				lobby.driver.message<void>("mend", (data) => ({ ...data, pets: [{ id: "b" }] }));
				const record = recordWith({ pets: 5 });
				world.store(STORE).set(KEY, record);
				same(failureOf(lobby.tryLoad()).type, "migration_failed", "the error");
				lobby.waitUntilFree();
				const stored = lobby.record()!;
				world
					.store(STORE)
					.set(KEY, { ...stored, Meta: { ...stored.Meta, Inbox: [{ Id: "1", Name: "mend" }] } });
				same(lobby.load().data.pets[0].level, 1, "the level");
			}));

		it("causes a warning in Studio if it is not idempotent, and on any server if it returns new data", () => {
			const grow = (data: Data) => data.pets.forEach((pet) => (pet.level = (pet.level ?? 0) + 1));
			const heard = (driver: Partial<DriverOptions<Data>>, server = {}): string => {
				let text = "";
				withPet({ driver: { ...driver, studio: "live" }, server }, (lobby) => {
					lobby.tryLoad();
					text = lobby.server.warnings.join();
				});
				return text;
			};
			expectText(heard({ fill: grow }, STUDIO), "revert.spec:", "data.pets[0].level each time");
			same(heard({ fill: grow }) + heard({}, STUDIO), "", "other warnings");
			expectText(heard({ fill: (data) => ({ ...data, gems: 5 }) }), "returned new data");
		});

		it("must be a function", () =>
			withPet({}, (lobby) => thrownBy(() => lobby.newDriver({ name: "B", fill: {} as never }), 'option "fill"')));
	});

	it("Studio warns with strict_check about a check that rejects unknown fields", () => {
		const strict = (data: unknown) => (data as Map<string, unknown>).size() === 2;
		for (const [server, check, count] of [
			[STUDIO, strict, 1],
			[STUDIO, isFilled, 0],
			[{}, strict, 0],
		] as const) {
			withPet({ server, driver: { check } }, (lobby) => {
				same(lobby.warned("[strict_check]"), count, "warnings");
				must(count === 0 || lobby.warned("specs.game:") === 1, "it names no line");
			});
		}
	});
};
