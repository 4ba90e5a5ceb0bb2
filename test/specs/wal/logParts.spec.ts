import { Generation, tailIn, TAILS_NAME } from "../../../src/wal/generation";
import { PARTS_NAME } from "../../../src/wal/parts";
import { divide } from "../../../src/wal/partWriter";
import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { APIS, filler, flood, GiftServer, Stall } from "../../simulation/cheater/giftServer";
import { Office } from "../admin/office";
import { failureOf, must, same } from "../assertions";
import { keyOf, PetShop, playPets } from "../commits/petShop";
import { state, WHOLE } from "../commits/stuckShop";
import { Game, STORE } from "../game";
import { Build } from "../releases/builds";
import { ANN, BOB, CAT, GiftScene, hasWarned, playGifts } from "./gifts";

const LARGE = 600_000;
const partKeys = (world: World) => world.store(PARTS_NAME).keys();
const partWrites = (world: World) => world.trace.durableWrites({ store: PARTS_NAME, op: "UpdateAsync" });

/** Makes the home server's saves of Ann fail. Ann stores `LARGE` bytes, and gives Bob her gem. */
function floodAndGive({ home, world }: GiftScene): void {
	world.faults.add({ service: "DataStore", server: home.server, key: keyOf(ANN), effect: "throttle" });
	home.edit(ANN, flood(LARGE, 1));
	home.give(ANN, BOB);
}

function saveBob({ home }: GiftScene): void {
	home.edit(BOB, (data) => (data.coins += 1));
	must(home.server.run(() => home.seatOf(BOB)!.save()) !== undefined, "Bob's save has failed");
}

/** Leaves a crashed server whose log has a part for Ann. */
function crashWithPart(scene: GiftScene): void {
	floodAndGive(scene);
	saveBob(scene);
	scene.home.server.crash();
	same(partKeys(scene.world).size(), 1, "the parts");
}

function newDriver(world: World, build?: Build): Game<Stall> {
	return new Game<Stall>(world, { build, driver: { defaults: { coins: 0, gems: [], signs: {} } } }).attach();
}

/** Ann's trade with Bob is stuck, and both have edited since. Her redo part is too large for the spill. */
function crashWithRedoInPart(shop: PetShop): void {
	shop.outage({ store: STORE });
	shop.begin("trade");
	shop.run(() => shop.of(ANN).edit((data) => (data.plot = filler(LARGE, 1))));
	shop.give(BOB, CAT);
	shop.pay(BOB);
	shop.world.wait(15);
	const spill = shop.world.store(TAILS_NAME).get<Generation>(shop.server.jobId);
	for (const user of [ANN, BOB]) {
		const tail = tailIn(spill, { driver: STORE, key: keyOf(user) });
		must(tail?.N !== undefined && tail.Q !== undefined, `the tail of ${user} is no stub with a redo part`);
	}
	shop.server.crash();
}

export = () => {
	it("rule T5.17: only large tails become parts, and small ones only until the rest fits", () => {
		const parted = (sizes: ReadonlyArray<number>) => {
			const tails = sizes.map((bytes) => ({ bytes, tail: { L: [] } }));
			const { parted: chosen, restBytes } = divide(
				tails,
				sizes.reduce((sum, bytes) => sum + bytes, 0),
			);
			must(restBytes <= 500_000, `${restBytes} bytes remain`);
			return chosen.size();
		};
		same(parted([400_000, 100_000]), 0, "a log that fits");
		same(parted([600_000, 60_000, 1000, 1000]), 2, "two large tails");
		same(parted(new Array<number>(50, 12_000)), 9, "fifty small tails");
	});

	for (const api of APIS) {
		it(`rule T5.17: no save overtakes a log that is too large, so a crash keeps a gift whole (${api})`, () => {
			playGifts(api, (scene) => {
				floodAndGive(scene);
				scene.world.wait(8);
				saveBob(scene);
				scene.home.server.crash();
				same(scene.owners(), "Bob", "the owners");
			});
		});

		it(`rule T5.17: accounts that use up their keys' quota and empty the server copy no gift (${api}) [long]`, () => {
			for (const where of ["text", "names"] as const) {
				playGifts(api, (scene) => {
					const { home, world } = scene;
					for (const version of [1, 2, 3]) {
						for (const user of [ANN, CAT]) home.edit(user, flood(2_200_000, version, where));
						world.wait(8);
					}
					home.give(ANN, BOB);
					for (const user of [BOB, ANN, CAT]) home.leave(user);
					same(scene.owners(), "Bob", `the owners, with a flood of ${where}`);
				});
			}
		});
	}

	it("rule T5.17: a tail that is larger than a DataStore value is stored in several keys [long]", () => {
		playGifts("driver", (scene) => {
			const { home, world } = scene;
			home.edit(ANN, flood(2_500_000, 1, "names"));
			home.server.run(() => home.seatOf(ANN)!.save());
			floodAndGive(scene);
			home.edit(ANN, flood(2_500_000, 2, "names"));
			saveBob(scene);
			same(partKeys(world).size(), 2, "the keys");
			home.server.crash();
			same(scene.owners(), "Bob", "the owners");
		});
	});

	it("rule T5.17: a timer writes no parts, and an unchanged tail keeps its part", () => {
		playGifts("driver", (scene) => {
			const { home, world } = scene;
			// After this save, the key has no quota for an early one.
			home.edit(ANN, flood(2_200_000, 1));
			home.server.run(() => home.seatOf(ANN)!.save());
			home.edit(ANN, flood(2_200_000, 2));
			for (const _ of $range(1, 20)) {
				home.edit(ANN, (data) => (data.coins += 1));
				world.wait(0.4);
			}
			same(partWrites(world), 0, "the writes without a save");
			for (const _ of $range(1, 3)) saveBob(scene);
			same(partWrites(world), 1, "the writes for three saves");
		});
	});

	for (const api of ["driver", "drop-in"] as const) {
		it(`rule T5.17: builders make at most 9 writes per player per minute, and no save is throttled (${api}) [full]`, () => {
			const [players, minutes] = [12, 4];
			simulate({ profile: "live" }, (world) => {
				const host = new GiftServer(world, api);
				for (const user of $range(1, players)) host.join(user);
				const since = world.now() + 60;
				for (let second = 0; world.now() < since + minutes * 60; second++) {
					for (const user of $range(1, players)) {
						const bytes = 300_000 + math.floor(((user - 1) / (players - 1)) * 1_700_000);
						if ((second + user * 7) % 30 === 0) host.edit(user, flood(bytes, second));
						host.edit(user, (data) => (data.coins += 1));
					}
					world.wait(1);
				}
				const calls = world.trace.select({ service: "DataStore", op: "UpdateAsync", since });
				const rate = calls.size() / players / minutes;
				must(rate <= 9, `${rate} writes per player per minute`);
				must(partWrites(world) > 0 && calls.every(({ failure }) => failure === undefined), "a call has failed");
			});
		});
	}

	it("rule T5.17: a save waits for slow parts", () => {
		playGifts("driver", (scene) => {
			scene.world.faults.add({ service: "DataStore", store: PARTS_NAME, effect: "delay", seconds: 8 });
			crashWithPart(scene);
			must(!hasWarned(scene.home, "[log_slow]"), "the save did not wait");
		});
	});

	it("rule T5.17: saves continue if only the parts fail", () => {
		playGifts("driver", (scene) => {
			scene.world.faults.add({ service: "DataStore", store: PARTS_NAME, effect: "failBefore" });
			floodAndGive(scene);
			saveBob(scene);
			must(hasWarned(scene.home, "[log_failing]"), "there is no warning");
		});
	});

	it("rule T5.17: a server removes its old parts, reuses their keys after a minute, and leaves none [long]", () => {
		playGifts("driver", (scene) => {
			const { home, world } = scene;
			floodAndGive(scene);
			for (const _ of $range(1, 30)) {
				home.edit(ANN, (data) => (data.coins += 1));
				saveBob(scene);
				world.wait(10);
				must(partKeys(world).size() <= 2, "old parts remain");
			}
			const calls = world.trace.select({ store: PARTS_NAME, op: "UpdateAsync" });
			const keys = new Set(calls.map(({ key }) => key!)).size();
			must(keys < calls.size() / 3, `${calls.size()} parts took ${keys} keys`);
			world.faults.clear();
			home.server.shutdown();
			same(partKeys(world).size(), 0, "the parts after the shutdown");
		});
	});

	it("rule T5.18: a load waits while a part cannot be read, and a peek shows it", () => {
		playGifts("driver", (scene) => {
			const { world } = scene;
			crashWithPart(scene);
			const host = newDriver(world);
			same(
				host
					.run(() => host.driver.peek(ANN))
					.unwrap()!
					.signs.sign.size(),
				LARGE,
				"the peeked text",
			);
			const outage = world.faults.add({ service: "DataStore", store: PARTS_NAME, effect: "failBefore" });
			const { player, profile } = host.arrive(ANN, 200);
			same(profile, undefined, "the profile");
			host.server.leave(player);
			outage.remove();
			same(scene.owners(), "Bob", "the owners");
		});
	});

	it("rule T5.18: a part that is gone is reported, and does not lock its player out", () => {
		playGifts("driver", (scene) => {
			const { world, away } = scene;
			crashWithPart(scene);
			world.store(PARTS_NAME).set(partKeys(world)[0], { G: 10_000 });
			away.join(ANN);
			must(hasWarned(away, "[log_missing]"), "there is no warning");
		});
	});

	it("rule T5.18: a redo record with a part is replayed whole", () => {
		playPets((shop, other) => {
			crashWithRedoInPart(shop);
			other.joinUntilIn(BOB);
			same(`${state(other)} ${other.of(ANN).data.plot!.size()}`, `${WHOLE} ${LARGE}`, "the state");
		});
	});

	it("rule T5.18: a server that cannot read parts refuses all players of a redo record with one", () => {
		playPets((shop, other, world) => {
			crashWithRedoInPart(shop);
			// Such a server does not know the field with the part's address.
			const spill = world.store(TAILS_NAME).get<Generation>(shop.server.jobId)!;
			for (const user of [ANN, BOB])
				delete (tailIn(spill, { driver: STORE, key: keyOf(user) }) as { Q?: unknown }).Q;
			world.store(TAILS_NAME).set(shop.server.jobId, spill);
			for (const user of [BOB, ANN]) same(other.arrive(user).cause?.type, "outdated", `the error of ${user}`);
		});
	});

	it("rule T5.18: the last release recovers a redo record with a part", () => {
		playPets(
			(shop, other) => {
				crashWithRedoInPart(shop);
				other.joinUntilIn(BOB);
				same(state(other), WHOLE, "the state");
			},
			{ build: "released" },
		);
	});

	for (const api of ["driver", "drop-in"] as const) {
		it(`rule T5.18: the last release recovers a player whose tail is in a part (${api}) [long]`, () => {
			playGifts(api, (scene) => {
				crashWithPart(scene);
				const old = new GiftServer(scene.world, api, "released");
				same(old.join(ANN).data().signs.sign.size(), LARGE, "Ann's text on the last release");
				same(scene.owners(), "Bob", "the owners");
			});
		});
	}

	it("rule T5.10: the sweep recovers a part, and then removes it", () => {
		playGifts("driver", (scene) => {
			const { world } = scene;
			crashWithPart(scene);
			world.waitUntil(() => world.store(TAILS_NAME).get(scene.home.server.jobId) === undefined, 1800);
			same(partKeys(world).size(), 0, "the parts");
			same(
				world.store(STORE).get<{ Data: Stall }>(keyOf(ANN))!.Data.signs.sign.size(),
				LARGE,
				"Ann's stored text",
			);
		});
	});

	it("rule T5.10: the sweep removes a part that no spill names, after a crash in the middle", () => {
		playGifts("driver", (scene) => {
			const { home, world } = scene;
			floodAndGive(scene);
			world.faults.add({ service: "DataStore", store: PARTS_NAME, effect: "crashAfter" });
			home.leave(BOB);
			world.waitUntil(() => !partKeys(world).isEmpty(), 10);
			world.waitUntil(() => partKeys(world).isEmpty(), 1800);
			same(scene.owners(), "Ann", "the owners");
		});
	});

	it("rule T5.10: the sweep removes parts whose log is gone, but none of a running server", () => {
		playGifts("driver", (scene) => {
			const { world, away } = scene;
			crashWithPart(scene);
			away.join(ANN);
			away.server.shutdown();
			world.store(TAILS_NAME).remove(scene.home.server.jobId);
			same(partKeys(world).size(), 1, "the parts without a log");
			const running = `${new GiftServer(world, "driver").server.jobId}/1`;
			world.store(PARTS_NAME).set(running, { G: 1 });
			new GiftServer(world, "driver");
			world.wait(900);
			same(partKeys(world).join(), running, "the parts");
		});
	});

	for (const tool of ["driver.erase", "the admin CLI"]) {
		it(`rule T5.11: ${tool} removes a user's part before its stub`, () => {
			playGifts("driver", (scene) => {
				const { world, home } = scene;
				crashWithPart(scene);
				const [host, office] = [newDriver(world), new Office(world)];
				const erase = () =>
					tool === "driver.erase"
						? host.run(() => host.driver.erase(ANN))
						: office.ask((desk) => desk.erase(ANN));
				const stub = () =>
					tailIn(world.store(TAILS_NAME).get(home.server.jobId), { driver: STORE, key: keyOf(ANN) });
				const outage = world.faults.add({ service: "DataStore", store: PARTS_NAME, effect: "failBefore" });
				office.cloud.intercept = ({ path }) =>
					path.find(PARTS_NAME)[0] !== undefined ? { status: 403 } : undefined;
				failureOf(erase());
				must(
					stub() !== undefined && host.record(keyOf(ANN)) !== undefined,
					"the stub or the record went first",
				);
				outage.remove();
				office.cloud.intercept = undefined;
				must(erase().success, "the erasure fails");
				same(partKeys(world).join(), "", "the parts");
				same(stub(), undefined, "the stub");
			});
		});
	}
};
