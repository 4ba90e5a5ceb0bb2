import { baton } from "../../../bench/baton";
import { measureHops, measureTradeWaits } from "../../../bench/petWaits";
import { simulate } from "../../../kit/cloud/simulate";
import { must, same } from "../assertions";
import { Game, SETTLE_SECONDS } from "../game";

export = () => {
	it("changing servers with a large inventory takes 4.2 s at Studio's latencies, and at most 5 s [full]", () => {
		const { waits, kicked } = measureHops(baton, 18, 2.3, 2);
		must(kicked === 0 && waits.median <= 4.2 && waits.most <= 5, `${waits.median} s, at most ${waits.most} s`);
	});

	it("all players of a server can move to another one within the request budget [full]", () => {
		const { kicked, throttled } = measureHops(baton, 50, 0, 2);
		same(`${kicked} ${throttled}`, "0 0", "those kicked, and the throttled requests");
	});

	it("a join polls an unresponsive holder's record at most twelve times in 5 s, however fast the DataStore is", () => {
		simulate({}, (world) => {
			const [holder, other] = [new Game(world).attach(), new Game(world).attach()];
			world.wait(SETTLE_SECONDS);
			holder.join(1);
			holder.server.crash();
			const since = world.now();
			other.coming(1);
			world.wait(5);
			const tries = world.trace.count({ op: "UpdateAsync", key: "Player_1", since });
			must(tries > 4 && tries <= 12, `${tries} tries`);
		});
	});

	it("a trade between large inventories takes 2.6 s [full]", () => {
		const { median } = measureTradeWaits(baton, 2)!;
		must(median <= 2.6, `${median} s`);
	});
};
