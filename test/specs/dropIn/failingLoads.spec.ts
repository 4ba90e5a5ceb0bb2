import { Fault } from "../../../kit/cloud/faults";
import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { create as profileService } from "../../../src/dropIn/profileService";
import { expectText, holds, must, same } from "../assertions";
import { Lobby } from "./lobby";

const CAUSE = "DataStoreService: InternalServerError: Something is wrong";
const OUTAGE: Fault = { service: "DataStore", effect: "failBefore", message: CAUSE };

const warningsOf = ({ server }: Lobby) => server.warnings.filter((text) => holds(text, "[load_failed]"));

/** Starts a load that the game cancels after `seconds`, or that has no `Cancel`. Does not yield. */
function startLoad({ server, store }: Lobby, seconds?: number): void {
	const cancelAt = server.world.now() + (seconds ?? 0);
	const params = seconds !== undefined ? { Cancel: () => server.world.now() >= cancelAt } : undefined;
	server.spawn(() => store.StartSessionAsync("a", params));
}

function withLobby(body: (lobby: Lobby, world: World) => void): void {
	simulate({}, (world) => body(new Lobby(world), world));
}

/** Returns how many threads a server starts while so many loads wait through an outage of 90 s. */
function threadsFor(loads: number): number {
	let threads = 0;
	simulate({ switches: { otherPlayers: 1000 } }, (world) => {
		const { server, store } = new Lobby(world);
		for (const user of $range(1, loads)) server.join(user);
		const tasks = server.platform.task as Writable<typeof server.platform.task>;
		const start = tasks.spawn;
		tasks.spawn = ((...args: Parameters<typeof start>) => {
			threads += 1;
			return start(...args);
		}) as typeof start;
		world.faults.add(OUTAGE);
		for (const index of $range(1, loads)) server.spawn(() => store.StartSessionAsync(`${index}`));
		world.wait(90);
	});
	return threads;
}

export = () => {
	it("the threads of a drop-in in an outage grow linearly with its waiting loads", () => {
		const [few, many] = [threadsFor(10), threadsFor(100)];
		must(few > 100 && many < 12 * few, `10 loads start ${few} threads, and 100 start ${many}`);
	});

	describe("a drop-in logs load_failed once, with the cause", () => {
		for (const [cancelSeconds] of [[undefined], [math.huge]]) {
			it(`after two minutes of failing requests, ${cancelSeconds === undefined ? "at its timeout" : "without a timeout"}`, () => {
				withLobby((lobby, world) => {
					world.faults.add(OUTAGE);
					startLoad(lobby, cancelSeconds);
					world.wait(115);
					same(warningsOf(lobby).size(), 0, "the number of early warnings");
					world.wait(6);
					expectText(warningsOf(lobby)[0], '"a" in store "Players"', CAUSE);
					world.wait(600);
					same(warningsOf(lobby).size(), 1, "the number of warnings");
				});
			});
		}

		it("in ProfileService's API", () => {
			withLobby((lobby, world) => {
				const { server } = lobby;
				world.faults.add(OUTAGE);
				server.spawn(() => profileService(server.platform).GetProfileStore("Other", {}).LoadProfileAsync("a"));
				world.wait(400);
				same(warningsOf(lobby).size(), 1, "the number of warnings");
				expectText(warningsOf(lobby)[0], 'store "Other"', CAUSE);
			});
		});

		it("if its requests hang", () => {
			withLobby((lobby, world) => {
				world.faults.add({ service: "DataStore", effect: "hang" });
				startLoad(lobby);
				world.wait(400);
				same(warningsOf(lobby).size(), 1, "the number of warnings");
				expectText(warningsOf(lobby)[0], "got no response");
			});
		});

		it("if it is cancelled after 30 s", () => {
			withLobby((lobby, world) => {
				world.faults.add(OUTAGE);
				startLoad(lobby, 31);
				world.wait(60);
				expectText(warningsOf(lobby)[0], CAUSE);
			});
		});

		it("if only a crashed server's log fails", () => {
			withLobby((first, world) => {
				first.start().Data.coins = 5;
				const lobby = first.crash();
				world.faults.add({ ...OUTAGE, store: "CKTails", key: first.server.jobId });
				startLoad(lobby);
				world.wait(400);
				same(warningsOf(lobby).size(), 1, "the number of warnings");
				expectText(warningsOf(lobby)[0], "CKTails", CAUSE);
			});
		});

		it("if it waits for the failing release of the same player", () => {
			withLobby((lobby, world) => {
				const profile = lobby.start();
				world.faults.add(OUTAGE);
				lobby.server.run(() => profile.EndSession());
				startLoad(lobby);
				world.wait(400);
				same(warningsOf(lobby).size(), 1, "the number of warnings");
			});
		});
	});

	describe("a drop-in does not log load_failed", () => {
		const QUIET: ReadonlyArray<readonly [string, (lobby: Lobby, world: World) => void]> = [
			[
				"if the load succeeds after an outage of 100 s",
				(lobby, world) => {
					world.faults.add({ ...OUTAGE, until: 100 });
					startLoad(lobby);
				},
			],
			[
				"if the player leaves after 20 s",
				(lobby, world) => {
					world.faults.add(OUTAGE);
					startLoad(lobby, 20);
				},
			],
			[
				"if the server shuts down",
				(lobby, world) => {
					world.faults.add(OUTAGE);
					startLoad(lobby);
					world.wait(60);
					lobby.server.shutdown();
				},
			],
			[
				"if the load only waits for a lock, while another key fails",
				(lobby, world) => {
					const { server } = lobby;
					const holder = new Lobby(world);
					holder.start();
					const other = lobby.start("b");
					world.faults.add({ ...OUTAGE, key: "b" });
					server.run(() => other.EndSession());
					world.faults.add({ ...OUTAGE, server: holder.server, store: "Players" });
					startLoad(lobby, 300);
				},
			],
		];
		for (const [when, begin] of QUIET) {
			it(when, () => {
				withLobby((lobby, world) => {
					begin(lobby, world);
					world.wait(400);
					same(warningsOf(lobby).join(), "", "the warnings");
				});
			});
		}
	});
};
