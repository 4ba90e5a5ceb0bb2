import { Cloud } from "../../../kit/api";
import { simulate } from "../../../kit/cloud/simulate";
import { Server } from "../../../kit/cloud/server";
import { Platform } from "../../../src";
import { create } from "../../../src/dropIn/profileStore";
import { expectText, must, same } from "../assertions";
import { Coins, Game, KEY, STORE, USER } from "../game";

type Library = typeof import("../../../src");

const LIBRARY = "ServerScriptService/Baton/src";

/** Plays two copies of Baton on one server. They share only the attributes, as under an Actor. */
function withCopies(
	body: (first: Game, second: Game, attributes: Map<string, number | undefined>) => void,
	isStudio = false,
): void {
	simulate({}, (world) => {
		const server: Server = world.startServer({ isStudio });
		const values = new Map<string, number | undefined>();
		const attributes: Platform["attributes"] = {
			GetAttribute(name) {
				return values.get(name);
			},
			SetAttribute(name, value) {
				values.set(name, value);
			},
		};
		const [first, second] = ["", "-2"].map((suffix) => {
			const jobId = isStudio ? "" : server.jobId + suffix;
			const platform: Platform = { ...server.platform, jobId, shared: new Map(), attributes };
			return new Game(world, { on: server, driver: { platform } });
		});
		body(first, second, values);
	});
}

export = () => {
	for (const isStudio of [false, true]) {
		it(`attaching one store in two copies of Baton warns with second_copy, at most once per copy (Studio: ${isStudio})`, () => {
			withCopies((first, second) => {
				first.attach();
				second.attach();
				expectText(first.server.warnings.join(), `"${STORE}"`, "Actor", "[second_copy]");
				for (const user of $range(1, 5)) first.server.join(user);
				first.world.wait(5);
				must(first.warned("[second_copy]") <= 2, "a copy has warned twice");
			}, isStudio);
		});
	}

	it("a second copy of Baton warns with the key if it loads a player whom the first has loaded", () => {
		withCopies((first, second) => {
			first.attach().join();
			second.tryLoad();
			expectText(first.server.warnings.join(), `"${KEY}"`, "[second_copy]");
		});
	});

	it("drop-ins warn if two copies of Baton load the same profile, unless it is a Mock profile", () => {
		withCopies((first, second) => {
			const stores = [first, second].map(({ driver }) =>
				first.run(() => create(driver.platform).New("Drop", {})),
			);
			for (const store of stores) first.run(() => store.Mock.StartSessionAsync("a"));
			same(first.warned("[second_copy]"), 0, "the warnings for mocks");
			for (const store of stores) first.run(() => store.StartSessionAsync("a"));
			same(first.warned("[second_copy]"), 1, "the warnings");
		});
	});

	it("a second copy of Baton that only sends messages or peeks causes no warning", () => {
		withCopies((first, second) => {
			first.attach().join();
			second.run(() => {
				const grant = second.driver.message("grant", (data: Coins) => data);
				for (const _ of $range(1, 51)) grant.send(USER, undefined);
				second.driver.peek(USER, { savesFirst: true }).unwrap();
			});
			same(first.server.warnings.join(), "", "the warnings");
		});
	});

	it("two copies of Baton that never hold the same key at once cause no warning, and leave no attribute behind", () => {
		withCopies((first, second, attributes) => {
			const [a, b] = [first.attach().load("A"), second.load("B")];
			first.release(a).unwrap();
			second.release(b).unwrap();
			second.load("A");
			first.run(() => first.driver.close()).unwrap();
			second.attach().run(() => second.driver.close());
			same(first.server.warnings.join(), "", "the warnings");
			same(attributes.size(), 0, "the attributes");
		});
	});

	it("robloxPlatform detects a second copy of Baton that attaches the same store", () => {
		const cloud = new Cloud({ services: "fast" });
		cloud.expectWarning("second_copy");
		const server = cloud.startServer({ scripts: false });
		const { DataDriver, robloxPlatform } = server.require<Library>(LIBRARY);
		server.run(() => {
			for (const platform of [robloxPlatform(), { ...robloxPlatform(), shared: new Map<unknown, object>() }])
				new DataDriver({ name: STORE, defaults: {}, platform }).attach();
		});
		expectText(server.server.warnings.join(), "[second_copy]");
	});

	it("Baton sets no attributes in Studio's edit mode, since they would be saved with the place", () => {
		const server = new Cloud().startServer({
			scripts: false,
			services: { RunService: { IsRunning: () => false } },
		});
		const { robloxPlatform } = server.require<Library>(LIBRARY);
		same(server.run(robloxPlatform).attributes, undefined, "the attributes");
	});
};
