import { ScanClock } from "../../../bench/scanClock";
import { measureScans } from "../../../bench/workloads/scans";
import { SeededRandom } from "../../../kit/cloud/random";
import { simulate } from "../../../kit/cloud/simulate";
import { Validator } from "../../../src/data/check/storable";
import { unescapeOdd } from "../../../src/data/oddValues";
import { LastLook, leastSkimmed } from "../../../src/dropIn/scans/lastLook";
import { Mirror } from "../../../src/dropIn/scans/mirror";
import { create } from "../../../src/dropIn/profileStore";
import { Scanner, scannerOf } from "../../../src/dropIn/scans/scanner";
import { ScannedSession } from "../../../src/dropIn/scannedSession";
import { ProfileStoreModule, StoreOfProfiles, StoreProfile } from "../../../src/dropIn/storeTypes";
import { expectText, must, same } from "../assertions";
import { canonical } from "./programs";

interface Item {
	count: number;
	odd?: unknown;
}

interface Data {
	coins: number;
	bag: Array<Item>;
	chest: Array<Item>;
}

type Profile = StoreProfile<Data>;

const itemsOf = (size: number): Array<Item> => table.create(size, 0).map(() => ({ count: 1 }));
const template = (): Data => ({ coins: 10, bag: itemsOf(20), chest: itemsOf(40) });

interface Scene {
	readonly ann: Profile;
	readonly bob: Profile;
	readonly library: ProfileStoreModule;
	readonly store: StoreOfProfiles<Data>;
	readonly scanner: Scanner;
	readonly warnings: ReadonlyArray<string>;
	readonly pause: (seconds: number) => void;
	/** Yields for one scan, and calls `between` in a frame after Ann's first read and before Bob's. */
	readonly scan: (between: () => void) => void;
}

/** Returns the data that the log and saves get for a profile. */
const committed = (profile: Profile): Data =>
	unescapeOdd((profile as unknown as { _baton: { session: ScannedSession } })._baton.session.core.latest()) as Data;

function expectCurrent(...profiles: Array<Profile>): void {
	for (const profile of profiles) same(canonical(committed(profile)), canonical(profile.Data), profile.Key);
}

/** Runs `body` on a server whose scans read Ann, and then Bob `gapFrames` later. */
function play(body: (scene: Scene) => void, gapFrames = 3): void {
	simulate({}, (world) => {
		const server = world.startServer();
		const clock = new ScanClock(server.platform.clock);
		const platform = { ...server.platform, clock: () => clock.now() };
		server.run(() => {
			const library = create(platform);
			const scanner = scannerOf(platform);
			const store = library.New("Players", template());
			let annReadIn = 0;
			const ann = store.StartSessionAsync("ann");
			for (const _ of $range(1, gapFrames)) {
				scanner.add({
					scan(pass, look) {
						annReadIn = pass;
						if (look?.least === undefined) clock.charge(0.03);
					},
					commit() {},
				});
			}
			const bob = store.StartSessionAsync("bob");
			const scan = (between: () => void): void => {
				scanner.awaitPass(scanner.nextPass());
				const pass = scanner.nextPass();
				server.spawn(() => {
					while (annReadIn < pass) platform.task.wait();
					between();
				});
				scanner.hurry();
				scanner.awaitPass(pass);
			};
			body({ ann, bob, library, store, scanner, warnings: server.warnings, pause: platform.task.wait, scan });
		});
	});
}

function pay(from: Profile, to: Profile): void {
	from.Data.coins -= 1;
	to.Data.coins += 1;
}

const TRANSFERS: Record<string, (ann: Data, bob: Data) => unknown> = {
	currency: (ann, bob) => [ann.coins--, bob.coins++],
	"a whole item of a large table": (ann, bob) => bob.chest.push(ann.chest.remove(3)!),
	"an item that another replaces": (ann, bob) => {
		bob.chest[0].count = 7;
		[ann.chest[0], bob.chest[0]] = [bob.chest[0], ann.chest[0]];
	},
	"a stack in a small bag": (ann, bob) => [ann.bag[5].count--, bob.bag[5].count++],
	"a stack whose table is replaced": (ann, bob) => [(ann.chest[5] = { count: 0 }), bob.chest[5].count++],
	"an item with NaN": (ann, bob) => [ann.chest.push({ count: 1, odd: 0 / 0 }), bob.chest.pop()],
	"an item with text like a marker": (ann, bob) => [
		ann.chest.push({ count: 1, odd: "\x01Baton:nan" }),
		bob.chest.pop(),
	],
};

export = () => {
	describe("rule S33: a scan that spans frames", () => {
		it("includes both halves of a transfer that is made during the scan", () =>
			play(({ ann, bob, scan }) => {
				for (const [, transfer] of pairs(TRANSFERS)) {
					ann.Data = template();
					bob.Data = template();
					scan(() => transfer(ann.Data, bob.Data));
					expectCurrent(ann, bob);
				}
			}));

		it("leaves a late change inside an item of a large table to the next scan, and warns with slow_scan", () =>
			play(({ ann, scan, warnings }) => {
				scan(() => [ann.Data.chest[5].count++, ann.Data.chest.pop()]);
				same(`${committed(ann).chest[5].count} of ${committed(ann).chest.size()}`, "1 of 39", "skimmed");
				scan(() => {});
				expectCurrent(ann);
				expectText(warnings.join(), "slow_scan", "a field inside an item");
			}));

		it("includes a purchase's id and its deeply nested goods together if the game calls Save", () =>
			play(({ ann, scan }) => {
				scan(() => [ann.Data.bag.push({ count: 1, odd: "purchase" }), ann.Data.chest[5].count++, ann.Save()]);
				expectCurrent(ann);
			}));

		it("includes a purchase's deeply nested goods if its id is written to RobloxMetaData", () =>
			play(({ ann, scan }) => {
				scan(() => [rawset(ann.RobloxMetaData, "purchase", 1), ann.Data.chest[5].count++]);
				expectCurrent(ann);
			}));

		it("includes a message's deeply nested goods if the message is marked as processed", () =>
			play(({ ann, store, scan, pause }) => {
				let markProcessed: (() => void) | undefined;
				ann.MessageHandler((_, processed) => (markProcessed = processed));
				store.MessageAsync("ann", {});
				pause(10);
				scan(() => [markProcessed!(), ann.Data.chest[5].count++]);
				expectCurrent(ann);
			}));

		it("includes a gift's nested goods and its purchase id in another profile if the game saves both", () =>
			play(({ ann, bob, scan }) => {
				scan(() => [
					bob.Data.bag.push({ count: 1, odd: "purchase" }),
					ann.Data.chest[5].count++,
					ann.Save(),
					bob.Save(),
				]);
				expectCurrent(ann, bob);
			}));

		it("includes a transfer to a player who joins during the scan", () =>
			play(({ ann, store, scan }) => {
				let cat: Profile | undefined;
				scan(() => {
					cat = store.StartSessionAsync("cat");
					pay(ann, cat);
				});
				must(cat !== undefined, "the load ended during the scan");
				expectCurrent(ann, cat);
			}, 30));

		it("includes a transfer made right after EndSession", () =>
			play(({ ann, bob, scan }) => {
				scan(() => [ann.EndSession(), pay(ann, bob)]);
				expectCurrent(ann, bob);
			}));

		it("keeps the contents of an ended profile's table that the game clears after it was read", () =>
			play(({ ann, scanner }) => {
				ann.EndSession();
				scanner.add({
					scan() {
						ann.Data.bag.clear();
					},
					commit() {},
				});
				scanner.hurry();
				scanner.awaitPass(scanner.nextPass());
				same(committed(ann).bag.size(), 20, "stacks");
			}));

		it("fires OnSave a second time in its last frame if ON_SAVE_BEFORE_SCAN is set", () =>
			play(({ ann, bob, library, scan }) => {
				let coins = 10;
				library.SetConstant("ON_SAVE_BEFORE_SCAN", 1);
				ann.OnSave.Connect(() => (ann.Data.coins = coins));
				scan(() => [coins--, bob.Data.coins++]);
				same(`${committed(ann).coins} ${committed(bob).coins}`, "9 11", "coins");
			}));

		it("skips a profile with an OnSave listener, which is scanned only for saves", () =>
			play(({ ann, scan }) => {
				ann.OnSave.Connect(() => {});
				scan(() => ann.Data.coins++);
				same(committed(ann).coins, 10, "coins");
			}));

		it("includes both halves of a transfer even if a log write makes it finish early", () =>
			play(({ ann, bob, scanner, scan }) => {
				scan(() => [pay(ann, bob), scanner.onCollect()]);
				expectCurrent(ann, bob);
			}));

		it("does not overwrite the result of a TradeAsync that runs during the scan", () =>
			play(({ ann, bob, store, scanner, scan, pause }) => {
				let answer: boolean | undefined;
				scan(() => {
					// A trade looks at the tables of every session, which the stand-ins do not have.
					scanner.sessions = scanner.sessions.filter((session) => session instanceof ScannedSession);
					pay(ann, bob);
					[answer] = store.TradeAsync([ann, bob], () => {
						ann.Data.chest[5].count -= 1;
						bob.Data.chest[5].count += 1;
						return true;
					});
				});
				pause(10);
				same(answer, true, "the answer");
				expectCurrent(ann, bob);
			}));

		it("warns and still covers the other profiles if rereading one in its last frame throws", () =>
			play(({ ann, bob, store, scanner, scan, warnings }) => {
				scanner.add({
					scan(_pass, look) {
						assert(look?.least === undefined, "broken");
					},
					commit() {},
				});
				const cat = store.StartSessionAsync("cat");
				scan(() => [pay(ann, bob), pay(bob, cat)]);
				expectCurrent(ann, bob, cat);
				expectText(warnings.join(), "background_error", "broken");
			}));

		it("never lets a crash split a transfer of currency, an item or a stack [long]", () => {
			const plan = { players: 12, stores: ["pets"], isOrdinary: false, frameBudget: 0.0006 } as const;
			const { tornCrashes, lookScans, lostSeconds } = measureScans({ ...plan, seed: 1, crashes: 3 });
			same(tornCrashes.currency + tornCrashes.item + tornCrashes.stack, 0, "splits");
			must(lookScans > 0 && lookScans <= 0.25, `a last look of ${lookScans} scans`);
			must(lostSeconds <= 4, `${lostSeconds} s lost`);
		});
	});

	describe("rule S33: the last frame of a long scan, which rereads all profiles,", () => {
		function mirrorOf(): [Mirror, Data] {
			const validator = new Validator();
			const validate = (data: object, before: object) => validator.validate(data, "data", before).ok;
			const mirror = new Mirror(template(), validate, () => {});
			return [mirror, mirror.open() as Data];
		}

		it("skips the inside of items only in the largest tables, as far as its time limit requires", () => {
			const sizes = [2000, 40, 200, 2100, 50];
			same(
				[0, 0.03, 0.1, 0.6, 1].map((share) => leastSkimmed(sizes, share)).join(),
				"32, 128, 1024, 2048, inf",
				"least",
			);
		});

		it("reads a profile in full if another scan has read it in the meantime", () => {
			const [mirror, live] = mirrorOf();
			const look = new LastLook();
			mirror.scan(live, look);
			live.chest[5].count = 2;
			mirror.scan(live);
			look.begin(1, 0);
			same(canonical(mirror.scan(live, look)), canonical(live), "the snapshot");
		});

		it("finds every insertion, replacement, removal and move, even in a table whose items it does not look into", () => {
			const random = new SeededRandom(1);
			const [mirror, live] = mirrorOf();
			const anyIndex = (): number => random.integer(0, live.chest.size() - 1);
			const changes: ReadonlyArray<(count: number) => unknown> = [
				(count) => live.chest.insert(anyIndex(), { count }),
				(count) => (live.chest[anyIndex()] = { count, odd: count % 10 === 0 ? 0 / 0 : [count] }),
				() => live.chest.push(live.chest.remove(anyIndex())!),
				() => live.bag.push(live.chest.remove(anyIndex())!),
				() => live.chest.sort((a, b) => a.count < b.count),
			];
			for (const round of $range(1, 150)) {
				const look = new LastLook();
				for (const item of live.chest) if (item.odd !== item.odd) item.odd = undefined;
				live.chest[anyIndex()].count = round;
				mirror.scan(live, look);
				for (const _ of $range(1, round % 4)) changes[random.integer(0, changes.size() - 1)](round);
				look.begin(1, 0);
				const snapshot = mirror.scan(live, look);
				same(canonical(unescapeOdd(snapshot)), canonical(live), `round ${round}`);
				same(mirror.scan(live), snapshot, "an idle scan");
			}
		});
	});
};
