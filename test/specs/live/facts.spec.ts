import { LatencyProfileName } from "../../../kit/cloud/latency";
import { Switches } from "../../../kit/cloud/switches";
import { World } from "../../../kit/cloud/world";
import { same } from "../assertions";
import { boot } from "../host";

/** Measured on Roblox, and not yet so on the emulated cloud. */
const NOT_YET: ReadonlyArray<string> = [];

/** A cloud that behaves otherwise than Roblox was measured, and the fact that must tell. */
const CHANGED: ReadonlyArray<readonly [what: string, switches: Partial<Switches>]> = [
	["A transform that throws", { transformErrorPropagates: true }],
	// An update that starts from the cache reads nothing, so nothing older either.
	["Four writers count one key up, then one alone", { updateBase: "older", updateCache: "off" }],
	["Four writers count one key up, then one alone", { updateBase: "unchecked" }],
	["Two updates of one key from one server", { writesTakeTurns: true }],
	["NaN and infinity are stored as", { nanStorable: false }],
	["A server hears its own message after", { selfDelivery: false }],
	["A message's time of sending", { messageSentWhole: true }],
	["A hash map's transform that throws", { memoryTransformErrorRaises: false }],
];

/** What differs, as the live check tells it of a Studio session on this cloud. */
function differences(switches: Partial<Switches>, profile: LatencyProfileName = "live"): Array<string> {
	const world = new World({ profile, switches: { startupBurst: "measured", ...switches } });
	// The facts make transforms throw and yield.
	world.expectThreadErrors.push("on purpose", "cannot yield");
	let found = new Array<string>();
	world.run(() => {
		const server = world.startServer({ isStudio: true });
		found = server.run(() => {
			const { FactCheck } = boot(server, "test", "live", "facts") as typeof import("../../live/facts");
			const facts = new FactCheck();
			facts.measure((body) => server.startScript(body));
			return facts.section.differences();
		});
		same(world.store("BatonLiveCheck").keys().join(" "), "", "the keys that are left");
	});
	return found;
}

function tells(found: ReadonlyArray<string>, what: string): boolean {
	return found.some((each) => each.find(`Roblox has changed: ${what}: `, 1, true)[0] !== undefined);
}

// The facts of the live check, on the emulated cloud: it has to behave as Roblox was measured.
export = () => {
	it("the emulator passes the live check in Studio's tests of Roblox's behaviour", () => {
		const found = differences({}).filter((each) => !NOT_YET.some((what) => tells([each], what)));
		expect(found.join("\n")).to.equal("");
	});

	for (const [what, switches] of CHANGED) {
		const changed = new Array<string>();
		for (const [name, value] of pairs(switches)) changed.push(`${name}: ${value}`);
		changed.sort();
		it(`the live check in Studio detects a change in Roblox: ${what} (${changed.join(", ")})`, () => {
			expect(tells(differences(switches), what)).to.equal(true);
		});
	}

	it("the live check in Studio detects that Roblox's services have become faster", () => {
		expect(tells(differences({}, "fast"), "A call of a data store takes")).to.equal(true);
	});
};
