import { Game, KEY, playWith, SETTLE_SECONDS } from "../game";

/** What a server of an older build does, or one with handoff off. */
const OLDER = { driver: { handoff: false } };

// Seed "Lock handoff", Mixed-version deploys.
export = () => {
	describe("a lock without Presence", () => {
		it("is taken only once it expires, even after a crash", () => {
			playWith(OLDER, (older, world) => {
				older.join(7);
				const newer = new Game(world, { driver: { lockWaitSeconds: 30 } }).attach();
				world.wait(SETTLE_SECONDS);
				older.server.crash();
				expect(newer.wait(newer.server.join(7)).success).to.equal(false);
				expect(world.trace.count({ service: "MemoryStore", op: "GetAsync", key: older.server.jobId })).to.equal(
					0,
				);
				expect(older.lock()?.Presence).to.equal(undefined);
				world.wait(245 - world.now());
				newer.join(7);
				expect(newer.warned("which has not written it for over 240 s")).to.equal(1);
			});
		});

		it("expires if its older server stalls, without a heartbeat check", () => {
			playWith(OLDER, (older, world) => {
				const { profile } = older.join(7);
				const newer = new Game(world).attach();
				older.server.partition("DataStore");
				world.wait(250);
				newer.join(7);
				expect(world.trace.count({ service: "MemoryStore", op: "GetAsync", key: older.server.jobId })).to.equal(
					0,
				);
				older.server.heal("DataStore");
				older.set(profile, 9);
				older.save(profile);
				expect(profile.active).to.equal(false);
				expect(newer.coins(KEY)).to.equal(0);
			});
		});
	});

	it("an older server ignores release requests, so the join fails after 15 s and its session continues", () => {
		playWith(OLDER, (older, world) => {
			const { profile } = older.join(7);
			const newer = new Game(world).attach();
			world.wait(SETTLE_SECONDS);
			const since = world.now();
			expect(newer.wait(newer.server.join(7)).success).to.equal(false);
			expect(world.now() - since >= 15 && world.now() - since < 16.5).to.equal(true);
			expect(world.trace.count({ op: "PublishAsync", server: newer.server.name, since })).to.equal(4);
			expect(profile.active).to.equal(true);
			expect(older.server.kicks.size()).to.equal(0);
		});
	});

	it("an older server respects a newer server's unexpired lock, and hands over by releasing", () => {
		playWith(OLDER, (older, world) => {
			const newer = new Game(world).attach();
			const { player, profile } = newer.join(7);
			newer.set(profile, 5);
			const since = world.now();
			expect(older.wait(older.server.join(7)).success).to.equal(false);
			expect(world.now() - since >= 15).to.equal(true);
			expect(profile.active).to.equal(true);
			newer.server.leave(player);
			world.wait(1);
			expect(older.join(7).profile.data.coins).to.equal(5);
			expect(older.lock()?.Presence).to.equal(undefined);
		});
	});

	it("old and new run side by side: a player hops between them eight times and loses nothing", () => {
		playWith(OLDER, (older, world) => {
			const newer = new Game(world).attach();
			for (let hop = 1; hop <= 8; hop += 1) {
				const host = hop % 2 === 0 ? older : newer;
				const { player, profile } = host.join(7);
				expect(profile.data.coins).to.equal(hop - 1);
				host.set(profile, hop);
				expect(host.lock()?.Presence).to.equal(hop % 2 === 0 ? undefined : true);
				host.server.leave(player);
			}
			older.waitUntilFree(KEY);
			for (const each of [older, newer]) expect(each.server.kicks.size()).to.equal(0);
		});
	});

	it("an older server that takes a lock does not keep the previous holder's Presence flag", () => {
		playWith(OLDER, (older, world) => {
			const newer = new Game(world).attach();
			newer.join(7);
			newer.server.crash();
			world.wait(605);
			older.join(7);
			expect(older.lock()?.JobId).to.equal(older.server.jobId);
			expect(older.lock()?.Presence).to.equal(undefined);
		});
	});
};
