import { Fault } from "../../../kit/cloud/faults";
import { simulate } from "../../../kit/cloud/simulate";
import { DataDriver, DriverOptions, Profile, Result, trade, transaction } from "../../../src";
import { expectText, same, textOf, thrownBy } from "../assertions";
import { KEY, play, SETTLE_SECONDS } from "../game";
import { Build, DEFAULTS, Inventory, MixedGame, plus } from "./mixedGame";

interface Scene {
	readonly host: MixedGame;
	readonly a: Profile<Inventory>;
	readonly b: Profile<Inventory>;
	readonly ended: ReadonlyArray<string>;
	readonly build: Build;
}

function shown(result: Result<unknown>): string {
	return result.success ? textOf(result.value) : `${result.error.type}(${result.error.cause?.type ?? ""})`;
}

/** Plays `body` on the real first release, and on today's build with the option. Both must answer `wanted`. */
function agree(wanted: string, body: (scene: Scene) => string): void {
	for (const build of ["0c1bb75", "today"] as const) {
		simulate({}, (world) => {
			const ended = new Array<string>();
			const options: Partial<DriverOptions<Inventory>> & { api?: string } = {
				api: build === "today" ? "0.1" : undefined,
				onSessionEnd: (_, reason) => ended.push(reason),
			};
			const host = new MixedGame(world, build, options).attach();
			const [a, b] = [host.join(7).profile, host.join(8).profile];
			world.wait(SETTLE_SECONDS);
			same(body({ host, a, b, ended, build }), wanted, `the answer of ${build}`);
		});
	}
}

function deal({ host, a, b }: Scene, coins = 1): string {
	return shown(host.run(() => host.baton.trade(a, b, (x, y) => [plus(x, -coins), plus(y, coins)], { id: "deal" })));
}

const committed = (...unsettled: Array<string>) => textOf({ outcome: "committed", id: "deal", unsettled });

const FAILED_TRADES: ReadonlyArray<[write: string, fault: Partial<Fault>, answer: string]> = [
	["journal", { keyPrefix: "CKTxn_" }, "save_failed(roblox)"],
	["prepare", { key: "Player_8" }, "save_failed(roblox)"],
	["decision", { keyPrefix: "CKTxn_", nth: 2 }, "pending_recovery(roblox)"],
	["settle", { key: "Player_8", nth: 2 }, committed("Player_8")],
];

export = () => {
	describe('with api: "0.1", as in Baton 0.1,', () => {
		it("a trade returns an outcome table, and duplicate_id if its id is repeated", () => {
			agree(`${committed()} duplicate_id() 99`, (scene) => `${deal(scene)} ${deal(scene)} ${scene.a.data.coins}`);
		});

		it("a trade returns the outcome cancelled, or the error invalid_data or same_profile", () => {
			agree(`${textOf({ outcome: "cancelled" })} invalid_data() same_profile()`, (scene) => {
				const { host, a, b } = scene;
				const cancelled = shown(host.run(() => host.baton.trade(a, b, () => false)));
				return `${cancelled} ${deal(scene, math.huge)} ${deal({ ...scene, b: a })}`;
			});
		});

		it("a large trade that changes one side commits, and returns duplicate_id if its id is repeated", () => {
			agree(`${committed()} duplicate_id()`, ({ host, a, b }) => {
				for (const each of [a, b])
					host.change(each, (data) => ({ ...data, flags: { text: "x".rep(600_000) } }));
				const gift = () =>
					shown(host.run(() => host.baton.trade(a, b, (x, y) => [plus(x, 1), y], { id: "deal" })));
				return `${gift()} ${gift()}`;
			});
		});

		for (const [write, fault, answer] of FAILED_TRADES) {
			it(`a trade whose ${write} write fails returns that version's result`, () => {
				agree(answer, (scene) => {
					scene.host.fault({ ...fault, op: "UpdateAsync", effect: "failBefore" });
					return deal(scene);
				});
			});
		}

		it("a trade that another server has aborted returns trade_aborted", () => {
			agree("trade_aborted()", (scene) => {
				const { host } = scene;
				host.fault({ key: "Player_8", effect: "delay", seconds: 3, count: 1 });
				host.world.after(2, () => {
					const { key } = host.updates().find((call) => call.key?.sub(1, 6) === "CKTxn_")!;
					const store = host.world.store(host.driver.name);
					store.set(key!, { ...store.get<object>(key!), State: "Aborted" });
				});
				return deal(scene);
			});
		});

		it("a transaction returns true if committed, false if cancelled, and tx_aborted for invalid data", () => {
			agree("boolean:true boolean:false tx_aborted(invalid_data)", ({ host, a, b }) => {
				const results = host.run(() => [
					host.pay(a, b),
					host.baton.transaction([a, b], () => false),
					host.baton.transaction([a], (ctx) => ctx.set(a, plus(a.data, math.huge))),
				]);
				return results.map(shown).join(" ");
			});
		});

		it("an undecided transaction returns tx_unknown, as do saves and trades of its profiles", () => {
			agree("tx_unknown(roblox) ".rep(3), (scene) => {
				const { host, a, b } = scene;
				host.fault({ store: "CKMarkers", effect: "failBefore" });
				const paid = shown(host.run(() => host.pay(a, b)));
				return `${paid} ${shown(host.run(() => a.save()))} ${deal(scene)} `;
			});
		});

		it("a transaction throws if it is given the same profile twice", () => {
			agree("twice", ({ host, a }) => host.run(() => thrownBy(() => host.pay(a, a))).match("twice")[0] as string);
		});

		it("lockless returns the same handle for the same key, and one close frees the key", () => {
			agree("true true", ({ host }) => {
				const [first, second] = [host.bank(), host.bank()];
				host.run(() => second.close()).unwrap();
				return `${first === second} ${host.tryLoad("Bank").success}`;
			});
		});

		it("a load with waitForLock on another server ends the session with the reason handed_over", () => {
			agree("handed_over", ({ host, ended, build }) => {
				new MixedGame(host.world, build).attach().load(KEY, { waitForLock: true });
				return ended.join();
			});
		});

		it("restoreAt with a future time restores the newest version", () => {
			for (const build of ["0c1bb75", "today"] as const) {
				simulate({}, (world) => {
					const options = { backend: "Memory" as const, api: build === "today" ? "0.1" : undefined };
					const host = new MixedGame(world, build, options);
					host.release(host.load()).unwrap();
					same(shown(host.run(() => host.driver.restoreAt(KEY, 4e9))), textOf(DEFAULTS), build);
				});
			}
		});
	});

	describe("the exported DataDriver, trade and transaction", () => {
		it("return the result types of each driver's api option when both kinds of driver share a server", () => {
			play(({ server }) => {
				server.run(() => {
					const options = { defaults: DEFAULTS, platform: server.platform };
					const old = new DataDriver<Inventory>({ ...options, name: "Old", api: "0.1" });
					const [a, b] = [old.load("a").unwrap(), old.load("b").unwrap()];
					const c = new DataDriver({ ...options, name: "New" }).load("c").unwrap();
					const traded = trade(a, b, (x, y) => [x, y]).unwrap();
					expect(traded.outcome === "committed" && traded.id.size()).to.equal(36);
					expect(transaction([c, a], () => false).unwrap() === false).to.equal(true);
					expect(transaction([c], () => false).unwrap() === "cancelled").to.equal(true);
					expect(old instanceof DataDriver).to.equal(true);
				});
			});
		});

		it("DataDriver can be subclassed", () => {
			class Wallets extends DataDriver<Inventory> {
				public coinsOf(key: string): number {
					return this.load(key).unwrap().data.coins;
				}
			}
			play(({ server }) => {
				const wallets = server.run(
					() => new Wallets({ name: "Own", defaults: DEFAULTS, platform: server.platform }),
				);
				expect(server.run(() => wallets.coinsOf("a"))).to.equal(100);
			});
		});

		it("include the calling script's location in errors for invalid arguments", () => {
			play(({ server }) => {
				server.run(() => {
					const options = { name: "Old", defaults: DEFAULTS, platform: server.platform };
					const a = new DataDriver({ ...options, api: "0.1" }).load("a").unwrap();
					const misuses: ReadonlyArray<() => unknown> = [
						() => new DataDriver({ ...options, api: "0.3" as "0.1" }),
						() => new DataDriver({ ...options, name: "" }),
						() => trade(a, 5 as never, () => false),
						() => trade(a, a, () => false, { id: "" }),
						() => transaction([], () => false),
						() => transaction([a, a], () => false),
					];
					for (const misuse of misuses) expectText(thrownBy(misuse).split(": Baton: ")[0], "api01.spec:");
				});
			});
		});
	});
};
