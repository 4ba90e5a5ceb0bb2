import { collectGarbage } from "../../../kit/cloud/garbage";
import { simulate } from "../../../kit/cloud/simulate";
import { StoreProfile } from "../../../src/dropIn/storeTypes";
import { must, same } from "../assertions";
import { Lobby } from "./lobby";
import { Data } from "./programs";

type Meeting = (lobby: Lobby, newcomer: StoreProfile<Data>, leaver: StoreProfile<Data>) => void;

const VISITORS = 40;

/**
 * Lets each of 40 players meet the one before, who then leaves. Returns how many ended profiles are still in memory
 * `seconds` after the last has left.
 */
function keptAfter(seconds: number, meet: Meeting): number {
	const ended = new WeakSet<object>();
	let kept = 0;
	simulate({ switches: { limits: false } }, (world) => {
		const lobby = new Lobby(world);
		lobby.server.run(() => {
			let leaver = lobby.store.StartSessionAsync("0");
			for (const index of $range(1, VISITORS)) {
				const newcomer = lobby.store.StartSessionAsync(`${index}`);
				meet(lobby, newcomer, leaver);
				leaver.EndSession();
				ended.add(leaver);
				leaver = newcomer;
			}
			leaver.EndSession();
		});
		world.wait(seconds);
		collectGarbage(2);
		kept = ended.size();
	});
	return kept;
}

export = () => {
	it("at most 20 departed traders stay in memory, although each trade's function captures two profiles [long]", () => {
		const kept = keptAfter(120, (lobby, buyer, seller) => {
			const [isStored] = lobby.store.TradeAsync([buyer, seller], () => {
				buyer.Data.coins -= 1;
				seller.Data.coins += 1;
			});
			must(isStored, "a trade has failed");
		});
		must(kept <= 20, `${kept} profiles are kept`);
	});

	it("an empty server frees all profiles, although their listeners capture each other [long]", () => {
		const kept = keptAfter(400, (_, newcomer, leaver) => newcomer.OnSessionEnd.Connect(() => leaver.IsActive()));
		same(kept, 0, "the number of kept profiles");
	});
};
