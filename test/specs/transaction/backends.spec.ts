import { Backend } from "../../../src/backend/backend";
import { BackendFactory } from "../../../src/backend/factory";
import { httpBackend } from "../../../src/backend/http/http";
import { memoryBackend } from "../../../src/backend/memory";
import { MemoryRecords } from "../../../src/backend/memoryRecords";
import { DataDriver } from "../../../src/driver/dataDriver";
import { DriverOptions, StudioMode } from "../../../src/driver/options";
import { Profile } from "../../../src/session/profile";
import { LocklessProfile } from "../../../src/lockless/locklessProfile";
import { err, Result } from "../../../src/result";
import { BatonError } from "../../../src/errors";
import { MARKER_STORE } from "../../../src/recovery/markerStore";
import { transaction } from "../../../src/transaction/transaction";
import { TransactionOutcome } from "../../../src/transaction/options";
import { Server, ServerOptions } from "../../../kit/cloud/server";
import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { GOOD_SERVERS, realBackend } from "../backend/realServers";
import { RecordServer } from "../backend/recordServer";
import { failureOf, holds, must } from "../assertions";
import { startWebServer } from "../host";

const URL = "https://data.example.com/v1";

interface Coins {
	readonly coins: number;
}

/** A server with two drivers over some backend. */
class Shop {
	public readonly server: Server;
	public readonly players: DataDriver<Coins>;
	public readonly guilds: DataDriver<Coins>;

	public constructor(
		world: World,
		options: Partial<DriverOptions<Coins>>,
		guildOptions: Partial<DriverOptions<Coins>> = {},
		serverOptions?: ServerOptions,
	) {
		this.server = world.startServer(serverOptions);
		const { platform } = this.server;
		const open = (name: string, more: Partial<DriverOptions<Coins>>) =>
			this.server.run(() => new DataDriver<Coins>({ name, defaults: { coins: 100 }, platform, ...more }));
		this.players = open("Players", options);
		this.guilds = open("Guilds", { ...options, ...guildOptions });
	}

	public player(): Profile<Coins> {
		return this.server.run(() => this.players.load("A")).unwrap();
	}

	public guild(): LocklessProfile<Coins> {
		return this.server.run(() => this.guilds.lockless("G")).unwrap();
	}

	public pay(player: Profile<Coins>, guild: LocklessProfile<Coins>): Result<TransactionOutcome> {
		return this.server.run(() =>
			transaction([player, guild], (ctx) => {
				ctx.set(player, { coins: ctx.get(player).coins - 30 });
				ctx.set(guild, { coins: ctx.get(guild).coins + 30 });
			}),
		);
	}

	/** What a reader of either kind finds, as `player/guild`. */
	public seen(): string {
		const guild = this.guild();
		const found = this.server.run(() => guild.fetch()).unwrap().coins;
		return `${this.player().data.coins}/${found}`;
	}

	public close(): void {
		this.server.run(() => this.players.close());
		this.server.run(() => this.guilds.close());
	}
}

/** Answers errors from the write on that `goesOn` is false for. */
function failing(factory: BackendFactory, goesOn: (nth: number) => boolean): BackendFactory {
	let writes = 0;
	return (context) => {
		const backend = factory(context);
		const gone = (): BatonError => new BatonError("roblox", "the server is gone", { retryable: true });
		const cut: Backend = {
			name: backend.name,
			hasStoreTime: backend.hasStoreTime,
			read(key, fresh) {
				return backend.read(key, fresh);
			},
			update(key, transform) {
				let counts = false;
				const answer = backend.update(key, (value, info) => {
					const change = transform(value, info);
					if (change.write === undefined || holds(key, "CKProbe")) return change;
					counts = true;
					return goesOn(writes + 1) ? change : { report: change.report };
				});
				if (!counts) return answer;
				writes += 1;
				return goesOn(writes) ? answer : err(gone());
			},
		};
		if (backend.remove === undefined) return cut;
		return {
			...cut,
			remove(key) {
				return backend.remove!(key);
			},
		};
	};
}

/** Load's lock, then: the guild's lock, both prepares, the marker. */
const BEFORE = 1;

/** A transaction that is cut after `writes` of its own, and what a fresh server finds. */
function cut(world: World, factory: BackendFactory, writes: number): string {
	const broken = failing(factory, (nth) => nth <= BEFORE + writes);
	const first = new Shop(world, { backend: broken, lockTtlSeconds: 1, lockSkewSeconds: 0 });
	const [player, guild] = [first.player(), first.guild()];
	let answer: Result<TransactionOutcome> | undefined;
	first.server.spawn(() => {
		answer = transaction(
			[player, guild],
			(ctx) => {
				ctx.set(player, { coins: ctx.get(player).coins - 30 });
				ctx.set(guild, { coins: ctx.get(guild).coins + 30 });
			},
			{ retryAttempts: 1 },
		);
	});
	world.waitUntil(() => answer !== undefined, 60);
	first.server.crash();
	world.wait(100);
	const second = new Shop(world, { backend: factory, lockTtlSeconds: 1, lockSkewSeconds: 0 });
	const seen = second.seen();
	second.close();
	const third = new Shop(world, { backend: factory });
	must(third.seen() === seen, "the outcome has flipped");
	if (answer!.success) must(seen === "70/130", `it answered ${answer!.value}`);
	else must(answer!.error.type === "undecided" || seen === "100/100", `it answered ${answer!.error}`);
	return seen;
}

function outcomeAfter(writes: number): string {
	return writes < 4 ? "100/100" : "70/130";
}

export = () => {
	describe("a transaction stays atomic on other backends if it is interrupted after any write", () => {
		it("Memory, shared by two servers", () => {
			for (let writes = 0; writes <= 5; writes++) {
				simulate({ seed: 1 }, (world) => {
					// One factory: the markers' place is that of the records.
					expect(cut(world, memoryBackend(new MemoryRecords()), writes)).to.equal(outcomeAfter(writes));
				});
			}
		});

		for (const remove of [true, false]) {
			it(`Http, with preconditions enforced, ${remove ? "with" : "without"} DELETE`, () => {
				for (let writes = 0; writes <= 5; writes++) {
					simulate({ seed: 1 }, (world) => {
						const api = new RecordServer();
						world.services.web.serve(URL, api.handle);
						expect(cut(world, httpBackend({ url: URL, remove }), writes)).to.equal(outcomeAfter(writes));
					});
				}
			});
		}

		for (const kind of GOOD_SERVERS) {
			it(`Http over real HTTP: ${kind} [long]`, () => {
				for (let writes = 0; writes <= 5; writes++) {
					const url = startWebServer(kind);
					simulate({ seed: 1 }, (world) => {
						expect(cut(world, realBackend(world, url), writes)).to.equal(outcomeAfter(writes));
					});
				}
			});
		}

		it("it aborts and leaves the profiles usable if a real HTTP marker store ignores preconditions", () => {
			const url = startWebServer("ignoring");
			simulate({ seed: 1 }, (world) => failsClosed(world, httpBackend({ url })));
		});

		it("it aborts and leaves the profiles usable if the marker store ignores preconditions", () => {
			simulate({ seed: 1 }, (world) => {
				const api = new RecordServer({ ignoresIfMatch: true, ignoresIfNoneMatch: true });
				world.services.web.serve(URL, api.handle);
				failsClosed(world, httpBackend({ url: URL }));
			});
		});
	});

	describe("a backend without deletion or timestamps", () => {
		it("the marker is removed if DELETE is supported, and is otherwise harmless", () => {
			for (const remove of [true, false]) {
				simulate({ seed: 1 }, (world) => {
					const api = new RecordServer();
					world.services.web.serve(URL, api.handle);
					const shop = new Shop(world, { backend: httpBackend({ url: URL, remove }) });
					const [player, guild] = [shop.player(), shop.guild()];
					for (const round of [1, 2, 3]) {
						must(shop.pay(player, guild).unwrap() === "committed", `round ${round} was not committed`);
					}
					shop.close();
					world.wait(5);
					let markers = 0;
					for (const [path] of api.records) {
						if (!holds(path, `/${MARKER_STORE}/`)) continue;
						if (!holds(path, "CKProbe")) markers += 1;
					}
					expect(markers).to.equal(remove ? 0 : 3);
					expect(new Shop(world, { backend: httpBackend({ url: URL, remove }) }).seen()).to.equal("10/190");
				});
			}
		});
	});

	describe("Studio", () => {
		const studio: ServerOptions = { isStudio: true };
		for (const mode of ["separate", "live", "memory"] as ReadonlyArray<StudioMode>) {
			it(`${mode}: a transaction works, and its marker is kept where the records are`, () => {
				simulate({ seed: 1 }, (world) => {
					const shop = new Shop(world, { studio: mode }, {}, studio);
					const [player, guild] = [shop.player(), shop.guild()];
					const since = world.now();
					expect(shop.pay(player, guild).unwrap()).to.equal("committed");
					const inScope = (scope: string) => world.store(MARKER_STORE, scope).keys().size();
					expect(inScope("Studio")).to.equal(mode === "separate" ? 1 : 0);
					expect(inScope("global")).to.equal(mode === "live" ? 1 : 0);
					if (mode === "memory") {
						expect(world.trace.count({ service: "DataStore", since })).to.equal(0);
					}
				});
			});
		}

		it("without DataStore access, records and markers are kept in memory, with one warning", () => {
			const unknown = "502: API Services rejected request with error. HTTP 404 (Not Found)";
			for (const apiAccess of [false, true]) {
				simulate({ seed: 1 }, (world) => {
					if (apiAccess) world.faults.add({ service: "DataStore", effect: "failBefore", message: unknown });
					const shop = new Shop(world, {}, {}, { isStudio: true, apiAccess });
					const [player, guild] = [shop.player(), shop.guild()];
					expect(shop.pay(player, guild).unwrap()).to.equal("committed");
					expect(player.data.coins).to.equal(70);
					expect(shop.server.run(() => guild.fetch()).unwrap().coins).to.equal(130);
					const told = shop.server.warnings.join("; ");
					must(shop.server.warnings.size() === 1, `it warned ${shop.server.warnings.size()} times: ${told}`);
				});
			}
		});

		it("rule 6.1: drivers with different Studio modes use separate marker stores, even on a custom backend", () => {
			for (const backend of ["DataStore", memoryBackend(new MemoryRecords())] as const) {
				simulate({ seed: 1 }, (world) => {
					const shop = new Shop(world, { backend, studio: "separate" }, { studio: "live" }, studio);
					const [player, guild] = [shop.player(), shop.guild()];
					const [isOk, why] = shop.server.run(() => {
						const [worked, thrown] = pcall(() => transaction([player, guild], () => {}));
						return [worked, tostring(thrown)] as const;
					});
					must(!isOk && holds(why, "markers"), `it did not throw: ${why}`);
				});
			}
		});
	});
};

/** Records in the data stores, markers where nothing can be decided. */
function failsClosed(world: World, markers: BackendFactory): void {
	const shop = new Shop(world, { markers });
	const [player, guild] = [shop.player(), shop.guild()];
	const problem = failureOf(shop.pay(player, guild));
	must(problem.type === "aborted", `it answered ${problem.type}`);
	must(problem.cause?.type === "roblox", `the cause is ${problem.cause?.type}`);
	shop.server.run(() => player.update(({ coins }) => ({ coins: coins + 1 }))).unwrap();
	shop.server.run(() => guild.increment("coins", 1)).unwrap();
	shop.close();
	for (const [store, key] of [
		["Players", "A"],
		["Guilds", "G"],
	]) {
		const { coins } = (world.store(store).get(key) as { Data: Coins }).Data;
		must(coins === 101, `${key} has ${coins} coins`);
	}
}
