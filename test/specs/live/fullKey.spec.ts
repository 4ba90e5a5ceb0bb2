import { Switches } from "../../../kit/cloud/switches";
import { World } from "../../../kit/cloud/world";
import { fillKey, FULL_KEY } from "../../live/fullKey";
import { must, same } from "../assertions";
import { boot } from "../host";

/** Returns what `fillKey` answers on a cloud that `prepare` may give faults. */
function answerOn(switches: Partial<Switches>, prepare?: (world: World) => void): string | undefined {
	const world = new World({ profile: "live", switches });
	prepare?.(world);
	let answer: string | undefined;
	world.run(() => {
		const server = world.startServer();
		const { platform } = server;
		answer = server.run(() => fillKey(platform, platform.dataStores.GetDataStore("Check"), "full")).answer;
	});
	return answer;
}

/** Runs the measurements of a Studio session, which is stopped after `seconds`. */
function measure(keyThroughput: Switches["keyThroughput"], seconds = math.huge) {
	const world = new World({ profile: "live", switches: { startupBurst: "measured", keyThroughput } });
	const result = { differences: "", reportedLeft: 0, keys: "", seconds: 0 };
	world.run(() => {
		const server = world.startServer({ isStudio: true });
		server.run(() => {
			const { CheckStore } = boot(server, "test", "live", "checkStore") as typeof import("../../live/checkStore");
			const trials = boot(server, "test", "live", "trials", "measurements");
			const { Measurements } = trials as typeof import("../../live/trials/measurements");
			const stored = new CheckStore();
			const measurements = new Measurements(server.platform, stored);
			const isStopped = (): boolean => world.now() > seconds;
			measurements.measure(isStopped);
			measurements.finish(isStopped);
			result.differences = measurements.section.differences().join("\n");
			result.reportedLeft = stored.left;
		});
		result.seconds = world.now();
		// By then, a write that was still queued has brought its key back.
		world.wait(70);
		result.keys = world.store("BatonLiveCheck").keys().join(" ");
	});
	return result;
}

export = () => {
	it("the live check tells whether a key over its throughput rejects a write, queues it or has no limit", () => {
		for (const errorTexts of ["old", "new"] as const)
			same(answerOn({ keyThroughput: "error", errorTexts }), "is rejected", `with ${errorTexts} error texts`);
		same(answerOn({ keyThroughput: "wait" }), "is queued", "with a queue");
		same(answerOn({ limits: false }), undefined, "without limits");
	});

	it("the live check does not mistake a failed or slow write for a key's limit", () => {
		const failOnce = (world: World) => world.faults.add({ service: "DataStore", effect: "failBefore", count: 1 });
		same(answerOn({ keyThroughput: "wait" }, failOnce), "is queued", "after a failed write");
		const slowDown = (world: World) => world.faults.add({ service: "DataStore", effect: "delay", seconds: 12 });
		same(answerOn({ keyThroughput: "error" }, slowDown), "is rejected", "with slow writes");
	});

	it("the live check quotes a rejection that Baton would not recognize, and throws if no write succeeds", () => {
		const failFrom = (from: number) => (world: World) =>
			world.faults.add({ service: "DataStore", effect: "failBefore", message: "too much", from });
		const answer = answerOn({}, failFrom(0.3));
		must(answer?.match("^fails with .*too much")[0] !== undefined, `the answer is ${answer}`);
		expect(() => answerOn({}, failFrom(0))).to.throw("too much");
	});

	it("the live check in Studio accepts a key that rejects writes over its throughput, and removes it", () => {
		const { differences, keys } = measure("error");
		same(differences, "", "the differences");
		same(keys, "", "the keys that are left");
	});

	it("the live check in Studio reports a queued write, and removes its key once it has returned", () => {
		const { differences, keys, reportedLeft } = measure("wait");
		same(differences, `NOT enough: ${FULL_KEY}: expected "is rejected", measured "is queued".`, "the differences");
		same(keys, "", "the keys that are left");
		same(reportedLeft, 0, "the keys reported as left");
	});

	it("if Play is stopped during a queued write, the live check in Studio ends at once and reports the key as left", () => {
		const { seconds, reportedLeft } = measure("wait", 40);
		must(seconds < 45, `it has ended after ${seconds} s`);
		same(reportedLeft, 1, "the keys reported as left");
	});
};
