import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { Profile, trade } from "../../../src";
import { expectText, failureOf, must } from "../assertions";
import { KEY, recordWith, SETTLE_SECONDS, STORE } from "../game";
import { crashAtEachWrite, DEFAULTS, Inventory, MixedGame, plus } from "../releases/mixedGame";

/** Data of so many megabytes. */
function sized(megabytes: number): Inventory {
	return { ...DEFAULTS, flags: { plot: string.rep("x", megabytes * 1e6) } };
}

function store(world: World, megabytes: number, keys = [KEY, "Player_8"]): void {
	for (const key of keys) world.store(STORE).set(key, recordWith(sized(megabytes)));
	world.wait(61);
}

function sell(a: Profile<Inventory>, b: Profile<Inventory>, id?: string) {
	return trade(a, b, (mine, yours) => [plus(mine, -10), plus(yours, 10)], { id });
}

/** Two servers at live latencies. A throttled write fails, or waits. */
function withServers(
	body: (first: MixedGame, second: MixedGame, world: World) => void,
	mode: "error" | "wait" = "error",
) {
	simulate({ profile: "live", switches: { keyThroughput: mode } }, (world) => {
		const [first, second] = [1, 2].map(() => new MixedGame(world, "today").attach());
		world.wait(SETTLE_SECONDS);
		body(first, second, world);
	});
}

export = () => {
	describe("large records under the write limit of 4 MB per key and minute", () => {
		it("a trade of 1.1 MB each commits within 2 s, and repeating its id changes nothing [long]", () => {
			withServers((host, _, world) => {
				store(world, 1.1);
				const [a, b] = [7, 8].map((user) => host.join(user).profile);
				const since = world.now();
				for (const id of ["t", "t"]) expect(host.run(() => sell(a, b, id)).unwrap()).to.equal("committed");
				must(world.now() - since < 2, `it took ${world.now() - since} s`);
				world.wait(150);
				expect(`${a.active} ${host.coins(a.key)} ${host.coins(b.key)}`).to.equal("true 90 110");
			});
		});

		it("right after a server change, a trade waits for write quota without blocking updates [long]", () => {
			withServers((first, second, world) => {
				store(world, 1.1);
				const { player } = first.join(7);
				world.wait(61);
				first.server.leave(player);
				const [a, b] = [7, 8].map((user) => second.join(user).profile);
				const selling = second.start(() => sell(a, b));
				second.change(a, (data) => plus(data, 1));
				expect(selling.answer).to.equal(undefined);
				world.waitUntil(() => selling.answer !== undefined, 65);
				expect(`${selling.answer!.unwrap()} ${a.data.coins}`).to.equal("committed 91");
			});
		});

		for (const megabytes of [0.45, 0.6]) {
			it(`trades and transactions of ${megabytes} MB each, 5 s apart, all commit [long]`, () => {
				withServers((host, _, world) => {
					store(world, megabytes);
					const [a, b] = [7, 8].map((user) => host.join(user).profile);
					for (let count = 0; count < 10; count++) {
						host.run(() => (count < 5 ? sell(a, b) : host.pay(a, b))).unwrap();
						world.wait(5);
					}
					expect(`${a.active} ${a.data.coins} ${b.data.coins}`).to.equal("true 0 200");
				});
			});
		}

		it("a wait for quota ends without a write if a player leaves or saves keep using it up [long]", () => {
			for (const wanted of ["released", "busy"]) {
				withServers((host, _, world) => {
					store(world, 1.5);
					const [a, b] = [7, 8].map((user) => host.join(user).profile);
					const selling = host.start(() => sell(a, b));
					world.wait(10);
					host.change(a, (data) => plus(data, 1));
					(wanted === "busy" ? host.save(a) : host.release(a)).unwrap();
					world.waitUntil(() => selling.answer !== undefined, wanted === "busy" ? 55 : 1);
					expect(`${failureOf(selling.answer!).type} ${host.coins()}`).to.equal(`${wanted} 101`);
				});
			}
		});

		for (const build of ["today", "released"] as const) {
			it(`a server (${build}) finishes a large trade after a crash at each write [long]`, () => {
				crashAtEachWrite(
					["today", build],
					(host, payer) => {
						store(host.world, 1.1, ["Player_8"]);
						const payee = host.join(8).profile;
						return () => sell(payer, payee);
					},
					(host) => host.joinUntilIn(8).profile.data.coins,
				);
			});
		}

		it("data that can never fit is rejected before the first write [long]", () => {
			withServers((host, _, world) => {
				store(world, 2.2, [KEY, "Bank"]);
				const [a, b] = [7, 8].map((user) => host.join(user).profile);
				const [bank, since] = [host.bank(), world.now()];
				expectText(failureOf(host.run(() => sell(a, b))).message, "a trade of", KEY, "does not fit");
				expectText(failureOf(host.run(() => host.pay(b, bank))).message, '"Bank"', "4 MB");
				expect(host.writes({ since })).to.equal(0);
			});
		});

		it("a lockless key of 1.5 MB is refused before any prepare [long]", () => {
			withServers((host, _, world) => {
				store(world, 1.5, ["Bank"]);
				const [{ profile }, bank] = [host.join(), host.bank()];
				expectText(failureOf(host.run(() => host.pay(profile, bank))).message, "3 copies");
				expect(host.writes({ key: KEY })).to.equal(1);
				expect(host.lock("Bank")).to.equal(undefined);
				expect(host.warned('the data of "Bank"')).to.equal(1);
			});
		});

		for (const mode of ["error", "wait"] as const) {
			for (const [megabytes, visit, max] of [
				[2.2, 100, 75],
				[2.2, 5, 150],
				[1.5, 20, 55],
			]) {
				it(`a player with ${megabytes} MB loses nothing by changing servers after ${visit} s (throttled writes ${mode}) [long]`, () => {
					withServers((first, second, world) => {
						store(world, megabytes, [KEY]);
						const { player, profile } = first.join();
						world.wait(visit);
						first.change(profile, (data) => plus(data, 1));
						first.server.leave(player);
						const arrival = second.arrive(7, max);
						must(arrival.profile?.data.coins === 101, `${arrival.cause}`);
					}, mode);
				});
			}
		}

		it("a load of a throttled key of any size waits one extra minute before it fails", () => {
			withServers((host, _, world) => {
				const message = "DataStoreService: KeyThrottled: The request rate is too high.";
				host.fault({ key: KEY, effect: "failBefore", message, until: world.now() + 235 });
				const { cause, seconds } = host.arrive(7, 185);
				expectText(cause?.message, "KeyThrottled");
				must(seconds > 175, `the load has failed after ${seconds} s`);
				expect(host.arrive().profile?.data.coins).to.equal(100);
			});
		});

		it("a profile that grows past 1 MB is warned about once", () => {
			withServers((host, _, world) => {
				store(world, 0.9, [KEY]);
				const { profile } = host.join();
				const warnings = [0.95, 1.01, 1.05].map((megabytes) => {
					host.change(profile, () => sized(megabytes));
					host.save(profile).unwrap();
					return host.warned(`the data of "${KEY}"`);
				});
				expect(warnings.join(" ")).to.equal("0 1 1");
			});
		});

		it("the size warning does not wait for a save", () => {
			withServers((host, _, world) => {
				store(world, 0.99, [KEY]);
				const { profile } = host.join();
				host.change(profile, () => sized(1.01));
				const since = world.now();
				world.wait(4);
				expect(world.trace.durableWrites({ key: KEY, since })).to.equal(0);
				expect(host.warned(`the data of "${KEY}"`)).to.equal(1);
			});
		});

		it("40 servers spread their clock writes over 16 to 32 keys", () => {
			simulate({}, (world) => {
				for (let count = 0; count < 40; count++) {
					const host = new MixedGame(world, "today");
					const bank = host.bank();
					host.run(() => bank.increment("coins", 1)).unwrap();
					host.save(bank).unwrap();
				}
				const clocks = world.store(STORE).keys().size() - 1;
				must(clocks >= 16 && clocks <= 32, `${clocks} keys`);
			});
		});
	});
};
