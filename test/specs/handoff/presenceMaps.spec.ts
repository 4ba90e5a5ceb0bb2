import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { Handoff, MemoryDriver } from "../../../src";
import { failureOf, must, same } from "../assertions";
import { Game, SETTLE_SECONDS } from "../game";

const [PLOT, DEFAULT_MAP, OWN_MAP] = ["Plot", "CKPresence", "OwnPresence"];

/** Adds a driver whose `Handoff` has the presence map `map`. */
function withOwnHandoff({ world, server }: Game, name: string, map = OWN_MAP): Game {
	const { platform, jobId } = server;
	const handoff = server.run(() => new Handoff(platform, { jobId, presence: new MemoryDriver(platform, map) }));
	return new Game(world, { on: server, driver: { name, handoff } });
}

/** Each case starts the plots' driver on a server where it uses another `Handoff`, and on one where it uses its own. */
const CASES = [
	{
		title: "the default Handoff replaces the game's",
		map: OWN_MAP,
		replaced: (world: World): Game => {
			const first = new Game(world);
			first.load(first.server.jobId);
			return withOwnHandoff(first, "Plots");
		},
		plain: (world: World): Game => withOwnHandoff(new Game(world), "Plots"),
	},
	{
		title: "the game's Handoff replaces the default",
		map: DEFAULT_MAP,
		replaced: (world: World): Game => withOwnHandoff(new Game(world), "Players").attach().another("Plots"),
		plain: (world: World): Game => new Game(world).another("Plots"),
	},
];

/** Loads the plot with 5 unsaved coins, and waits until `other` can prove a crash. */
function hold(holder: Game, other: Game): void {
	other.load("Other");
	holder.set(holder.load(PLOT), 5);
	holder.world.wait(SETTLE_SECONDS);
}

function expectLocked(other: Game): void {
	same(failureOf(other.tryLoad(PLOT, { waitForLock: true })).type, "profile_locked", "the load");
}

export = () => {
	for (const { title, map, replaced, plain } of CASES) {
		describe(`rule 3.6: if ${title}`, () => {
			for (const side of ["holder", "other server"]) {
				it(`on the ${side}, the lock changes hands only after a crash`, () => {
					simulate({}, (world) => {
						const games = [replaced(world), plain(world)];
						const [holder, other] = side === "holder" ? games : [games[1], games[0]];
						hold(holder, other);
						expectLocked(other);
						holder.server.crash();
						same(other.load(PLOT, { waitForLock: true }).data.coins, 5, "the recovered coins");
					});
				});
			}

			for (const when of ["from the start", "later"]) {
				it(`the holder keeps its lock when its writes to the replaced map fail ${when}`, () => {
					simulate({}, (world) => {
						const [holder, other] = [replaced(world), plain(world)];
						other.load("Other");
						world.wait(SETTLE_SECONDS);
						if (when === "later") holder.load(PLOT);
						world.faults.add({
							service: "MemoryStore",
							store: map,
							server: holder.server,
							effect: "failBefore",
						});
						if (when !== "later") holder.load(PLOT);
						expectLocked(other);
						same(holder.lock(PLOT)?.Presence, false, "the lock's flag");
					});
				});
			}

			it("a failed read of the replaced map proves no crash", () => {
				simulate({}, (world) => {
					const [holder, other] = [plain(world), replaced(world)];
					hold(holder, other);
					const key = holder.server.jobId;
					world.faults.add({ service: "MemoryStore", store: map, op: "GetAsync", key, effect: "failBefore" });
					expectLocked(other);
				});
			});

			it("a shutdown removes the heartbeat from both maps", () => {
				simulate({}, (world) => {
					const holder = replaced(world);
					holder.load(PLOT);
					holder.server.shutdown();
					for (const store of [DEFAULT_MAP, OWN_MAP])
						same(world.trace.count({ store, op: "RemoveAsync" }), 1, store);
				});
			});
		});
	}

	it("a game's MemoryDriver over the default map causes no second heartbeat", () => {
		simulate({}, (world) => {
			withOwnHandoff(new Game(world), "Players", DEFAULT_MAP).attach().another("Plots").load(PLOT);
			world.wait(1);
			const since = world.now();
			world.wait(30);
			const beats = world.trace.count({ store: DEFAULT_MAP, op: "SetAsync", since });
			must(beats <= 11, `${beats} heartbeats in 30 s`);
		});
	});
};
