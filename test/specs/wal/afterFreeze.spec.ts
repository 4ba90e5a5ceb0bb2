import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { PRESENCE_MAP } from "../../../src/handoff/presence";
import { GiftServer } from "../../simulation/cheater/giftServer";
import { expectText, holds, must, same } from "../assertions";
import { Lobby } from "../dropIn/lobby";
import { Game, playWith, SETTLE_SECONDS } from "../game";
import { awaitBeat } from "../handoff/servers";
import { QUOTA_SECONDS } from "./gifts";
import { HouseServer } from "./houseServer";

const USERS = [1, 2, 3, 4];

/** Freezes a drop-in's server for 20 s while Ann has unlogged changes. With `hops`, another server takes her. */
function freezeLobby(world: World, hops: boolean): Lobby {
	const [home, away] = [new Lobby(world), new Lobby(world)];
	const ann = home.start("ann");
	world.wait(SETTLE_SECONDS);
	ann.Data.coins = 1;
	home.server.pause();
	if (hops) away.start("ann");
	else world.wait(20);
	home.server.resume();
	return home;
}

const send = ({ server, store }: Lobby): boolean => server.run(() => store.MessageAsync("bob", { coins: 5 }));

// What a freeze must not cost honest players.
export = () => {
	for (const hook of ["ProfileStore, OnLastSave", "driver, onReleasing"] as const) {
		it(`rule T4.8: a server that freezes as it closes still makes its last saves (${hook}) [long]`, () => {
			for (const seconds of [19, 22, 25]) {
				simulate({ profile: "live" }, (world) => {
					const home = new HouseServer(world, hook);
					const { server } = home;
					for (const user of USERS) home.join(user);
					home.onLeave = (user) => home.of(user).edit((data) => (data.house = "packed"));
					world.wait(SETTLE_SECONDS);
					// A heartbeat that is in flight during the freeze makes MemoryStore look slow.
					const late = { store: PRESENCE_MAP, server, count: 1, seconds: 0.2, stage: "respond" } as const;
					const beat = world.faults.add({ ...late, service: "MemoryStore", effect: "delay" });
					world.waitUntil(() => beat.hits > 0, 10);
					server.pause();
					world.after(seconds, () => server.resume());
					server.shutdown();
					world.wait(QUOTA_SECONDS);
					const last = new HouseServer(world, hook);
					const packed = USERS.filter((user) => last.join(user).data().house === "packed");
					same(packed.size(), USERS.size(), `the houses after ${seconds} s`);
				});
			}
		});
	}

	it("rule T5.10: sweeps do not turn a quit during a freeze of 25 s into a rewind [long]", () => {
		for (const seed of $range(1, 4)) {
			simulate({ seed, profile: "live" }, (world) => {
				const home = new GiftServer(world, "logStore");
				for (const user of USERS) home.join(user);
				// Each of these sweeps once in its first minute.
				for (const user of $range(11, 21)) new GiftServer(world, "logStore").enter(user);
				world.wait(SETTLE_SECONDS);
				for (const user of USERS) home.edit(user, (data) => (data.coins += 1));
				home.freeze(25);
				home.leave(USERS[0]);
				world.wait(150);
				same(home.server.kicks.size(), 0, `the kicks of seed ${seed}`);
				same(home.join(USERS[0]).data().coins, 1, "the coins of the player who has quit");
			});
		}
	});

	it("rule 3.1: Presence returns although the writes that clear it outlast the recovery, so a crash locks nobody out", () => {
		playWith({ profile: "live" }, (home, world) => {
			const away = new Game(world).attach();
			const profiles = USERS.map((user) => home.join(user).profile);
			world.wait(SETTLE_SECONDS);
			awaitBeat(home.server);
			home.server.pause();
			home.fault({ op: "UpdateAsync", effect: "delay", stage: "respond", seconds: 16, count: USERS.size() });
			world.wait(7);
			home.server.resume();
			for (const _ of $range(1, 45)) {
				for (const profile of profiles) home.earn(profile, 1);
				world.wait(1);
			}
			home.server.crash();
			const crashedAt = world.now();
			for (const user of USERS) away.joinUntilIn(user);
			must(world.now() - crashedAt < 30, `the rejoins take ${world.now() - crashedAt} s`);
		});
	});

	it("rule T4.9: MessageAsync fails for only 5 s after a rewind, and fires OnError", () => {
		simulate({ profile: "live" }, (world) => {
			const home = freezeLobby(world, true);
			same(send(home), false, "the message that waits for the check");
			world.wait(5);
			same(send(home), true, "a message 5 s after the check");
			const errors = home.errors.filter((text) => holds(text, '"bob"'));
			same(errors.size(), 1, "the errors about Bob");
			expectText(errors[0], "was not sent", "freeze");
			same(home.stored("bob").GlobalUpdates![1].size(), 1, "the stored messages");
		});
	});

	it("rule T4.9: MessageAsync succeeds after a freeze without a rewind", () => {
		simulate({ profile: "live" }, (world) => {
			const home = freezeLobby(world, false);
			same(send(home), true, "the result");
			same(home.errors.size(), 0, "the errors");
		});
	});
};
