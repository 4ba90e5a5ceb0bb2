import { PET_STORES } from "../../../bench/outages";
import { OutageCase, OutageResult } from "../../../bench/outages/plan";
import { playOutage } from "../../../bench/outages/play";
import { onDriver, onProfileStore, OpenPetStore } from "../../../bench/outages/stores";
import { missesOf, targetsOf } from "../../../bench/outages/targets";
import { simulate } from "../../../kit/cloud/simulate";
import * as Baton from "../../../src";
import { must, same } from "../assertions";
import { released, releasedDropIn } from "../releases/builds";

const CASES: ReadonlyArray<Pick<OutageCase, "trouble" | "event">> = [
	{ trouble: "MemoryStore down", event: "crash" },
	{ trouble: "MemoryStore hangs", event: "crash" },
	{ trouble: "MemoryStore full before the server starts", event: "crash" },
	{ trouble: "MemoryStore half throttled", event: "crash" },
	{ trouble: "DataStores down", event: "crash" },
	{ trouble: "DataStores down", event: "shutdown" },
	{ trouble: "DataStores down on one server", event: "shutdown" },
	{ trouble: "MessagingService down", event: "hop" },
];

function playCase(plan: OutageCase, seed: number, first: OpenPetStore, second = first, healsAtEvent = false) {
	let result!: OutageResult;
	simulate({ seed, profile: "near" }, (world) => {
		result = playOutage(world, plan, { first, second, pets: 15, healthySeconds: 60 + seed, healsAtEvent });
	});
	return result;
}

export = () => {
	for (const library of ["DataDriver", "Drop-in"] as const) {
		const today = PET_STORES[library];
		for (const each of CASES) {
			const plan: OutageCase = { ...each, troubleSeconds: 70, players: 6, pace: "calm" };
			const title = `${library}, ${plan.trouble}, ${plan.event}`;

			it(`${title}: the game stays within the outage benchmark's limits`, () => {
				same(
					missesOf(playCase(plan, 1, today), targetsOf(plan, library === "Drop-in")).join(),
					"",
					"the misses",
				);
			});

			const mark = library === "DataDriver" && each === CASES[0] ? "[long]" : "[full]";
			it(`${title}: a mix with the last release loses no more than two servers of that release ${mark}`, () => {
				const { create } = releasedDropIn("profileStore");
				const old =
					library === "DataDriver"
						? onDriver(released())
						: onProfileStore(({ platform }) => create(platform));
				// Long enough that the bound needs saves during a MemoryStore outage.
				const isMemory = plan.trouble.sub(1, 6) === "Memory";
				const longer = isMemory ? { ...plan, troubleSeconds: 150 } : plan;
				const limit = playCase(longer, 2, old).lostSeconds + 3;
				for (const [first, second] of [
					[old, today],
					[today, old],
				]) {
					for (const heals of isMemory ? [false, true] : [false]) {
						const { lostSeconds, lostPurchases, lockedOut } = playCase(longer, 2, first, second, heals);
						must(
							lostSeconds <= limit,
							`${lostSeconds} s are lost on the ${first === old ? "old" : "new"} server`,
						);
						same(lostPurchases + lockedOut, 0, "the lost purchases and locked-out players");
					}
				}
			});
		}
	}

	for (const library of ["DataDriver", "Drop-in"] as const) {
		it(`${library}: if an outage ends late in a shutdown, all players' data is recovered as of the same moment [long]`, () => {
			const plan: OutageCase = { ...CASES[5], troubleSeconds: 60, players: 12, pace: "busy" };
			const open = PET_STORES[library];
			for (const outageEndSeconds of [25, 26, 27]) {
				for (const seed of $range(1, 3)) {
					simulate({ seed, profile: "near" }, (world) => {
						const setup = {
							first: open,
							second: open,
							pets: 15,
							healthySeconds: 30 + seed,
							outageEndSeconds,
						};
						const { apartSeconds, duplicated, destroyed } = playOutage(world, plan, setup);
						same(
							apartSeconds + duplicated + destroyed,
							0,
							`the damage at ${outageEndSeconds} s, seed ${seed}`,
						);
					});
				}
			}
		});
	}

	it("the outage benchmark detects the dupes of a driver without the write-ahead log [long]", () => {
		const plan: OutageCase = { ...CASES[0], troubleSeconds: 150, players: 12, pace: "calm" };
		class DataDriver<T extends object> extends Baton.DataDriver<T> {
			public constructor(options: Baton.DriverOptions<T>) {
				super({ ...options, tails: false });
			}
		}
		const result = playCase(plan, 1, onDriver({ ...Baton, DataDriver }));
		must(result.duplicated + result.destroyed > 0, "no pet is duplicated or destroyed");
		must(missesOf(result, targetsOf(plan, false)).size() >= 3, "the targets are met");
	});
};
