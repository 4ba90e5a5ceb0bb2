import { simulate } from "../../../kit/cloud/simulate";
import { create } from "../../../src/dropIn/profileStore";
import { PRESENCE_MAP } from "../../../src/handoff/presence";
import { TAILS_NAME } from "../../../src/wal/generation";
import { PARTS_NAME } from "../../../src/wal/parts";
import { APIS, flood } from "../../simulation/cheater/giftServer";
import { must, same } from "../assertions";
import { SETTLE_SECONDS } from "../game";
import { ANN, BOB, CAT, freezeAndHop, GiftScene, playGifts } from "./gifts";
import { HouseServer } from "./houseServer";

/** The check after a freeze has ended by then, even if it repeats its reads. */
const CHECK_SECONDS = 30;

/** Gives Cat a text for which her key has no write quota, so that Bob's save logs it as a part. */
function logPart({ home, world }: GiftScene): void {
	home.edit(CAT, flood(1_400_000, 1));
	home.server.run(() => home.seatOf(CAT)!.save());
	home.edit(CAT, flood(2_850_000, 2));
	home.edit(BOB, (data) => (data.coins += 1));
	home.server.run(() => home.seatOf(BOB)!.save());
	same(world.store(PARTS_NAME).keys().size(), 1, "the parts");
}

/** Ann gives Bob her gem while a heartbeat is in flight. The server freezes twice for 8 s, and `meanwhile` runs. */
function freezeTwice({ home, world }: GiftScene, meanwhile: () => void): void {
	const { server } = home;
	const late = { store: PRESENCE_MAP, server, count: 1, seconds: 3.2, stage: "respond" } as const;
	const beat = world.faults.add({ ...late, service: "MemoryStore", effect: "delay" });
	world.waitUntil(() => beat.hits > 0, 10);
	home.give(ANN, BOB);
	// This timer runs as the first freeze ends, after the heartbeat's timers and before its response.
	server.task.delay(3.1, () => home.freeze(8));
	home.freeze(8);
	meanwhile();
	world.wait(16 + CHECK_SECONDS);
}

// Ways in which a player could once keep a server from rewinding, and so copy a gift.
export = () => {
	it("rule T4.9: no mailed item is copied if its sender's unanswered release finds the lock taken", () =>
		simulate({ profile: "live", maxSeconds: 2000 }, (world) => {
			const [home, away] = [1, 2].map(() => new HouseServer(world, "driver, onReleasing"));
			const { server } = home;
			const ann = home.join(ANN);
			server.run(() => ann.edit((data) => data.gems.push("gem")));
			world.wait(SETTLE_SECONDS);
			home.onLeave = () => {
				ann.edit((data) => data.gems.clear());
				server.task.spawn(() => home.mail(BOB, "gem"));
			};
			// Neither the log nor the record gets the removal, and the release is retried before the check reads.
			world.faults.add({ server, service: "MemoryStore", store: TAILS_NAME, effect: "hang", count: 1 });
			const writes = { server, service: "DataStore", op: "UpdateAsync", key: `Player_${ANN}` } as const;
			const release = world.faults.add({ ...writes, effect: "hang", count: 1 });
			home.leave(ANN);
			world.waitUntil(() => release.hits > 0, 5);
			server.pause();
			const gems = away.join(ANN).data().gems.size();
			world.wait(60);
			world.faults.add({ server, service: "MemoryStore", op: "GetAsync", effect: "delay", seconds: 3 });
			server.resume();
			world.wait(2 * CHECK_SECONDS);
			same(gems + away.join(BOB).data().gems.size(), 1, "the gems");
		}));

	for (const api of ["driver", "logStore"] as const) {
		it(`rule T4.8: a gift stays whole if a friend's rejoins use up the read quota of a part (${api}) [long]`, () => {
			playGifts(api, (scene) => {
				const { home, away, world } = scene;
				logPart(scene);
				home.give(ANN, BOB);
				home.server.pause();
				home.leave(ANN);
				away.join(ANN);
				// Each join reads the part, and then finds Cat's key without write quota.
				for (const _ of $range(1, 8)) {
					away.enter(CAT);
					world.wait(2.5);
					away.leave(CAT);
					world.wait(2);
				}
				home.server.resume();
				world.wait(CHECK_SECONDS);
				same(scene.owners(), "Ann", "the owners");
			});
		});
	}

	for (const api of APIS) {
		for (const store of [PARTS_NAME, TAILS_NAME]) {
			it(`rule T4.8: a rewind keeps a bystander's part if ${store} cannot be read (${api}) [long]`, () => {
				playGifts(api, (scene) => {
					const { home, away, world } = scene;
					logPart(scene);
					home.edit(CAT, (data) => (data.coins += 1));
					home.give(ANN, BOB);
					const reads = { server: home.server, store, op: "GetAsync" };
					world.faults.add({ ...reads, service: "DataStore", effect: "throttle" });
					freezeAndHop(scene, ANN);
					world.wait(90);
					home.leave(CAT);
					const { coins, signs } = away.join(CAT).data();
					same(`${coins} ${signs.sign.size()}`, "0 2850000", "Cat's coins and text");
					same(scene.owners(), "Ann", "the owners");
				});
			});
		}

		it(`rule T4.8: a rewind keeps logged changes if the spill cannot be read, and no write is in doubt (${api})`, () => {
			playGifts(api, (scene) => {
				const { home, away, world } = scene;
				// This is too large for the primary log.
				home.edit(CAT, flood(100_000, 1));
				home.edit(BOB, (data) => (data.coins = 5));
				home.edit(ANN, (data) => (data.coins = 1));
				home.server.run(() => home.seatOf(ANN)!.save());
				home.edit(BOB, (data) => (data.coins = 6));
				home.give(ANN, BOB);
				const reads = { server: home.server, store: TAILS_NAME, op: "GetAsync" };
				world.faults.add({ ...reads, service: "DataStore", effect: "throttle" });
				freezeAndHop(scene, ANN);
				world.wait(CHECK_SECONDS);
				same(away.join(BOB).data().coins, 5, "Bob's coins");
				same(scene.owners(), "Ann", "the owners");
			});
		});

		it(`rule T4.8: two freezes of 8 s count as one, although a heartbeat's timers run between them (${api})`, () => {
			playGifts(api, (scene) => {
				freezeTwice(scene, () => {
					scene.home.leave(ANN);
					scene.away.enter(ANN);
				});
				same(scene.owners(), "Ann", "the owners");
			});
		});

		it(`rule T4.9: two such freezes kick nobody if nobody leaves (${api})`, () => {
			playGifts(api, (scene) => {
				freezeTwice(scene, () => {});
				same(scene.home.server.kicks.size(), 0, "the kicks");
				same(scene.owners(), "Bob", "the owners");
			});
		});

		for (const hopper of [ANN, BOB]) {
			const who = hopper === ANN ? "giver" : "receiver";
			it(`rule T4.9: an OnSave listener spares only its own profile when a gift's ${who} hops (${api})`, () => {
				playGifts(api, (scene) => {
					const { home, away, world } = scene;
					const settingsOn = ({ server }: typeof home) =>
						server.run(() =>
							create(server.platform).New("Settings", { volume: 0 }).StartSessionAsync(`Player_${CAT}`),
						);
					const settings = settingsOn(home);
					settings.OnSave.Connect(() => {});
					settings.Data.volume = 7;
					world.wait(SETTLE_SECONDS);
					home.give(ANN, BOB);
					freezeAndHop(scene, hopper);
					world.wait(CHECK_SECONDS);
					must(settings.IsActive() && home.has(CAT), "the profile with the listener has ended");
					same(settingsOn(away).Data.volume, 7, "its unlogged change");
					same(scene.owners(), "Ann", "the owners");
				});
			});
		}
	}
};
