import { Handoff, Kernel, memoryBackend } from "../../../src";
import { plainKernel } from "../../../src/driver/kernel";
import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { failureOf, must, same } from "../assertions";
import { Coins, Game, GameOptions, KEY, play, playWith, SETTLE_SECONDS, USER } from "../game";

const ISLAND = "Island_1";

/** A driver that only calls `load`. */
function islandsOf(world: World, options: GameOptions = {}): Game {
	return new Game(world, { ...options, driver: { name: "Islands", ...options.driver } });
}

/** A kernel that lists the jobs which it runs. */
function listingKernel({ server }: Game): readonly [Kernel, Array<string>] {
	const plain = plainKernel(server.platform);
	const jobs = new Array<string>();
	const scheduler: Kernel["scheduler"] = {
		schedule(options, body) {
			return plain.scheduler.schedule(options, () => {
				jobs.push(options.name);
				body();
			});
		},
	};
	return [{ ...plain, scheduler }, jobs];
}

export = () => {
	for (const seconds of [0, 1, 2, 3, 10]) {
		it(`a crash ${seconds} s after a transfer from an unattached driver's profile to a player neither duplicates nor loses it`, () => {
			play((lobby, world) => {
				const islands = islandsOf(world, { on: lobby.server });
				const [chest, { profile }] = [islands.load(ISLAND), lobby.join()];
				islands.set(chest, 1);
				islands.save(chest).unwrap();
				world.wait(SETTLE_SECONDS);
				lobby.run(() => [chest.increment("coins", -1), profile.increment("coins", 1)]);
				world.wait(seconds);
				lobby.server.crash();

				const other = new Game(world).attach();
				const { coins } = islandsOf(world, { on: other.server }).load(ISLAND, { waitForLock: true }).data;
				same(coins + other.joinUntilIn().profile.data.coins, 1, "the coins");
				if (seconds > 3) same(coins, 0, "the chest");
			});
		});
	}

	it("a server's first load gets a crashed server's profile within 12 s, and loses at most 5 s", () => {
		playWith({ attach: false }, (lobby, world) => {
			const other = new Game(world);
			lobby.server.join(USER);
			const profile = lobby.load();
			for (const coins of $range(1, 30)) {
				lobby.set(profile, coins);
				world.wait(1);
			}
			lobby.server.crash();
			const since = world.now();
			const { coins } = other.load(KEY, { waitForLock: true }).data;
			must(coins >= 25, `${coins} of 30 coins are left`);
			must(world.now() - since < 12, `it took ${world.now() - since} s`);
		});
	});

	it("waitForLock asks the holder, which keeps the profile until its game releases it", () => {
		simulate({}, (world) => {
			const [holder, other] = [islandsOf(world), islandsOf(world)];
			const island = holder.load(ISLAND);
			holder.set(island, 5);
			same(failureOf(other.tryLoad(ISLAND, { waitForLock: true })).type, "profile_locked", "the first load");
			island.onReleaseRequested.connect(() => island.release());
			const since = world.now();
			same(other.load(ISLAND, { waitForLock: true }).data.coins, 5, "the coins");
			must(world.now() - since < 2, "the handoff is slow");
		});
	});

	it("waitForLock kicks a player on another server, and a plain load does not", () => {
		play((lobby, world) => {
			lobby.set(lobby.join().profile, 5);
			const tool = new Game(world);
			same(failureOf(tool.tryLoad()).type, "profile_locked", "the plain load");
			same(lobby.server.kicks.size(), 0, "the kicks after it");
			same(tool.load(KEY, { waitForLock: true }).data.coins, 5, "the coins");
			same(lobby.server.kicks.size(), 1, "the kicks");
		});
	});

	it("tails: false keeps a profile out of the log, and saves it every minute", () => {
		playWith({ attach: false, driver: { tails: false } }, (lobby, world) => {
			lobby.set(lobby.load(), 5);
			world.wait(61);
			same(world.trace.durableWrites({ store: "CKTails" }), 0, "the log writes");
			same(lobby.coins(), 5, "the stored coins");
			same(lobby.lock()?.Presence, true, "the lock's flag");
		});
	});

	it("a driver that only sends, peeks or opens lockless keys starts no heartbeat", () => {
		playWith({ attach: false }, ({ driver, server }, world) => {
			server.run(() => {
				driver
					.message("grant", ({ coins }: Coins) => ({ coins: coins + 1 }))
					.send(USER, undefined)
					.unwrap();
				driver.peek(USER).unwrap();
				driver.lockless("Guild").unwrap().increment("coins", 1);
			});
			world.wait(60);
			same(
				world.trace.count({ store: "CKPresence" }) + world.trace.count({ store: "CKTails" }),
				0,
				"the requests",
			);
		});
	});

	it("attach after load runs the heartbeat on the given Kernel's scheduler, and the profile still survives a crash", () => {
		playWith({ attach: false }, (lobby, world) => {
			const island = lobby.load(ISLAND);
			world.wait(5.9);
			const [kernel, jobs] = listingKernel(lobby);
			const since = world.now();
			lobby.attach(kernel).join();
			lobby.set(island, 5);
			world.wait(31);
			same(jobs.filter((name) => name === "Baton presence").size(), 10, "the kernel's heartbeats");
			same(world.trace.count({ store: "CKPresence", op: "SetAsync", since }), 11, "all heartbeats");
			same(world.trace.count({ op: "SubscribeAsync" }), 1, "the subscriptions");
			same(lobby.writes({ key: ISLAND, since }), 0, "the rewrites of the lock");
			lobby.server.crash();
			same(new Game(world).load(ISLAND, { waitForLock: true }).data.coins, 5, "the recovered coins");
		});
	});

	it("a game can still start its own Handoff on its scheduler after a load", () => {
		playWith({ attach: false, driver: { name: "Unused" } }, (lobby, world) => {
			const { platform, jobId } = lobby.server;
			const [{ scheduler }, jobs] = listingKernel(lobby);
			lobby.run(() => {
				const handoff = new Handoff(platform, { jobId });
				lobby.newDriver({ handoff }).load(ISLAND).unwrap();
				handoff.start(scheduler);
			});
			world.wait(10);
			same(jobs.size(), 3, "the heartbeats on the game's scheduler");
		});
	});

	for (const isLoadedFirst of [false, true]) {
		it(`an unattached driver shares one log with a driver that has its own Handoff (loaded first: ${isLoadedFirst})`, () => {
			simulate({}, (world) => {
				const islands = islandsOf(world);
				const { server } = islands;
				if (isLoadedFirst) islands.load(ISLAND);
				const handoff = server.run(() => new Handoff(server.platform, { jobId: server.jobId }));
				const lobby = new Game(world, { on: server, driver: { handoff } });
				const island = islands.driver.get(ISLAND) ?? islands.load(ISLAND);
				const { profile } = lobby.attach().join();
				for (const coins of $range(1, 10)) {
					for (const each of [island, profile]) lobby.set(each, coins);
					world.wait(1);
				}
				world.wait(4);
				server.crash();
				same(server.warnings.size(), lobby.warned("[handoff_ignored]"), "the warnings");
				same(server.warnings.size(), isLoadedFirst ? 1 : 0, "the warnings of the ignored option");
				const other = new Game(world).attach();
				const chest = other.another("Islands").load(ISLAND, { waitForLock: true });
				same(`${chest.data.coins} ${other.joinUntilIn().profile.data.coins}`, "10 10", "the coins");
			});
		});
	}

	it("a closed unattached driver does not clear the locks of a later driver for the same store", () => {
		playWith({ attach: false }, (temporary, world) => {
			temporary.load(ISLAND);
			temporary.run(() => temporary.driver.close()).unwrap();
			const lobby = new Game(world, { on: temporary.server, driver: { handoff: false } }).attach();
			const { profile } = lobby.join();
			same(new Game(world).attach().arrive().cause?.type, "profile_locked", "the join on another server");
			lobby.set(profile, 9);
			lobby.save(profile).unwrap();
		});
	});

	it("an unattached driver on the memory backend makes no requests", () => {
		playWith({ attach: false, driver: { backend: memoryBackend() } }, (lobby, world) => {
			lobby.set(lobby.load(), 5);
			world.wait(100);
			same(world.trace.calls.size(), 0, "the requests");
		});
	});

	it("a shutdown saves an unattached driver's profile, and removes the heartbeat and the log", () => {
		playWith({ attach: false }, (lobby, world) => {
			lobby.set(lobby.load(), 5);
			world.wait(10);
			lobby.server.shutdown();
			same(lobby.coins(), 5, "the stored coins");
			same(world.trace.count({ service: "MemoryStore", op: "RemoveAsync" }), 2, "the removals");
		});
	});

	it("the last release recovers an unattached driver's logged changes after a crash", () => {
		playWith({ attach: false }, (lobby, world) => {
			const older = new Game(world, { build: "released" }).attach();
			lobby.set(lobby.load(), 5);
			world.wait(SETTLE_SECONDS);
			lobby.server.crash();
			same(older.joinUntilIn().profile.data.coins, 5, "the coins");
		});
	});
};
