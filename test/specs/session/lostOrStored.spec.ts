import { Answer, Transform } from "../../../src/backend/backend";
import { BackendFactory } from "../../../src/backend/factory";
import { memoryBackend } from "../../../src/backend/memory";
import { DataDriver } from "../../../src/driver/dataDriver";
import { LostChanges } from "../../../src/errors";
import { ok, Result } from "../../../src/result";
import { Profile } from "../../../src/session/profile";
import { WriteSequence } from "../../../src/session/writes/writeSequence";
import { trade } from "../../../src/transaction/trade";
import { transaction } from "../../../src/transaction/transaction";
import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { expectText, failureOf, holds, same } from "../assertions";
import { Coins, Game, KEY, play, playWith } from "../game";

/** Two players of one server, the first with 5 unsaved coins, and another server; both have proved that they beat. */
function twoServers(lobby: Game, onLost: (changes: LostChanges | undefined) => void) {
	const [{ profile }, eight] = [lobby.join(7), lobby.join(8)];
	const elsewhere = new Game(lobby.world).attach();
	lobby.world.wait(40);
	lobby.set(profile, 5);
	profile.onLockLost.connect((cause) => onLost(cause.changes));
	return { profile, other: eight.profile, elsewhere };
}

/**
 * What a profile hears when its write for a trade or transaction landed without an answer, its server stood still, and
 * another server took the lock meanwhile, which has `coins` then.
 */
function heardAfter(coins: number, begin: (profile: Profile<Coins>, other: Profile<Coins>) => void) {
	let heard: LostChanges | undefined;
	play((lobby: Game, world: World) => {
		const { profile, other, elsewhere } = twoServers(lobby, (changes) => (heard = changes));
		const cut = world.faults.add({
			service: "DataStore",
			op: "UpdateAsync",
			key: KEY,
			effect: "loseAnswer",
			count: 1,
		});
		lobby.server.spawn(() => begin(profile, other));
		world.waitUntil(() => cut.hits === 1, 5);
		world.wait(0.2);
		lobby.server.pause();
		world.wait(5);
		const found = elsewhere.join(7).profile.data.coins;
		if (found !== coins) error(`the other server found ${found} coins, not ${coins}`, 0);
		lobby.server.resume();
		world.wait(30);
	});
	return heard;
}

// Nothing is called lost that is stored, or may be: rule 1.2 (an unanswered write is unknown) and rule 5.7 (answers are
// true).
export = () => {
	for (const [coins, leaves] of [
		[50, true],
		[50, false],
		[0, true],
	] as const) {
		it(`a partitioned server warns of session_lost only for unsaved changes: ${coins} coins, player ${leaves ? "has left" : "stays"}`, () => {
			play((lobby, world) => {
				const { player, profile } = lobby.join();
				const elsewhere = new Game(world).attach();
				world.wait(20);
				for (const service of ["DataStore", "MemoryStore", "Messaging"] as const)
					world.faults.add({ service, server: lobby.server, effect: "failBefore", until: world.now() + 40 });
				if (coins > 0) lobby.set(profile, coins);
				if (leaves) lobby.server.leave(player);
				expect(elsewhere.joinUntilIn().profile.data.coins).to.equal(0);
				world.wait(80);
				same(lobby.warned("[session_lost]"), coins > 0 ? 1 : 0, "warnings");
				const last = lobby.server.warnings.filter((text) => holds(text, KEY)).pop();
				if (coins > 0) expectText(last, "[session_lost]", "Check this player's data");
			});
		});
	}

	it("session_lost is reported if a frozen server logs its release only after its lock was taken", () => {
		play((lobby, world) => {
			const { profile } = lobby.join();
			const elsewhere = new Game(world).attach();
			world.wait(20);
			lobby.set(profile, 50);
			lobby.server.pause();
			expect(elsewhere.joinUntilIn().profile.data.coins).to.equal(0);
			lobby.fault({ key: KEY, effect: "delay", seconds: 3 });
			lobby.server.resume();
			world.wait(30);
			same(lobby.warned("[session_lost]"), 1, "warnings");
		});
	});

	/** The player leaves with 50 unsaved coins while `trouble` lasts, and must find `coins` on another server. */
	function warningsAfterHop(coins: number, trouble: (lobby: Game, till: number) => void, comesBack = false): number {
		let warnings = 0;
		playWith({ seed: 3, profile: "live" }, (lobby, world) => {
			const elsewhere = new Game(world).attach();
			const { player, profile } = lobby.join();
			world.wait(25);
			const till = world.now() + 40;
			trouble(lobby, till);
			lobby.set(profile, 50);
			lobby.server.leave(player);
			const there = elsewhere.joinUntilIn();
			same(there.profile.data.coins, coins, "coins");
			if (comesBack) {
				elsewhere.earn(there.profile, 1);
				elsewhere.save(there.profile);
				world.wait(till - world.now());
				elsewhere.server.leave(there.player);
				same(lobby.joinUntilIn().profile.data.coins, coins + 1, "coins after the return");
			}
			world.wait(120);
			warnings = lobby.warned("[session_lost]");
		});
		return warnings;
	}

	it("session_lost is not reported if a player changes servers by a logged release and then returns", () => {
		const trouble = (lobby: Game, till: number) => lobby.fault({ effect: "failBefore", key: KEY, until: till });
		same(warningsAfterHop(50, trouble, true), 0, "warnings");
	});

	it("session_lost is not reported if a release lost its response but the record has its data", () => {
		const trouble = (lobby: Game) => lobby.fault({ effect: "loseAnswer", key: KEY, count: 1 });
		same(warningsAfterHop(50, trouble), 0, "warnings");
	});

	it("a player who rejoins while their release may still be applied gets no profile, and so loses nothing", () => {
		play((lobby, world) => {
			const { player } = lobby.join();
			world.wait(25);
			lobby.fault({ effect: "landLate", seconds: 5, key: KEY, until: world.now() + 40 });
			lobby.server.leave(player);
			world.wait(2);
			same(lobby.arrive().cause?.type, "already_loaded", "the error of the rejoin");
			world.wait(120);
			same(`${lobby.warned("[session_lost]")} ${lobby.lock()}`, "0 nil", "the warnings and the lock");
		});
	});

	it("session_lost is reported if neither the release nor its log entry was stored", () => {
		const trouble = (lobby: Game, till: number) => {
			lobby.fault({ effect: "failBefore", key: KEY, until: till });
			lobby.fault({ effect: "failBefore", store: "CKTails", until: till });
			lobby.world.faults.add({ service: "MemoryStore", server: lobby.server, effect: "hang", until: till });
		};
		same(warningsAfterHop(0, trouble), 1, "warnings");
	});

	it("lock_lost reports changes as stored if a single-profile commit was stored without a response", () => {
		const heard = heardAfter(50, (profile) =>
			transaction([profile], (ctx) => ctx.set(profile, { ...ctx.get(profile), coins: 50 })),
		);
		expect(heard).to.equal("stored");
	});

	it("lock_lost reports changes as stored for a trade's settled side if the server freezes in shutdown", () => {
		let heard: LostChanges | undefined;
		play((lobby: Game, world: World) => {
			const { profile, other, elsewhere } = twoServers(lobby, (changes) => (heard = changes));
			// The prepare goes through, the write that settles does not, and its next try is under way for long.
			const call = { service: "DataStore", op: "UpdateAsync", key: "Player_8" } as const;
			const cut = world.faults.add({ ...call, nth: 2, count: 1, effect: "failBefore" });
			world.faults.add({ ...call, nth: 3, effect: "delay", seconds: 3 });
			lobby.server.spawn(() => trade(profile, other, (a, b) => [{ coins: a.coins - 1 }, { coins: b.coins + 1 }]));
			world.waitUntil(() => cut.hits > 0 && lobby.coins(KEY) === 4, 5);
			const closedAt = world.now();
			coroutine.wrap(() => lobby.server.shutdown())();
			world.wait(0.02);
			lobby.server.pause();
			expect(elsewhere.join(7).profile.data.coins).to.equal(4);
			// Longer than a closing server waits for a trade, and not as long as it lives.
			world.wait(closedAt + 24 - world.now());
			lobby.server.resume();
			world.wait(30);
		});
		expect(heard).to.equal("stored");
	});

	for (const kind of ["save", "release"] as const) {
		it(`a ${kind} reports changes as unsure if it may have been stored before a rerun found another lock`, () => {
			simulate({ seed: 1 }, (world) => {
				const server = world.startServer();
				// The engine misses its own commit: the transform's last run finds what others wrote since.
				let again = false;
				const backend: BackendFactory = (context) => {
					const inner = memoryBackend()(context);
					return {
						name: inner.name,
						hasStoreTime: inner.hasStoreTime,
						update<R>(key: string, transform: Transform<R>): Result<Answer<R>> {
							const answer = inner.update(key, transform);
							if (!again || !answer.success) return answer;
							const lock = { JobId: "other", Token: "t2", Turn: 9, Seq: 0, Time: 0 };
							const taken = { Data: { coins: 5 }, Lock: lock, Meta: { Turn: 9, Migrations: [] } };
							const { report } = transform(taken, undefined);
							return ok({ report, wrote: false, mayHaveWritten: true });
						},
						read(key, fresh) {
							return inner.read(key, fresh);
						},
					};
				};
				const { platform } = server;
				const driver = server.run(
					() => new DataDriver<Coins>({ name: "Vault", defaults: { coins: 0 }, platform, backend }),
				);
				const profile = server.run(() => driver.load("k")).unwrap();
				let heard: LostChanges | undefined;
				profile.onLockLost.connect((cause) => (heard = cause.changes));
				server.run(() => profile.update(() => ({ coins: 5 }))).unwrap();
				again = true;
				const answer = failureOf(server.run(() => profile[kind]()));
				expect(answer.type).to.equal(kind === "save" ? "lock_lost" : "unknown_outcome");
				expect(heard).to.equal("unsure");
			});
		});
	}

	it("lock_lost reports earlier changes as unsure if a trade's prepare was stored without a response", () => {
		const heard = heardAfter(5, (profile, other) => trade(profile, other, (a, b) => [b, a]));
		expect(heard).to.equal("unsure");
	});

	describe("after a save without a response and then a successful lock renewal", () => {
		const OLD = { coins: 1 };
		const NEW = { coins: 2 };

		function renewed(): WriteSequence {
			const platform = { clock: () => 0, time: () => 0, http: { GenerateGUID: () => "t2" } as never };
			const sequence = new WriteSequence(platform, "s1", { token: "t1", turn: 1, seq: 0 }, OLD);
			sequence.next({}, NEW);
			sequence.landed(sequence.next({}), 2);
			return sequence;
		}

		it("the save's changes are reported as unsure", () => {
			expect(renewed().changesIn(NEW)).to.equal("unsure");
		});

		it("data that is reverted to its earlier value counts as unsaved", () => {
			expect(renewed().isStored(OLD)).to.equal(false);
		});
	});
};
