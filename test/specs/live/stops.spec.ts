import { Server, ServerOptions } from "../../../kit/cloud/server";
import { World } from "../../../kit/cloud/world";
import { boot } from "../host";

/** Presses Play in a Studio session on the emulated cloud, and looks at what was printed. */
function press(
	options: ServerOptions,
	look: (server: Server, world: World, said: (words: string) => boolean) => void,
	prepare?: (world: World) => void,
): void {
	const world = new World({ profile: "live", switches: { startupBurst: "measured" } });
	world.expectThreadErrors.push("on purpose", "cannot yield");
	prepare?.(world);
	world.run(() => {
		const server = world.startServer({ isStudio: true, ...options });
		const { runLiveCheck } = boot(server, "test", "live") as typeof import("../../live");
		const said = (words: string) => server.warnings.some((each) => each.find(words, 1, true)[0] !== undefined);
		server.spawn(runLiveCheck);
		world.wait(3);
		look(server, world, said);
	});
}

// The live check where it cannot run, or not to its end.
export = () => {
	it("in an experience with other DataStores, the live check in Studio lists them and writes nothing [long]", () => {
		const prepare = (world: World) => {
			world.store("CKMarkers").set("a", 1);
			world.store("PlayerData").set("Player_1", 1);
		};
		press(
			{},
			(_server, world, said) => {
				expect(said("This experience has other data stores: PlayerData.")).to.equal(true);
				expect(world.store("BatonLiveCheck").keys().size()).to.equal(0);
			},
			prepare,
		);
	});

	it("in an unpublished place, the live check in Studio says how to publish it", () => {
		press({ published: false }, (_server, _world, said) => expect(said("File > Publish to Roblox")).to.equal(true));
	});

	it("if MemoryStore does not respond, the live check in Studio still measures Roblox and says why it ran no scenario", () => {
		const prepare = (world: World) => world.faults.add({ service: "MemoryStore", effect: "failBefore" });
		press(
			{},
			(_server, world, said) => {
				world.waitUntil(() => said("done after"), 90);
				expect(said("No case was run. MemoryStoreService does not answer")).to.equal(true);
				expect(said("0 of 0 as promised, ")).to.equal(true);
			},
			prepare,
		);
	});

	it("if Play is stopped halfway, the live check in Studio removes the keys that it has written [long]", () => {
		press({}, (server, world, said) => {
			world.wait(25);
			expect(world.store("BatonLiveCheck").keys().size() > 0).to.equal(true);
			server.shutdown();
			expect(said("stopped after 0 min")).to.equal(true);
			expect(world.store("BatonLiveCheck").keys().join(" ")).to.equal("");
		});
	});

	it("without access to API services, the live check in Studio says where to turn that on", () => {
		press({ apiAccess: false }, (_server, _world, said) => {
			expect(said("Enable Studio Access to API Services")).to.equal(true);
		});
	});
};
