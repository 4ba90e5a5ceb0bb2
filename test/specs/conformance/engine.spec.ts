import { simulate } from "../../../kit/cloud/simulate";
import { Switches } from "../../../kit/cloud/switches";
import { expectText } from "../assertions";

function handlersInOrder(switches: Partial<Switches>): string {
	const ran = new Array<number>();
	simulate({ switches }, (world) => {
		const server = world.startServer();
		for (const number of $range(1, 3)) server.platform.players.PlayerAdded.Connect(() => ran.push(number));
		server.join(1);
		world.wait(1);
	});
	return ran.join(" ");
}

/** How many of 200 calls that defer each other run, and the errors in the output. */
function deferChain(switches: Partial<Switches>): [number, string] {
	let [steps, errors] = [0, ""];
	simulate({ switches }, (world) => {
		const server = world.startServer();
		const step = (): void => {
			steps += 1;
			if (steps < 200) server.task.defer(step);
		};
		server.spawn(() => server.task.defer(step));
		world.wait(1);
		errors = world.takeThreadErrors();
	});
	return [steps, errors];
}

export = () => {
	it("the handlers of a signal run newest first [engine]", () => {
		for (const deferredSignals of [true, false]) {
			expect(handlersInOrder({ deferredSignals })).to.equal("3 2 1");
			expect(handlersInOrder({ deferredSignals, handlerOrder: "oldestFirst" })).to.equal("1 2 3");
		}
	});

	it("deferred calls nest 80 deep; the next is dropped, with an error in the output [engine]", () => {
		const [steps, errors] = deferChain({});
		expect(steps).to.equal(80);
		expectText(errors, "re-entrancy depth (80)");
		expect(deferChain({ deferDepth: math.huge }).join()).to.equal("200, ");
	});
};
