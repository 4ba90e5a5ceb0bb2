import { SessionEndReason } from "../../../src/driver/sessionEnd";
import { simulate } from "../../../kit/cloud/simulate";
import { same } from "../assertions";
import { Game, KEY, play, SETTLE_SECONDS, USER } from "../game";

const TEXT = "Your data is being updated. Please rejoin.";

export = () => {
	describe("when a tool on another server requests an online player's record", () => {
		it("load and restoreAt kick the player with the maintenance message [long]", () => {
			play((lobby, world) => {
				const tool = new Game(world).attach();
				const first = lobby.join().player;
				world.wait(3700);
				const loaded = tool.load(KEY, { waitForLock: true });
				same(lobby.server.kicks.size(), 1, "kicks by the load");
				same(lobby.server.kicks[0].message, TEXT, "the text");
				tool.release(loaded).unwrap();
				lobby.server.leave(first);
				lobby.join();
				const before = math.floor(world.cloudTime()) - 100;
				tool.run(() => tool.driver.restoreAt(USER, before, { waitForLock: true })).unwrap();
				same(lobby.server.kicks.size(), 2, "kicks by the restore");
				same(lobby.server.kicks[1].message, TEXT, "the text");
			});
		});

		it("the kick is for maintenance even if the player's profile is still loading", () => {
			simulate({}, (world) => {
				const reasons = new Array<SessionEndReason>();
				const lobby = new Game(world, {
					driver: { onSessionEnd: (_, reason) => reasons.push(reason) },
				}).attach();
				const tool = new Game(world).attach();
				world.wait(SETTLE_SECONDS);
				lobby.fault({ effect: "delay", stage: "respond", seconds: 3, count: 1 });
				const coming = lobby.coming();
				world.wait(0.5);
				const loading = tool.start(() => tool.driver.load(KEY, { waitForLock: true }));
				coming.wait();
				world.waitUntil(() => loading.answer !== undefined);
				loading.answer!.unwrap();
				same(reasons.join(), "maintenance", "the reasons");
			});
		});
	});
};
