import { dataStoreBackend } from "../../../src/backend/dataStore";
import { StoreClock } from "../../../src/backend/store";
import { LatencyProfileName } from "../../../kit/cloud/latency";
import { simulate } from "../../../kit/cloud/simulate";
import { increment } from "./backends";

export = () => {
	it("a server has no estimate of the DataStore's time until a write has returned", () => {
		const clock = new StoreClock(() => 5);
		expect(clock.now()).to.equal(undefined);
		clock.observe(undefined);
		expect(clock.now()).to.equal(undefined);
	});

	it("a server estimates the DataStore's time as that of its last write plus the time since", () => {
		let at = 100;
		const clock = new StoreClock(() => at);
		clock.observe(5000);
		at = 130;
		expect(clock.now()).to.equal(5030);
		clock.observe(5029);
		expect(clock.now()).to.equal(5029);
	});

	it("the estimated DataStore time is never ahead or over 1 s behind, even if the server's clock is wrong (I16)", () => {
		for (const profile of ["fast", "live"] as Array<LatencyProfileName>) {
			simulate({ seed: 3, profile }, (world) => {
				const server = world.startServer({ skew: 3600 });
				const backend = dataStoreBackend({ platform: server.platform, store: "Players" });
				const clock = new StoreClock(server.platform.clock);
				for (let round = 0; round < 20; round++) {
					server.run(() => clock.observe(backend.update(`k${round}`, increment).unwrap().updatedTime));
					world.wait(round * 3);
					server.stepClock(-500);
					const behind = world.cloudTime() - clock.now()!;
					if (behind < 0) error(`ahead of the store by ${-behind} s`);
					if (behind > 1) error(`behind the store by ${behind} s`);
				}
			});
		}
	});
};
