import { StudioMode } from "../../../src/driver/options";
import { Switches } from "../../../kit/cloud/switches";
import { World } from "../../../kit/cloud/world";
import { ServerOptions } from "../../../kit/cloud/server";
import { expectText, failureOf, holds, thrownBy } from "../assertions";
import { Game, KEY, lockedRecord, play, playWith, recordOf, STORE } from "../game";
const STUDIO: ServerOptions = { isStudio: true };

/** Every wording of "Studio may not reach the stores" that is known. */
const WORDINGS: ReadonlyArray<string> = [
	"403: Cannot write to DataStore from studio if API access is not enabled.",
	"403: Can't write to DataStore from Studio because API access is not enabled.",
	"Cannot write to DataStore from studio if API access is not enabled.",
	"DataStoreService: StudioAccessToApisNotAllowed: Studio access to APIs is not allowed. API: UpdateAsync, Data Store: PlayerData",
	"StudioAccessToApisNotAllowed: Studio access to APIs is not allowed.",
	"502: API Services rejected request with error. HTTP 403 (Forbidden)",
	"You must publish this place to the web to access DataStore.",
	"502: API Services rejected request with error. Error code: 30 Reason: The provided universe is not valid.",
	"502: API Services rejected request with error. HTTP 404 (Not Found)",
	"HTTP 404 (Not Found)",
];

/** Plays a session that must be kept in memory: in, earn, out, in again; told once. */
function expectMemory(lobby: Game, world: World): void {
	const first = lobby.join(7);
	lobby.set(first.profile, 5).unwrap();
	lobby.join(8);
	lobby.server.leave(first.player);
	world.wait(1);
	const again = lobby.join(7).profile.data.coins;
	if (again !== 5) error(`${again} coins after the rejoin`, 2);
	const seen = lobby.run(() => lobby.driver.peek(KEY)).unwrap()?.coins;
	if (seen !== 5) error(`peek shows ${seen}`, 2);
	lobby.run(() => lobby.driver.saveAll()).unwrap();
	const told = lobby.server.warnings.filter((text) => holds(text, "[studio_in_memory]"));
	if (told.size() !== 1) error(`told ${told.size()} times`, 2);
	expectText(told[0], STORE, "API Services");
	if (lobby.server.kicks.size() > 0) error("a player was kicked", 2);
	if (world.store(STORE).keys().size() + world.store(STORE, "Studio").keys().size() > 0) error("stored", 2);
}

export = () => {
	describe("by default Studio keeps its own data, in scope Studio of the same store", () => {
		it("a play test neither touches nor locks a live profile, and sees none of it", () => {
			playWith({ server: STUDIO }, (lobby, world) => {
				world.store(STORE).set(KEY, lockedRecord(50));
				const version = world.store(STORE).info(KEY)!.version;
				const { player, profile } = lobby.join(7);
				expect(profile.data.coins).to.equal(0);
				lobby.set(profile, 3);
				lobby.server.leave(player);
				world.wait(2);
				expect(world.store(STORE).info(KEY)!.version).to.equal(version);
				expect((lobby.record(KEY, "Studio")!.Data as { coins: number }).coins).to.equal(3);
				expect(lobby.server.warnings.size()).to.equal(0);
			});
		});

		it("a play test immediately takes over a lock that the previous play test left behind", () => {
			playWith({ server: STUDIO }, (lobby, world) => {
				const { profile } = lobby.join(7);
				lobby.set(profile, 3);
				lobby.save(profile).unwrap();
				const left = lobby.record(KEY, "Studio")!.Lock!;
				lobby.server.crash();
				const second = new Game(world, { server: STUDIO }).attach();
				const since = world.now();
				expect(second.join(7).profile.data.coins).to.equal(3);
				expect(world.now() - since < 0.3).to.equal(true);
				const taken = second.record(KEY, "Studio")!.Lock!;
				expect(left.JobId !== "" && taken.JobId !== "" && left.JobId !== taken.JobId).to.equal(true);
			});
		});

		it("a custom scope becomes Studio_<scope>, and the constructor throws if that is too long", () => {
			playWith({ server: STUDIO }, (lobby, world) => {
				const eu = lobby.run(() => lobby.newDriver({ name: "Other", scope: "eu" }));
				lobby.run(() => eu.load("k")).unwrap();
				expect(world.store("Other", "Studio_eu").get("k")).to.be.ok();
				const long = string.rep("s", 44);
				thrownBy(() => lobby.run(() => lobby.newDriver({ name: "Long", scope: long })), "scope", "43");
				lobby.run(() => lobby.newDriver({ name: "Long", scope: long, studio: "memory" }));
			});
		});
	});

	describe('option studio: "separate" | "live" | "memory"', () => {
		it('"live" uses the live data and respects its session locks', () => {
			playWith({ server: STUDIO, driver: { studio: "live" } }, (lobby, world) => {
				world.store(STORE).set(KEY, recordOf(50));
				world.store(STORE).set("Player_8", lockedRecord(50));
				expect(lobby.join(7).profile.data.coins).to.equal(50);
				expect(failureOf(lobby.wait(lobby.server.join(8))).type).to.equal("profile_locked");
				expect(lobby.lock("Player_8")?.JobId).to.equal("elsewhere");
			});
		});

		it('"memory" keeps data across a rejoin without any DataStore request', () => {
			playWith({ server: STUDIO, driver: { studio: "memory" } }, (lobby, world) => {
				const { player, profile } = lobby.join(7);
				lobby.set(profile, 3);
				lobby.server.leave(player);
				world.wait(1);
				expect(lobby.join(7).profile.data.coins).to.equal(3);
				expect(world.trace.count({ service: "DataStore" })).to.equal(0);
				expect(lobby.server.warnings.size()).to.equal(0);
			});
		});

		it("has no effect on a live server", () => {
			for (const studio of ["separate", "live", "memory"] as ReadonlyArray<StudioMode>) {
				playWith({ driver: { studio } }, (lobby) => {
					lobby.join(7);
					expect(lobby.lock(KEY)).to.be.ok();
					expect(lobby.record(KEY, "Studio")).to.equal(undefined);
				});
			}
		});
	});

	describe("without DataStore access, Studio keeps data in memory and warns once", () => {
		for (const studio of ["separate", "live"] as ReadonlyArray<StudioMode>) {
			for (const errorTexts of ["old", "new"] as ReadonlyArray<Switches["errorTexts"]>) {
				it(`with studio "${studio}", if API access is disabled (${errorTexts} error format)`, () => {
					playWith(
						{
							server: { ...STUDIO, apiAccess: false },
							driver: { studio },
							switches: { errorTexts },
						},
						expectMemory,
					);
				});
			}

			it(`with studio "${studio}", in an unpublished place`, () => {
				playWith({ server: { ...STUDIO, published: false }, driver: { studio } }, expectMemory);
			});
		}

		for (const message of WORDINGS) {
			it(`if Roblox's error is "${message}"`, () => {
				playWith({ server: STUDIO }, (lobby, world) => {
					lobby.fault({ effect: "failBefore", message });
					expectMemory(lobby, world);
				});
			});
		}

		it("but an ordinary outage is retried, without falling back to memory", () => {
			playWith({ server: STUDIO }, (lobby, world) => {
				const outage = lobby.fault({ effect: "failBefore" });
				world.after(4, () => outage.remove());
				lobby.join(7);
				expect(lobby.record(KEY, "Studio")?.Lock).to.be.ok();
				expect(lobby.server.warnings.size()).to.equal(0);
			});
		});
	});

	it("once a request has succeeded in Studio, access errors are retried instead of causing a fallback to memory", () => {
		for (const message of WORDINGS) {
			playWith({ server: STUDIO }, (lobby, world) => {
				const { profile } = lobby.join(7);
				const fault = world.faults.add({ service: "DataStore", effect: "failBefore", message });
				world.after(4, () => fault.remove());
				lobby.set(profile, 3).unwrap();
				lobby.server.run(() => profile.save()).unwrap();
				expect((lobby.record(KEY, "Studio")!.Data as { coins: number }).coins).to.equal(3);
				expect(lobby.server.warnings.size()).to.equal(0);
			});
		}
	});

	describe("a live server never falls back to in-memory storage", () => {
		for (const message of WORDINGS) {
			it(`"${message}" on a live server: the join fails, nothing is kept in memory`, () => {
				play((lobby, world) => {
					const fault = lobby.fault({ effect: "failBefore", message });
					expect(failureOf(lobby.wait(lobby.server.join(7))).type).to.equal("roblox");
					world.wait(1);
					expect(lobby.server.kicks.size()).to.equal(1);
					fault.remove();
					lobby.join(7);
					expect(lobby.lock(KEY)).to.be.ok();
				});
			});
		}

		it("it uses the DataStore even with an empty JobId, and fails the load in an unpublished place", () => {
			playWith({ server: { jobId: "" } }, (lobby) => {
				lobby.join(7);
				expect(lobby.lock(KEY)).to.be.ok();
			});
			playWith({ server: { published: false } }, (lobby) => {
				expect(failureOf(lobby.wait(lobby.server.join(7))).type).to.equal("roblox");
			});
		});
	});

	describe("stores are opened at first use, since GetDataStore throws in an unpublished place", () => {
		it("creating and attaching a driver in an unpublished place does not throw or make a request", () => {
			playWith({ server: { published: false } }, (_, world) => {
				world.wait(5);
				expect(world.trace.count({ service: "DataStore" })).to.equal(0);
			});
		});
	});
};
