import { simulate } from "../../../kit/cloud/simulate";
import { OpenProfile } from "../../../src/session/openProfile";
import { withCleanup } from "../../../src/util/threads/scriptTimeouts";
import { same } from "../assertions";
import { Game } from "../game";

// test/luau/scriptTimeouts.spec.luau covers timeouts in a game's functions.
export = () => {
	it("rule E29: cleanups after a script timeout run once, innermost first, and only after their thread has ended", () =>
		simulate({}, (world) => {
			const server = world.startServer();
			const { platform, task: taskLibrary } = server;
			const cleaned = new Array<string>();
			const guarded = (name: string, body: () => void) => () =>
				withCleanup(platform, body, ({ ok }) => cleaned.push(`${name} ${ok}`));
			const inner = guarded("inner", () => taskLibrary.wait(100));
			const thread = server.run(() => taskLibrary.spawn(guarded("outer", inner)));
			world.wait(30);
			same(cleaned.size() + server.warnings.size(), 0, "the cleanups and warnings of a living thread");
			taskLibrary.cancel(thread);
			world.wait(5);
			same(cleaned.join(), "inner false, outer false", "the cleanups");
			same(server.warnings.size(), 1, "the warnings");
		}));

	it("rule E29: a save or release completes an increment that was interrupted halfway", () => {
		for (const isRelease of [true, false])
			simulate({}, (world) => {
				const lobby = new Game(world);
				const profile = lobby.load();
				const { live } = OpenProfile.hostOf(profile)!;
				rawset(live, "stabilize", () => error("Script timeout"));
				same(pcall(() => profile.increment("coins", 1))[0], false, "the increment's success");
				rawset(live, "stabilize", undefined);
				const call = lobby.start(() => (isRelease ? profile.release() : profile.save()));
				world.wait(10);
				same(call.answer?.success, true, "the call's success");
				same(lobby.coins(), 1, "the stored coins");
			});
	});
};
