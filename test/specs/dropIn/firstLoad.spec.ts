import { simulate } from "../../../kit/cloud/simulate";
import { create as createService } from "../../../src/dropIn/profileService";
import { same } from "../assertions";
import { Lobby } from "./lobby";
import { template } from "./programs";

export = () => {
	for (const isStudio of [false, true]) {
		it(`a game that uses only Mock stores makes no request, except to test Studio's API access (Studio: ${isStudio})`, () => {
			simulate({}, (world) => {
				const { server, store } = new Lobby(world, { isStudio });
				server.join(1);
				server.run(() => {
					const service = createService(server.platform).GetProfileStore("Others", template());
					store.Mock.StartSessionAsync("a").Save();
					service.Mock.LoadProfileAsync("a", "ForceLoad")!.Save();
					store.Mock.MessageAsync("b", {});
				});
				world.wait(700);
				server.shutdown();
				same(
					world.trace.calls.map(({ op }) => op).join(),
					isStudio ? "GetAsync, GetAsync" : "",
					"the requests",
				);
			});
		});
	}

	it("the first real load starts the heartbeat and the log", () => {
		simulate({}, (world) => {
			const lobby = new Lobby(world);
			world.wait(60);
			same(world.trace.calls.size(), 0, "the requests before the load");
			lobby.start().Data.coins = 5;
			same(lobby.stored().Lock?.Presence, true, "the lock's flag");
			same(lobby.crash().start().Data.coins, 5, "the recovered coins");
		});
	});
};
