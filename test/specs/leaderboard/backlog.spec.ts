import { simulate } from "../../../kit/cloud/simulate";
import { leaderboard } from "../../../src";
import { ROSTER_NAME } from "../../../src/wal/roster";
import { must, same } from "../assertions";
import { Coins, Game, STORE } from "../game";

interface Backlog {
	readonly boards: number;
	readonly drivers?: number;
	/** The players who stay on the server, and so raise its budget. */
	readonly stayers: number;
	readonly visitors: number;
	/** The game's own ordered writes per minute. */
	readonly ownWrites?: number;
}

const OUTAGE_SECONDS = 300;

/**
 * Lets the visitors earn coins and leave while writes of the boards fail. Throws unless all scores are stored within
 * `seconds` of the outage's end, and the requests then stop.
 */
function drain({ boards, drivers = 1, stayers, visitors, ownWrites }: Backlog, seconds: number): void {
	simulate({ switches: { otherPlayers: 1000 } }, (world) => {
		const first = new Game(world);
		const { server } = first;
		const games = [first];
		while (games.size() < drivers) games.push(first.another(`Other${games.size()}`));
		const names = new Array<string>();
		for (const each of games) {
			for (const index of $range(1, boards)) {
				const name = `${each.driver.name}Board${index}`;
				names.push(name);
				each.run(() => leaderboard(each.driver, name, ({ coins }: Coins) => coins));
			}
			each.attach();
		}
		for (const index of $range(1, stayers)) first.join(1000 + index);
		world.wait(120);

		const own = server.platform.dataStores.GetOrderedDataStore("Own");
		const writeOwn = (): void => {
			server.task.delay(60 / ownWrites!, writeOwn);
			pcall(() => own.SetAsync(`${math.floor(world.now()) % 100}`, 1));
		};
		if (ownWrites !== undefined) server.spawn(writeOwn);
		const endsAt = world.now() + OUTAGE_SECONDS;
		for (const store of names)
			world.faults.add({ service: "DataStore", store, effect: "failBefore", until: endsAt });
		for (const user of $range(1, visitors)) {
			const player = server.join(user);
			for (const each of games) each.set(each.profile(player), 10).unwrap();
			server.leave(player);
			world.wait(OUTAGE_SECONDS / visitors / 2);
		}
		world.wait(endsAt + seconds - world.now());

		const stored = new Set<string>();
		for (const { store = "", key } of world.trace.select({ op: "SetAsync", wrote: true }))
			if (names.includes(store) && key !== undefined) stored.add(`${store} ${key}`);
		same(stored.size(), names.size() * (visitors + stayers), "the number of stored scores");
		// A failed write is checked once more, two minutes later.
		world.wait(600);
		const since = world.now();
		world.wait(600);
		for (const { store = "", key } of world.trace.select({ service: "DataStore", since })) {
			const isOfVisitor = (tonumber(key?.match("^Player_(%d+)$")[0]) ?? math.huge) <= visitors;
			must(!isOfVisitor, `"${key}" in store "${store}" is still requested`);
		}
		must(world.trace.count({ store: ROSTER_NAME, since, outcome: "ok" }) > 0, "the server has stopped");
	});
}

export = () => {
	describe("the scores that failed in an outage are stored, and their requests then stop", () => {
		it("with two boards on a small server", () => drain({ boards: 2, stayers: 1, visitors: 60 }, 400));

		it("with more boards than Roblox's queue has places [long]", () =>
			drain({ boards: 40, stayers: 1, visitors: 10 }, 1200));

		it("with the boards of three drivers [long]", () =>
			drain({ boards: 2, drivers: 3, stayers: 0, visitors: 60 }, 1200));

		it("while the game uses most of the budget itself [long]", () =>
			drain({ boards: 4, stayers: 1, visitors: 60, ownWrites: 24 }, 2400));

		it("within 2 s per player on a server whose budget suffices [long]", () =>
			drain({ boards: 5, stayers: 40, visitors: 10 }, 2 * 50 + 5));
	});

	it("a single failed score is retried within seconds, however many boards there are", () => {
		simulate({}, (world) => {
			const lobby = new Game(world);
			for (const index of $range(1, 10))
				lobby.run(() => leaderboard(lobby.driver, `Board${index}`, ({ coins }) => coins));
			const { player } = lobby.attach().join();
			world.faults.add({ service: "DataStore", store: "Board1", effect: "failBefore", count: 1 });
			lobby.server.leave(player);
			world.wait(5);
			same(world.trace.count({ store: "Board1", wrote: true }), 1, "the stored writes");
		});
	});

	it("a score that is stored after its timeout is not written again", () => {
		simulate({}, (world) => {
			const lobby = new Game(world);
			for (const name of ["Slow", "Quick"])
				lobby.run(() => leaderboard(lobby.driver, name, ({ coins }) => coins));
			const { player, profile } = lobby.attach().join();
			world.faults.add({ service: "DataStore", store: "Slow", effect: "delay", seconds: 30.5 });
			lobby.set(profile, 10).unwrap();
			lobby.server.leave(player);
			world.wait(900);
			for (const store of ["Slow", "Quick"]) same(world.trace.count({ store }), 1, `the writes of ${store}`);
			same(world.trace.count({ store: STORE, since: 300 }), 0, "the later requests for the record");
		});
	});
};
