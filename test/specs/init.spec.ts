import { defaultSwitches, Switches } from "../../kit/cloud/switches";
import { World } from "../../kit/cloud/world";

// The runners load this module before any spec.
(defaultSwitches as Writable<Switches>).engineRules = true;

export = () => {
	it("Baton's own specs run under the engine's recorded rules", () => {
		expect(new World().switches.engineRules).to.equal(true);
	});
};
