import { SeededRandom } from "../../../kit/cloud/random";
import { simulate } from "../../../kit/cloud/simulate";
import { Admission } from "../../../src/data/check/storable";
import { unescapeOdd } from "../../../src/data/oddValues";
import { Mirror } from "../../../src/dropIn/mirror";
import { Scanner } from "../../../src/dropIn/scanner";
import { must, same } from "../assertions";
import { canonical, ODD } from "./programs";

type Table = Map<defined, unknown>;

/** Somebody asks for a pass in every frame of 10 s. Returns the moments of all scans and commits. */
function passes(sessions: number, secondsEach: number) {
	const seen = { scans: new Array<number>(), commits: new Array<number>(), warnings: 0 };
	simulate({}, (world) => {
		const server = world.startServer();
		const clock = () => world.now() + seen.scans.size() * secondsEach;
		const scanner = new Scanner({ task: server.task, clock, warn: () => seen.warnings++ });
		server.run(() => {
			for (const _ of $range(1, sessions)) {
				scanner.add({
					scan() {
						seen.scans.push(world.now());
					},
					commit() {
						seen.commits.push(world.now());
					},
				});
			}
			while (world.now() < 10) scanner.awaitPass(scanner.nextPass());
		});
	});
	return seen;
}

export = () => {
	it("keeps a pass of up to 4 ms in one frame, and passes within 2 % of the time", () => {
		const { scans, warnings } = passes(10, 0.0004);
		same(scans[9], scans[0], "the last scan's moment");
		must(scans.size() * 0.0004 <= 0.021 * 10.2, `${scans.size()} scans`);
		same(warnings, 0, "warnings");
	});

	it("spreads a longer pass, commits it at once, and warns once", () => {
		const { scans, commits, warnings } = passes(10, 0.003);
		must(scans[9] > scans[0], "spread");
		same(commits[0], scans[9], "the first commit's moment");
		same(warnings, 1, "warnings");
	});

	it("stores what the data store would, after any changes in place [long]", () => {
		simulate({}, (world) => {
			for (const seed of $range(1, 60)) {
				const random = new SeededRandom(seed);
				const admission = new Admission();
				const admit = (data: object, before: object) => admission.admit(data, "data", before).ok;
				const mirror = new Mirror(table.freeze({}), admit, () => {});
				const live = mirror.open() as Table;
				const tables = [live];
				for (const step of $range(1, 60)) {
					const target = tables[random.integer(0, tables.size() - 1)];
					const key =
						target === live || random.chance(0.3) ? `k${random.integer(1, 3)}` : random.integer(1, 3);
					const value = [() => step, () => new Map(), () => undefined, ODD[step % ODD.size()]][
						random.integer(0, 3)
					]();
					target.set(key, value);
					if (typeIs(value, "table")) tables.push(value as Table);
					if (random.chance(0.3)) continue;
					const snapshot = mirror.scan(live);
					world.store("S").set("k", [live, unescapeOdd(snapshot)]);
					const [wanted, got] = world.store("S").get("k") as [object, object];
					same(canonical(got), canonical(wanted), `seed ${seed}, step ${step}`);
					same(mirror.scan(live), snapshot, "an idle scan");
				}
			}
		});
	});
};
