import { simulate } from "../kit/cloud/simulate";
import { TraceFilter } from "../kit/cloud/trace";
import { World } from "../kit/cloud/world";
import { DataDriver, transaction } from "../src";
import { LINES_MAP } from "../src/lockless/lockQueue";
import { Platform } from "../src/platform/platform";
import { Cell, Row } from "./cell";

/** Players who pay into one guild bank of 1 KB, all beginning in the same frame. */
export interface Crowd {
	readonly servers: number;
	/** On each server. */
	readonly players: number;
	/** For how long each pays again without a pause. Default: each pays once. */
	readonly seconds?: number;
}

/** How a crowd fared. Times are virtual seconds of one call; requests are for each committed transaction. */
export interface CrowdFigures {
	readonly committed: number;
	readonly failed: number;
	readonly p95: number;
	readonly longest: number;
	readonly updates: number;
	readonly reads: number;
	/** Calls of MemoryStore for the line of servers. */
	readonly memory: number;
}

const CROWDS: ReadonlyArray<Crowd & Omit<Row, "part">> = [
	{ id: "bank-20", title: "20 players of one server", servers: 1, players: 20 },
	{ id: "bank-200", title: "200 players on 10 servers", servers: 10, players: 20 },
	{ id: "bank-10-busy", title: "10 servers, 3 min without a pause", servers: 10, players: 1, seconds: 180 },
	{ id: "bank-50-busy", title: "50 servers, 3 min without a pause", servers: 50, players: 1, seconds: 180 },
];

export const sharedKeyRows: ReadonlyArray<Row> = CROWDS.map(({ id, title }) => ({ id, part: "shared", title }));

interface Bank {
	readonly coins: number;
	readonly motto: string;
}

function openBanks(platform: Platform): DataDriver<Bank> {
	return new DataDriver({ name: "Guilds", defaults: { coins: 0, motto: string.rep("x", 1000) }, platform });
}

function play(world: World, { servers, players, seconds = 0 }: Crowd): CrowdFigures {
	const since = world.now() + 15;
	const waits = new Array<number>();
	let [committed, running] = [0, servers * players];
	for (let index = 0; index < servers; index++) {
		const server = world.startServer();
		const { platform } = server;
		const purses = server.run(() => new DataDriver({ name: "Players", defaults: { coins: 1000 }, platform }));
		const banks = server.run(() => openBanks(platform));
		server.run(() => purses.attach());
		const pay = (player: Player): void => {
			const [purse, bank] = [purses.waitForProfile(player).unwrap(), banks.lockless("Guild").unwrap()];
			platform.task.wait(since - world.now());
			do {
				const began = world.now();
				const result = transaction([purse, bank], (ctx) => {
					ctx.set(purse, { coins: ctx.get(purse).coins - 1 });
					ctx.set(bank, { ...ctx.get(bank), coins: ctx.get(bank).coins + 1 });
				});
				waits.push(world.now() - began);
				if (result.success) committed += 1;
				else platform.task.wait();
			} while (world.now() < since + seconds);
			running -= 1;
		};
		for (let seat = 1; seat <= players; seat++) {
			const player = server.join(index * players + seat);
			server.spawn(() => pay(player));
		}
	}
	world.waitUntil(() => running === 0, seconds + 300);
	const each = (filter: TraceFilter): number => world.trace.count({ ...filter, since }) / committed;
	waits.sort((a, b) => a < b);
	const figures: CrowdFigures = {
		committed,
		failed: waits.size() - committed,
		p95: waits[math.ceil(waits.size() * 0.95) - 1],
		longest: waits[waits.size() - 1],
		updates: each({ service: "DataStore", op: "UpdateAsync" }),
		reads: each({ service: "DataStore", op: "GetAsync" }),
		memory: each({ service: "MemoryStore", store: LINES_MAP }),
	};
	const auditor = world.startServer();
	const stored = auditor.run(() => openBanks(auditor.platform).peek("Guild")).unwrap()?.coins;
	if (stored !== committed) error(`the bank has ${stored} coins after ${committed} commits`);
	return figures;
}

/** Plays a crowd with live latencies. Throws if the bank's sum is wrong. */
export function measureCrowd(crowd: Crowd, seed: number): CrowdFigures {
	let figures: CrowdFigures | undefined;
	simulate({ profile: "live", seed }, (world) => {
		figures = play(world, crowd);
	});
	return figures!;
}

/** Plays every row. Only Baton has transactions. */
export function measureSharedKey(seed: number, libraries: ReadonlyArray<string>, emit: (cell: Cell) => void): void {
	for (const crowd of CROWDS) {
		const { committed, failed, p95, longest, updates, reads, memory } = measureCrowd(crowd, seed);
		const waits = string.format("p95 %.1f s, at most %.1f s", p95, longest);
		const cost = string.format("%.1f updates, %.1f reads, %.1f MemoryStore", updates, reads, memory);
		const text = `${committed} commit, ${failed} fail; ${waits}; each ${cost}`;
		for (const library of libraries)
			emit({ row: crowd.id, library, text: library === "Baton" ? text : "no shared keys" });
	}
}
