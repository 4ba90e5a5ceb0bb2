import { Profile } from "../../../src/session/profile";
import { BatonError } from "../../../src/errors";
import { LocklessProfile } from "../../../src/lockless/locklessProfile";
import { Result } from "../../../src/result";
import { transaction } from "../../../src/transaction/transaction";
import { MARKER_STORE } from "../../../src/recovery/markerStore";
import { TransactionOutcome } from "../../../src/transaction/options";
import { failureOf, must } from "../assertions";
import { CASTS, FIVE, MIXED, occupy, Parties, Purse, TWO_LOCKED, TWO_LOCKLESS, withParties } from "./parties";

/** Everybody among the first `count` gets a coin more. */
function addOne({ profiles }: Parties, count = profiles.size()): Result<TransactionOutcome> {
	return transaction(profiles, (ctx) => {
		profiles.forEach((profile, index) => {
			if (index < count) ctx.set(profile, { ...ctx.get(profile), coins: ctx.get(profile).coins + 1 });
		});
		return true;
	});
}

export = () => {
	describe("rule 6.2, I14: repeated transactions accumulate no markers, Pending fields or ids", () => {
		for (const [name, cast] of CASTS) {
			it(name, () => {
				withParties(cast, (parties, [fresh], world) => {
					const { server } = parties.host;
					for (let round = 1; round <= 12; round++) {
						must(
							server.run(() => addOne(parties)).unwrap() === "committed",
							`round ${round} was not committed`,
						);
						world.wait(0.2);
						must(parties.markers().size() <= 1, `${parties.markers().size()} markers after ${round}`);
					}
					world.wait(100);
					expect(parties.markers().size()).to.equal(0);
					for (const party of cast) {
						const record = parties.record(party);
						expect(record.Pending).to.equal(undefined);
						expect(record.Meta.TransactionIds).to.equal(undefined);
						expect((record.Data as Purse).coins).to.equal(112);
					}
					parties.host.close();
					for (const party of cast) expect(fresh.read(party).coins).to.equal(112);
				});
			});
		}
	});

	describe("rule 0.2: every write of a transaction keeps the key's user ids and metadata", () => {
		for (const changed of [0, 1, 5]) {
			it(`in a transaction that changes ${changed} of five profiles`, () => {
				withParties(FIVE, (parties, _fresh, world) => {
					const stamped = { userIds: [7, 8], metadata: { team: "red" } };
					for (const { store, key } of FIVE) {
						const keys = world.store(store);
						keys.set(key, keys.get(key), stamped);
					}
					parties.host.server.run(() => addOne(parties, changed)).unwrap();
					const check = () => {
						for (const { store, key } of FIVE) {
							const info = world.store(store).info(key)!;
							must(info.userIds.join(",") === "7,8", `${key} has the user ids ${info.userIds.join()}`);
							must((info.metadata as { team?: string }).team === "red", `${key} has lost its metadata`);
						}
					};
					check();
					world.wait(100);
					check();
					parties.host.close();
					check();
				});
			});
		}
	});

	it("rule 0.3: a change to one profile needs no marker, and no room for a second copy of its data", () => {
		withParties(TWO_LOCKED, (parties) => {
			const { host, profiles, world } = parties;
			const [profile] = profiles;
			const big = string.rep("x", 2_200_000);
			for (const each of [big, `${big}y`]) {
				host.server
					.run(() => transaction(profiles, (ctx) => ctx.set(profile, { coins: 1, items: [each] })))
					.unwrap();
				// A key takes 4 MB a minute.
				world.wait(70);
			}
			expect(world.trace.count({ store: MARKER_STORE })).to.equal(0);
			expect((parties.record(TWO_LOCKED[0]).Data as Purse).items[0].size()).to.equal(2_200_001);
		});
	});

	it("I13: a transaction's waits for all of its locks share one timeout", () => {
		withParties(FIVE, (parties, _fresh, world) => {
			const [, , guild, market] = FIVE;
			const free = parties.record(guild);
			for (const party of [guild, market]) occupy(parties, party);
			const began = world.now();
			world.after(60, () => world.store(guild.store).set(guild.key, free));
			expect(failureOf(parties.run()).type).to.equal("busy");
			must(world.now() - began < 110, `it took ${world.now() - began} s`);
			const [player] = parties.profiles as ReadonlyArray<Profile<Purse>>;
			parties.host.server.run(() => player.update((data) => ({ ...data, coins: 1 }))).unwrap();
		});
	});

	describe("errors and nested calls in a transaction", () => {
		it("a BatonError that the game's function throws is rethrown unchanged", () => {
			withParties(MIXED, (parties) => {
				const mine = new BatonError("not_found", "my own");
				const thrown = parties.host.server.run(() => {
					const [isOk, why] = pcall(() => transaction(parties.profiles, () => error(mine, 0)));
					must(!isOk, "it did not throw");
					return why;
				});
				expect(thrown).to.equal(mine);
				expect(parties.record(MIXED[1]).Lock).to.equal(undefined);
			});
		});

		it("passing a profile twice returns same_profile, and the function does not run", () => {
			withParties(MIXED, ({ host, profiles }) => {
				for (const [profile] of [profiles, [profiles[1]]]) {
					const answer = host.server.run(() => transaction([profile, profile], () => error("it ran")));
					expect(failureOf(answer).type).to.equal("same_profile");
				}
			});
		});

		it("a nested transaction on the same profiles returns busy, and the outer one commits", () => {
			withParties(MIXED, (parties) => {
				const { host, profiles } = parties;
				let inner: Result<TransactionOutcome> | undefined;
				const outer = host.server.run(() =>
					transaction(profiles, (ctx) => {
						inner = transaction(profiles, () => {});
						ctx.set(profiles[0], { coins: 7, items: [] });
					}),
				);
				expect(failureOf(inner!).type).to.equal("busy");
				expect(outer.unwrap()).to.equal("committed");
			});
		});

		it("a transaction returns released in onReleasing, and busy in the onChanged of a commit", () => {
			withParties(TWO_LOCKED, (parties) => {
				const { host, profiles } = parties;
				const [a] = profiles as ReadonlyArray<Profile<Purse>>;
				const answers = new Array<string>();
				const note = () => answers.push(failureOf(transaction(profiles, () => {})).type);
				a.onChanged.connect(note);
				a.onReleasing(note);
				host.server.run(() => addOne(parties)).unwrap();
				host.server.run(() => a.release()).unwrap();
				expect(answers.join(",")).to.equal("busy,released");
			});
		});

		it("a concurrent lockless update is queued, and applies after either an abort or a commit", () => {
			for (const aborts of [false, true]) {
				withParties(TWO_LOCKLESS, (parties, [fresh], world) => {
					const [guild] = parties.profiles as ReadonlyArray<LocklessProfile<Purse>>;
					const [{ store, key }] = TWO_LOCKLESS;
					parties.fault({ store, key, op: "UpdateAsync", nth: 2, count: 1, effect: "delay", seconds: 2 });
					// With an update on top, only a final refusal aborts it.
					if (aborts)
						parties.fault({
							store: "CKMarkers",
							count: 1,
							effect: "failBefore",
							message: "104: Cannot store",
						});
					let answer: Result<TransactionOutcome> | undefined;
					parties.host.server.spawn(() => (answer = addOne(parties)));
					world.wait(1);
					parties.host.server.run(() => guild.increment("coins", 50)).unwrap();
					world.waitUntil(() => answer !== undefined, 200);
					expect(answer!.success).to.equal(!aborts);
					expect(guild.data?.coins).to.equal(aborts ? 150 : 151);
					world.wait(100);
					expect(fresh.read(TWO_LOCKLESS[0]).coins).to.equal(aborts ? 150 : 151);
				});
			}
		});
	});

	it("a session load that takes an expired transaction's lock does not say that a server stopped", () => {
		withParties(TWO_LOCKLESS, (parties, [fresh], world) => {
			const [{ store, key }] = TWO_LOCKLESS;
			parties.fault({ store, key, durableOnly: true, nth: 2, effect: "crashBefore" });
			parties.start();
			world.waitUntil(() => !parties.host.server.alive, 60);
			fresh.load(TWO_LOCKLESS[0], 60).unwrap();
			must(fresh.server.warnings.isEmpty(), `it warned: ${fresh.server.warnings.join()}`);
		});
	});
};
