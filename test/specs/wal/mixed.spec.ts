import { Generation, SPILL_FORM, TAILS_NAME } from "../../../src/wal/generation";
import { topicOf } from "../../../src/handoff/wire";
import { World } from "../../../kit/cloud/world";
import { must } from "../assertions";
import { Game, KEY, playWith, SETTLE_SECONDS, STORE } from "../game";
import { awaitBeat, withServers } from "../handoff/servers";

/** A server with handoff off neither beats nor writes tails. */
const WITHOUT = { driver: { handoff: false } };

/** The user comes in, has `coins`, and gets to `later`. */
function visit(host: Game, coins: number, later: number) {
	const { player, profile } = host.joinUntilIn(7, 900);
	must(profile.data.coins === coins, `the user has ${profile.data.coins} coins, not ${coins}`);
	host.set(profile, later);
	return { player, profile };
}

/** A server that crashes after its user has played, and has kept that in its tails. */
function crashed(world: World, coins: number): Game {
	const host = new Game(world).attach();
	const { profile } = host.join();
	host.save(profile).unwrap();
	world.wait(SETTLE_SECONDS);
	host.set(profile, coins);
	awaitBeat(host.server);
	world.wait(1);
	host.server.crash();
	return host;
}

// A stored or sent form has a version, and builds with and without tails run side by side.
export = () => {
	it("a player moves back and forth between servers with and without a write-ahead log, and loses nothing", () => {
		playWith(WITHOUT, (without, world) => {
			const host = new Game(world).attach();
			for (let hop = 0; hop < 8; hop++) {
				const at = hop % 2 === 0 ? host : without;
				const { player } = visit(at, hop, hop + 1);
				world.wait(hop * 2);
				at.server.leave(player);
			}
			without.waitUntilFree();
			expect(without.coins()).to.equal(8);
			for (const each of [host, without]) expect(each.server.kicks.size()).to.equal(0);
		});
	});

	it("a server with handoff off recovers a crashed server's logged changes, which never overwrite its later saves", () => {
		playWith(WITHOUT, (without, world) => {
			const host = crashed(world, 9);
			const there = visit(without, 9, 20);
			without.save(there.profile).unwrap();
			without.server.leave(there.player);
			without.waitUntilFree();
			expect(host.holds()).to.equal(false);
			const fresh = new Game(world).attach();
			visit(fresh, 20, 21);
		});
	});

	it("after a server with handoff off crashes, the next waits for the lock to expire and loads the last save", () => {
		playWith(WITHOUT, (without, world) => {
			const host = new Game(world).attach();
			const { profile } = without.join();
			without.set(profile, 5);
			without.save(profile).unwrap();
			without.set(profile, 6);
			without.server.crash();
			const since = world.now();
			visit(host, 5, 7);
			expect(world.now() - since > 235).to.equal(true);
		});
	});

	it("no save is lost when servers with and without a log crash in turn with the same player [long]", () => {
		playWith(WITHOUT, (_, world) => {
			let coins = 0;
			for (let round = 1; round <= 4; round++) {
				const host = new Game(world, round % 2 === 0 ? WITHOUT : {}).attach();
				const { profile } = visit(host, coins, round * 10);
				host.save(profile).unwrap();
				coins = round * 10;
				host.server.crash();
			}
			visit(new Game(world).attach(), coins, 50);
		});
	});

	it("rule T5.12: a log in an unknown format is ignored: the load waits for the lock to expire and gets the last save [long]", () => {
		playWith({}, (second, world) => {
			const host = crashed(world, 9);
			const { memory } = world.services.memory;
			const entry = memory.inspect(TAILS_NAME, host.server.jobId)!.value as Generation;
			const map = second.server.platform.memoryStores.GetHashMap(TAILS_NAME);
			second.run(() =>
				map.SetAsync(host.server.jobId, { ...entry, V: SPILL_FORM + 1, T: "something else" }, 9999),
			);
			const since = world.now();
			expect(second.arrive().cause?.type).to.equal("profile_locked");
			visit(second, 0, 1);
			expect(world.now() - since > 500).to.equal(true);
		});
	});

	it("a holder ignores a release request with an unknown format version", () => {
		withServers({}, ({ s1, s2 }, world) => {
			const { profile } = s1.join();
			const message = { T: "Q", D: STORE, K: KEY, R: s2.server.jobId, L: s1.lock()!.Token };
			const send = (V?: number) => {
				s2.run(() => s2.server.platform.messaging.PublishAsync(topicOf(s1.server.jobId), { ...message, V }));
				world.wait(5);
				return profile.active;
			};
			expect(send(2)).to.equal(true);
			expect(send()).to.equal(false);
		});
	});
};
