import { Journal } from "../../../src/recovery/journal";
import { trade } from "../../../src/transaction/trade";
import { expectText, failureOf, must, same, textOf } from "../assertions";
import { Game, recordWith, STORE } from "../game";
import { journalKeys, Market, payment } from "../trade/market";
import { simulate } from "../../../kit/cloud/simulate";
import { Office } from "./office";

const DAY = 86_400;
const WRITES = 6;

/**
 * A server crashes at a write of a trade. Over a day later, a sweep runs while both players come back, `gap` seconds apart.
 * Answers to the desk get lost with the chance `trouble`.
 */
function sweepAround(nth: number, gap: number, isAfter: boolean, trouble = 0): void {
	const what = `write ${nth}, gap ${gap}, crash ${isAfter ? "after" : "before"}`;
	simulate({ seed: nth, maxSeconds: 3 * DAY }, (world) => {
		const market = new Market(world);
		market.atWrite(nth, isAfter ? "crashAfter" : "crashBefore");
		market.begin();
		world.waitUntil(() => !market.server.alive, 60);
		world.wait(DAY + 60);
		const office = new Office(world);
		const lobby = new Game(world).attach();
		for (const effect of ["loseAnswer", "failBefore", "landLate"] as const) {
			world.faults.add({ service: "Http", effect, chance: trouble, seconds: 3 });
		}
		const sweep = () => {
			while (!office.open.desk.sweep({ isDry: false }).success) office.machine.platform.task.wait(1);
		};
		let isDone = false;
		office.machine.spawn(() => {
			sweep();
			isDone = true;
		});
		const coming = [1, 2].map((user) => {
			world.wait(gap);
			return lobby.coming(user);
		});
		const [a, b] = coming.map((each) => each.wait(600).profile!);
		const coins = `${a.data.coins}/${b.data.coins}`;
		must(coins === "100/100" || coins === "90/110", `${what}: ${coins}`);
		// They trade on while the sweep still works on what the first trade has left.
		const again = lobby.run(() => trade(a, b, payment));
		must(again.success && again.value === "committed", `${what}: the next trade has failed`);
		world.waitUntil(() => isDone, 600);
		same(a.data.coins + b.data.coins, 200, `all coins, ${what}`);
		lobby.server.shutdown();
		world.wait(DAY + 60);
		world.faults.clear();
		office.machine.run(sweep);
		same(journalKeys(world).size(), 0, `journals left, ${what}`);
	});
}

export = () => {
	describe("baton sweep with undoDays", () => {
		it("removes the undo copies that are older than that, and nothing else", () => {
			simulate({ maxSeconds: 5 * DAY }, (world) => {
				const office = new Office(world);
				const store = world.store(STORE);
				const restore = (user: number) => {
					store.set(`Player_${user}`, recordWith({ coins: user }));
					world.wait(2);
					office.ask((desk) => desk.restore(user, world.cloudTime())).unwrap();
				};
				store.set("Player_1/CKUndo00000000", recordWith({}));
				restore(1);
				world.wait(3 * DAY);
				restore(2);
				const sweep = (isDry: boolean, undoDays?: number) =>
					office.ask((desk) => desk.sweep({ isDry, undoDays })).unwrap().undoCopies;
				same(`${sweep(false)} ${sweep(true, 2)} ${sweep(false, 2)} ${sweep(false, 2)}`, "nil 1 1 0", "copies");
				expectText(failureOf(office.ask((desk) => desk.undo(1))).message, "a sweep removed");
				office.ask((desk) => desk.undo(2)).unwrap();
				must(store.get("Player_1/CKUndo00000000") !== undefined, "a record with such a name is gone");
			});
		});
	});

	describe("baton sweep", () => {
		it("removes nothing that a returning player's recovery needs, and everything once it is unneeded [long]", () => {
			for (let nth = 1; nth <= WRITES; nth++) {
				for (const gap of [0, 0.3, 2]) sweepAround(nth, gap, true);
				sweepAround(nth, 0.1, false);
				for (const gap of [0.5, 5]) sweepAround(nth, gap, true, 0.1);
			}
		});

		it("keeps the journal of a trade whose players are offline, and all recent journals", () => {
			simulate({}, (world) => {
				const market = new Market(world);
				market.atWrite(4, "crashAfter");
				market.begin();
				world.waitUntil(() => !market.server.alive, 60);
				const office = new Office(world);
				const sweep = (isDry: boolean) => office.ask((desk) => desk.sweep({ isDry })).unwrap();
				same(sweep(false).young, 1, "young ones");
				world.wait(DAY + 60);
				const writes = market.writes();
				same(sweep(true).kept, 1, "kept ones");
				same(market.writes(), writes, "writes of a dry one");
				same(sweep(false).kept, 1, "kept ones");
				same(journalKeys(world).size(), 1, "journals");
			});
		});

		it("erases a removed player's data from a journal that the trade's partner still needs", () => {
			simulate({ maxSeconds: 3 * DAY }, (world) => {
				const market = new Market(world);
				market.atWrite(4, "crashAfter");
				market.begin();
				world.waitUntil(() => !market.server.alive, 60);
				world.wait(DAY + 60);
				const office = new Office(world);
				office.machine.run(() => office.machine.dataStores.GetDataStore(STORE).RemoveAsync("Player_1"));
				const copies = (isDry: boolean) => office.ask((desk) => desk.sweep({ isDry })).unwrap().copies;
				const copy = () =>
					textOf(world.store(STORE).get<Journal>(journalKeys(world)[0])!.Entries.Player_1.Data);
				same(copies(true), 1, "copies of a dry sweep");
				expectText(copy(), "90");
				same(copies(false), 1, "copies");
				same(copy(), "{}", "the copy");
				world.wait(DAY + 60);
				same(copies(false), 0, "copies of the next sweep");
				same(new Game(world).attach().joinUntilIn(2).profile.data.coins, 110, "the partner's coins");
			});
		});

		it("keeps a trade's journal if one of its records has the format of a newer Baton", () => {
			simulate({}, (world) => {
				const market = new Market(world);
				market.atWrite(4, "crashAfter");
				market.begin();
				world.waitUntil(() => !market.server.alive, 60);
				const store = world.store(STORE);
				for (const key of ["Player_1", "Player_2"]) store.set(key, { ...(store.get(key) as object), Newer: 1 });
				world.wait(DAY + 60);
				const office = new Office(world);
				same(office.ask((desk) => desk.sweep({ isDry: false })).unwrap().kept, 1, "kept ones");
				same(journalKeys(world).size(), 1, "journals");
			});
		});

		it("removes the old markers of aborted transactions, within its rate limit", () => {
			simulate({}, (world) => {
				const markers = world.store("CKMarkers");
				for (let id = 1; id <= 12; id++) markers.set(`tx${id}`, id > 9 ? "committed" : "aborted");
				world.wait(DAY + 60);
				markers.set("new", "aborted");
				const office = new Office(world);
				office.open.pace.perMinute = 60;
				const told = new Array<string>();
				const onProgress = (done: number, all: number) => told.push(`${done}/${all}`);
				const since = world.now();
				const swept = office.ask((desk) => desk.sweep({ isDry: false, onProgress })).unwrap();
				same(`${swept.markers} ${swept.kept} ${swept.young} ${swept.failed}`, "9 3 1 0", "what became of them");
				same(told[told.size() - 1], "13/13", "the last progress");
				must(world.now() - since >= office.cloud.requests.size() - 2, "there was more than a request a second");
				same(
					markers
						.keys()
						.filter((key) => key.sub(1, 2) !== "CK")
						.size(),
					4,
					"markers that are left",
				);
			});
		});
	});
};
