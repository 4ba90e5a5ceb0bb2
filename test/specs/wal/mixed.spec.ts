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
	it("a player hops between a server with tails and one without, in both directions, and loses nothing", () => {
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

	it("the one with tails crashes: the other gets the tail with the lock, and that undoes nothing of what is played there", () => {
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

	it("the one without tails crashes: the other waits for the age of the lock, and has what was saved", () => {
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

	it("both crash in turn with the same player: nothing that was saved is undone [long]", () => {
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

	it("tails of an unknown form are passed over: the lock is taken by its age alone, with what was saved [long]", () => {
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

	it("a message with a version is passed over", () => {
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
