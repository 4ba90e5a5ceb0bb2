import { ScanClock } from "../../../bench/scanClock";
import { scanMisses } from "../../../bench/workloads/goals";
import { measureScans, SCANNED_SERVERS } from "../../../bench/workloads/scans";
import { SeededRandom } from "../../../kit/cloud/random";
import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { Validator } from "../../../src/data/check/storable";
import { unescapeOdd } from "../../../src/data/oddValues";
import { Mirror } from "../../../src/dropIn/scans/mirror";
import { Scanner } from "../../../src/dropIn/scans/scanner";
import { must, same } from "../assertions";
import { canonical, ODD } from "./programs";

type Table = Map<defined, unknown>;

/** Plays `body` with a scanner of sessions whose scans take so long. Returns the moments of its calls to them. */
function passes(sessions: number, secondsEach: number, body: (scanner: Scanner, world: World) => void) {
	const seen = { scans: new Array<number>(), looks: new Array<number>(), commits: new Array<number>(), warnings: 0 };
	simulate({}, (world) => {
		const server = world.startServer();
		const clock = new ScanClock(() => world.now());
		const scanner = new Scanner({ ...server.platform, clock: () => clock.now(), warn: () => seen.warnings++ });
		server.run(() => {
			for (const _ of $range(1, sessions)) {
				scanner.add({
					scan(_pass, look) {
						if (look?.least !== undefined) {
							seen.looks.push(world.now());
							return;
						}
						seen.scans.push(world.now());
						clock.charge(secondsEach);
					},
					commit() {
						seen.commits.push(world.now());
					},
				});
			}
			body(scanner, world);
		});
	});
	return seen;
}

function saveWithoutPause(scanner: Scanner, world: World): void {
	while (world.now() < 10) scanner.awaitPass(scanner.nextPass());
}

export = () => {
	it("a scan of up to 25 ms runs in one frame, and nonstop saves spend at most 5% of the time scanning", () => {
		const { scans, looks, warnings } = passes(10, 0.0024, saveWithoutPause);
		same(looks.size(), 0, "last looks");
		same(scans[9], scans[0], "the last scan's moment");
		must(scans.size() * 0.0024 <= 0.05 * 11, `${scans.size()} scans`);
		same(warnings, 0, "warnings");
	});

	it("a scan of over 25 ms is spread over frames, takes effect in the last of them, and warns once", () => {
		const { scans, looks, commits, warnings } = passes(10, 0.01, saveWithoutPause);
		must(scans[11] === scans[10] && scans[12] > scans[11], "two scans a frame");
		must(looks[10] > scans[19] && looks[19] === looks[10], "a frame of its own for the last look");
		same(commits[10], looks[19], "the first commit's moment");
		same(warnings, 1, "warnings");
	});

	for (const [what, secondsEach, saveAgo] of [
		["a pass of 100 ms, the first one too", 0.01, undefined],
		["a pass of 20 ms, also right after a save's", 0.002, 0.6],
		["a pass that a save has just begun", 0.01, 0],
	] as const) {
		it(`each log write gets a scan that finished in the last 0.5 s: ${what}`, () => {
			const beats = [3, 6, 9, 12];
			const { commits } = passes(10, secondsEach, (scanner, world) => {
				for (const beat of beats) {
					world.wait(beat - (saveAgo ?? 0) - world.now());
					if (saveAgo !== undefined) world.servers[0].spawn(() => scanner.awaitPass(scanner.nextPass()));
					world.wait(beat - world.now());
					scanner.onCollect();
				}
			});
			for (const beat of beats)
				must(
					commits.some((at) => at > beat - 0.5 && at < beat + 0.001),
					`no pass for second ${beat}`,
				);
		});
	}

	for (const server of SCANNED_SERVERS.filter(({ isOrdinary }) => isOrdinary)) {
		it(`a crash splits no transfer and loses at most 4 s with ${server.players} drop-in players of ${server.stores.join(" and ")} [long]`, () => {
			const figures = measureScans({ ...server, seed: 1, crashes: 1 });
			same(scanMisses(server, figures).join("; "), "", "missed goals");
			must(figures.frameSeconds > 0.01, "the scans take time");
		});
	}

	it("after random changes to Data, a scan's snapshot is stored exactly as Data itself would be [long]", () => {
		simulate({}, (world) => {
			for (const seed of $range(1, 60)) {
				const random = new SeededRandom(seed);
				const validator = new Validator();
				const validate = (data: object, before: object) => validator.validate(data, "data", before).ok;
				const mirror = new Mirror(table.freeze({}), validate, () => {});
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
