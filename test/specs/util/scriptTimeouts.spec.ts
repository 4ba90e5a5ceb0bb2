import { simulate } from "../../../kit/cloud/simulate";
import { withCleanup } from "../../../src/util/scriptTimeouts";
import { same } from "../assertions";

// test/luau/scriptTimeouts.spec.luau covers timeouts in a game's functions.
export = () => {
	it("rule E29: cleanups run once, innermost first, and only after their thread has died", () =>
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
};
