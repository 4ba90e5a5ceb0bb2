import { httpBackend } from "../../../src/backend/http/http";
import { BatonError, ErrorType } from "../../../src/errors";
import { MemoryDriver } from "../../../src/handoff/memoryDriver";
import { MessageDriver } from "../../../src/handoff/messageDriver";
import { Migration } from "../../../src/record/migrations";
import { MARKER_STORE } from "../../../src/recovery/markerStore";
import { Result } from "../../../src/result";
import { trade } from "../../../src/transaction/trade";
import { World } from "../../../kit/cloud/world";
import { journalKeys, KEY_B, Market, open, payment, theJournal } from "../trade/market";
import { MIXED, TWO_LOCKED, withParties } from "../transaction/parties";
import { expectText, failureOf, thrownBy } from "../assertions";
import { Game, lockedRecord, play, playWith, recordOf, STORE } from "../game";

const NAME = "Baton: ";
const QUICK = { retryAttempts: 1, retryBase: 0.5 };

/** Makes an error come about in a world of its own, and hands it over. */
type Provocation = (hear: (cause: BatonError) => void) => World;

/** A call on a server with the record `stored` under "k"; a driver of its own where `migrations` are given. */
function called(
	call: (lobby: Game) => Result<unknown>,
	stored?: unknown,
	migrations?: ReadonlyArray<Migration>,
): Provocation {
	return (hear) =>
		playWith({ driver: migrations !== undefined ? { migrations } : undefined }, (lobby, world) => {
			if (stored !== undefined) world.store(STORE).set("k", stored);
			hear(failureOf(lobby.run(() => call(lobby))));
		});
}

const load = ({ driver }: Game): Result<unknown> => driver.load("k");
const pointing = recordOf(1, { Meta: { Turn: 1, Migrations: [], PendingTransaction: {} as never } });

/** The market's trade, after `prepare` has spoilt it. */
function traded(prepare: (market: Market, world: World) => Result<unknown>): Provocation {
	return (hear) => open((market, world) => hear(failureOf(prepare(market, world))));
}

/** Another server has the record of a participant. */
function steal(market: Market): void {
	const record = market.record(KEY_B)!;
	market.world
		.store(STORE)
		.set(KEY_B, { ...record, Lock: { ...record.Lock!, JobId: "elsewhere", Token: "x", Turn: 9 } });
}

/** Sends messages that cannot be applied until the record takes no more. */
function fillInbox(lobby: Game): Result<unknown> {
	const odd = lobby.newDriver({ name: "Full" }).message("odd", () => undefined as never);
	let sent: Result<unknown> = odd.send("k", 1);
	while (sent.success) sent = odd.send("k", 1);
	return sent;
}

/** How each kind of error comes about. */
const KINDS: Readonly<Record<ErrorType, Provocation>> = {
	roblox: (hear) =>
		play((lobby, world) => {
			world.faults.add({ service: "DataStore", effect: "failBefore" });
			hear(failureOf(lobby.server.run(() => load(lobby))));
		}),
	profile_locked: called(load, lockedRecord(1)),
	lock_lost: called((lobby) => {
		const profile = lobby.driver.load("k").unwrap();
		lobby.world.store(STORE).set("k", lockedRecord(1));
		profile.update(() => ({ coins: 1 })).unwrap();
		return profile.save();
	}),
	cancelled: called((lobby) =>
		lobby.driver
			.load("k")
			.unwrap()
			.edit(() => false),
	),
	already_loaded: called((lobby) => {
		load(lobby).unwrap();
		return load(lobby);
	}),
	profile_closed: called((lobby) => {
		lobby.driver.close().unwrap();
		return load(lobby);
	}),
	released: called(({ driver }) => {
		const profile = driver.load("k").unwrap();
		profile.release().unwrap();
		return profile.update((data) => data);
	}),
	player_left: called((lobby) => {
		const player = lobby.server.join(7);
		lobby.server.leave(player);
		return lobby.driver.waitForProfile(player);
	}),
	invalid_data: called(({ driver }) =>
		driver
			.load("k")
			.unwrap()
			.update(() => 5 as never),
	),
	invalid_key: called(({ driver }) => driver.load("")),
	invalid_record: called(load, "something else"),
	outdated: called(load, recordOf(1, { Meta: { Turn: 1, Migrations: ["new"] } })),
	migration_mismatch: called(load, recordOf(1, { Meta: { Turn: 1, Migrations: ["other"] } }), [
		{ name: "known", migrate: (data) => data },
	]),
	migration_failed: called(load, recordOf(1), [{ name: "broken", migrate: () => error("no") }]),
	unresolved_transaction: called(({ driver }) => driver.peek("k"), pointing),
	unknown_outcome: (hear) =>
		play((lobby, world) => {
			const { server, driver } = lobby;
			const profile = server.run(() => driver.load("k")).unwrap();
			lobby.set(profile, 1).unwrap();
			world.faults.add({ service: "DataStore", op: "UpdateAsync", server, effect: "loseAnswer", count: 1 });
			let released: Result<unknown> | undefined;
			server.spawn(() => (released = profile.release()));
			world.wait(0.3);
			const other = new Game(world);
			other.load("k");
			world.waitUntil(() => released !== undefined, 60);
			hear(failureOf(released!));
		}),
	same_profile: traded((market) => market.run(() => trade(market.a, market.a, payment))),
	busy: traded((market) => {
		market.begin();
		return market.pay();
	}),
	recovery_failed: called(load, pointing),
	aborted: (hear) =>
		withParties(TWO_LOCKED, (parties) => {
			parties.fault({ store: TWO_LOCKED[1].store, effect: "failBefore" });
			hear(failureOf(parties.run(QUICK)));
		}),
	undecided: (hear) =>
		withParties(TWO_LOCKED, (parties) => {
			parties.fault({ store: MARKER_STORE, op: "UpdateAsync", effect: "failBefore" });
			hear(failureOf(parties.run(QUICK)));
		}),
	tx_lock_lost: (hear) =>
		withParties(MIXED, (parties, [fresh], world) => {
			const { store, key } = MIXED[1];
			parties.fault({ store, key, durableOnly: true, nth: 2, effect: "failBefore", until: world.now() + 14 });
			parties.start();
			world.wait(1);
			const other = fresh.lockless(MIXED[1]);
			fresh.server.run(() => other.set("coins", 1)).unwrap();
			fresh.server.run(() => other.save()).unwrap();
			hear(failureOf(parties.answered()).cause!);
		}),
	tx_marker_invalid: (hear) =>
		play((lobby, world) => {
			const Pending = { Id: "tx", Data: { coins: 1 }, Migrations: [], JobId: "elsewhere" };
			world.store(STORE).set("k", recordOf(1, { Pending }));
			world.store(MARKER_STORE).set("tx", "something else");
			hear(failureOf(lobby.server.run(() => load(lobby))));
		}),
	lockless_locked: called(({ driver }) => {
		const profile = driver.lockless("k").unwrap();
		profile.increment("coins", 0).unwrap();
		return profile.save();
	}, lockedRecord(1)),
	inbox_full: called(fillInbox, recordOf(1)),
	not_found: called(({ driver }) => driver.restoreAt("k", 5)),
	unsupported: called((lobby) => {
		const backend = httpBackend({ url: "https://data.example.com" });
		return lobby.newDriver({ name: "Http", backend }).listVersions("k");
	}),
};

/** The same types where a trade answers them, with a cause and without. */
const OF_TRADES: ReadonlyArray<readonly [ErrorType, Provocation]> = [
	[
		"aborted",
		traded((market) => {
			steal(market);
			return market.pay();
		}),
	],
	[
		"aborted",
		traded((market, world) => {
			market.fault({ op: "UpdateAsync", durableOnly: true, nth: 2, count: 1, effect: "delay", seconds: 5 });
			const running = market.begin();
			world.waitUntil(() => journalKeys(world).size() === 1, 30);
			world.store(STORE).set(journalKeys(world)[0], { ...theJournal(world), State: "Aborted" });
			world.waitUntil(() => running.answer !== undefined, 60);
			return running.answer!;
		}),
	],
	[
		"undecided",
		traded((market) => {
			steal(market);
			market.fault({ op: "UpdateAsync", keyPrefix: "CKTxn_", nth: 2, effect: "failBefore" });
			return market.pay();
		}),
	],
];

/** Throws unless the text begins with Baton's name, and names it nowhere else. */
function judge(text: string): void {
	if (text.find(NAME, 1, true)[0] !== 1) error(`it does not begin with "${NAME}": ${text}`, 2);
	if (text.find(NAME, 2, true)[0] !== undefined) error(`it says "${NAME}" twice: ${text}`, 2);
}

/** Checks the message of an error and of each of its causes. */
function judgeAll(cause: BatonError): void {
	for (let each: BatonError | undefined = cause; each !== undefined; each = each.cause) judge(each.message);
}

export = () => {
	describe('error messages start with "Baton: ", exactly once', () => {
		const provocations = new Array<readonly [string, string, Provocation]>();
		for (const [kind, provoke] of pairs(KINDS as Readonly<Record<string, Provocation>>))
			provocations.push([kind, "", provoke]);
		OF_TRADES.forEach(([kind, provoke], index) => provocations.push([kind, ` of trade ${index + 1}`, provoke]));
		for (const [kind, where, provoke] of provocations) {
			it(`for an error of type ${kind}${where}, its causes and the warnings about it`, () => {
				let heard: BatonError | undefined;
				const world = provoke((cause) => (heard = cause));
				expect(heard?.type).to.equal(kind);
				judgeAll(heard!);
				for (const { warnings } of world.servers) {
					for (const text of warnings) if (text.find(NAME, 1, true)[0] !== 1) error(`a warning: ${text}`);
				}
			});
		}

		it("for errors of MessageDriver, MemoryDriver and the Http backend", () => {
			play(({ server }) => {
				const messages = new MessageDriver(server.platform, { retries: 0 });
				const map = new MemoryDriver<number>(server.platform, "map", { retries: 0 });
				const context = { platform: server.platform, store: "Http" };
				const backend = httpBackend({ url: "https://data.example.com", retries: 0 })(context);
				const calls = [
					() => messages.publish("", 1),
					() => messages.subscribe("", () => {}),
					() => messages.publish("news", 1),
					() => messages.subscribe("news", () => {}),
					() => map.set("", 1),
					() => map.set("k", 1),
					() => backend.read("k", true),
					() => backend.update("k", () => ({ report: 1 })),
				];
				server.partition();
				for (const call of calls) judgeAll(failureOf(server.run<Result<unknown>>(call)));
				expectText(
					thrownBy(() => httpBackend({ url: "nowhere" })),
					`${NAME}httpBackend`,
				);
			});
		});

		it("for a BatonError that a game's own backend creates", () => {
			judgeAll(new BatonError("roblox", "my service is down"));
			judgeAll(new BatonError("roblox", "Baton: a save failed: Baton: my service is down"));
		});

		it('recovery_failed also keeps the exact text "transaction recovery failed: malformed pending transaction"', () => {
			KINDS.recovery_failed((cause) =>
				expectText(cause.message, "transaction recovery failed: malformed pending transaction"),
			);
		});
	});
};
