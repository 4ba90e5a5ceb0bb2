import { Cloud } from "../../../kit/api";
import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { create as createService } from "../../../src/dropIn/profileService";
import { create as createStore } from "../../../src/dropIn/profileStore";
import { Platform } from "../../../src/platform/platform";
import { expectText, failureOf, must, same, thrownBy } from "../assertions";
import { Game } from "../game";

type Library = typeof import("../../../src");

const LIBRARY = "ServerScriptService/Baton/src";

const refusing = (text: string): Partial<Platform> => ({ bindToClose: () => error(text, 0) });

/** Plays `body` where, as in Studio's command bar, data stores work and what needs a server throws. */
function inCommandBar(body: (world: World) => void): void {
	simulate({ connect: () => refusing("BindToClose can only be called on the server.") }, (world) => {
		const message = "MessagingService can only be executed by game server";
		world.faults.add({ service: "Messaging", effect: "failBefore", message });
		body(world);
		must(world.now() < 15, `it took ${world.now()} s`);
	});
}

export = () => {
	it("unwrap on a failed result throws the error object and prints its message, without a warning", () => {
		const server = new Cloud({ services: "fast" }).startServer({ scripts: false });
		const baton = server.require<Library>(LIBRARY);
		const driver = server.run(() => new baton.DataDriver({ name: "PlayerData", defaults: {} }));
		const refused = server.run(() => driver.peek(""));
		server.run(() => driver.load(1).unwrap());
		same(server.output.size(), 0, "the lines before");
		same(
			server.run(() => pcall(() => refused.unwrap())[1]),
			failureOf(refused),
			"what was thrown",
		);
		same(server.output.join(), failureOf(refused).message, "the output");
		same(server.server.warnings.size(), 0, "the warnings");
	});

	it("a rejected Promise's error is printed, since Roblox shows no text for a thrown table", () => {
		const server = new Cloud({ services: "fast" }).startServer({ scripts: false });
		const baton = server.require<Library>(LIBRARY);
		const driver = server.run(() => new baton.DataDriver({ name: "PlayerData", defaults: {} }));
		const profile = server.run(() => driver.load(1).unwrap());
		const change: () => unknown = () => Promise.try(() => error("no such pet"));
		thrownBy(
			() => server.run(() => server.server.task.spawn(() => profile.edit(change))),
			"Error occurred, no output from Luau.",
		);
		expectText(server.output.join(), "no such pet");
		const refuse: () => unknown = () => Promise.reject({ reason: "too poor" });
		server.run(() => pcall(() => profile.edit(refuse)));
		expectText(server.output[1], "engine.spec:", "too poor");
	});

	it("emulated servers get different random numbers despite the same math.randomseed, reproducibly per Cloud seed", () => {
		const draw = (seed: number): Array<number> => {
			const cloud = new Cloud({ seed });
			return [1, 2].map(() => {
				const server = cloud.startServer({ scripts: false });
				const { robloxPlatform } = server.require<Library>(LIBRARY);
				return server.run(() => {
					server.globals.math.randomseed(20);
					return robloxPlatform().random();
				});
			});
		};
		const [first, second] = draw(1);
		must(first !== second, "both servers have drawn the same");
		same(draw(1).join(), [first, second].join(), "the same seed's numbers");
		must(draw(2)[0] !== first, "another seed has drawn the same");
	});

	describe("if BindToClose throws", () => {
		it("because the server is already closing, load returns profile_closed and Baton warns", () => {
			const connect = () => refusing("BindToClose failed because the model is already being closed.");
			simulate({ connect }, (world) => {
				const lobby = new Game(world);
				same(failureOf(lobby.tryLoad()).type, "profile_closed", "the load");
				same(lobby.warned("[created_at_shutdown]"), 1, "the warnings");
			});
		});

		it("for an unknown reason, a driver works and warns once", () => {
			simulate({ connect: () => refusing("BindToClose is not available here") }, (world) => {
				const lobby = new Game(world).attach();
				lobby.set(lobby.load(), 5).unwrap();
				lobby.run(() => lobby.driver.close()).unwrap();
				same(`${lobby.coins()} ${lobby.lock()} ${lobby.server.warnings.size()}`, "5 nil 1", "what is left");
				expectText(lobby.server.warnings[0], "BindToClose has failed", "not available here");
			});
		});
	});

	describe("in Studio's command bar", () => {
		it("a driver loads, saves and sends", () => {
			inCommandBar((world) => {
				const bar = new Game(world, { server: { isStudio: true }, driver: { studio: "live" } });
				const gift = bar.driver.message("gift", ({ coins }, more: number) => ({ coins: coins + more }));
				const profile = bar.load();
				bar.set(profile, 5).unwrap();
				bar.release(profile).unwrap();
				bar.run(() => gift.send(7, 2)).unwrap();
				same(bar.load().data.coins, 7, "the coins");
				same(bar.server.warnings.join(), "", "the warnings");
			});
		});

		it("ProfileStore's StartSessionAsync, GetAsync, MessageAsync and VersionQuery work", () => {
			inCommandBar((world) => {
				const server = world.startServer({ isStudio: true });
				server.run(() => {
					const store = createStore(server.platform).New("Players", { coins: 0 });
					const profile = store.StartSessionAsync("a");
					profile.Data.coins = 5;
					profile.EndSession();
					profile.OnAfterSave.Wait();
					same(store.GetAsync("a")?.Data.coins, 5, "the coins");
					same(store.MessageAsync("a", { gift: 2 }), true, "the message");
					same(store.VersionQuery("a").NextAsync()?.Data.coins, 5, "the version's coins");
				});
				same(server.warnings.join(), "", "the warnings");
			});
		});

		it("ProfileService's LoadProfileAsync, Release and ViewProfileAsync work", () => {
			inCommandBar((world) => {
				const server = world.startServer({ isStudio: true });
				server.run(() => {
					const store = createService(server.platform).GetProfileStore("Players", { coins: 0 });
					const profile = store.LoadProfileAsync("a")!;
					profile.Data.coins = 5;
					profile.Release();
					server.platform.task.wait(2);
					same(store.ViewProfileAsync("a")?.Data.coins, 5, "the coins");
				});
			});
		});
	});
};
