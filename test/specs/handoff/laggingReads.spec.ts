import { must } from "../assertions";
import { Game, playWith, SETTLE_SECONDS } from "../game";
import { loseTails } from "./servers";

export = () => {
	it("rule T4.6: a crash is proved without a primary log, even if reads lag behind the waiter's own heartbeats", () => {
		playWith({ switches: { memoryStaleSeconds: 0.4, memorySetTellsCreation: false } }, (holder, world) => {
			const other = new Game(world).attach();
			world.wait(SETTLE_SECONDS);
			holder.join();
			holder.server.crash();
			loseTails(holder.server);
			world.wait(SETTLE_SECONDS);
			const { profile, seconds } = other.arrive();
			must(profile !== undefined && seconds < 14, `${seconds} s, ${profile !== undefined ? "in" : "kicked"}`);
		});
	});
};
