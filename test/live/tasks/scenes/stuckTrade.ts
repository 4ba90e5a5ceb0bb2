import { ServerStorage } from "@rbxts/services";
import { Scene, setCoins, Stage } from "../stage";

const USERS = [401, 402];
/** A trade counts as stuck after 5 s, and its redo record is logged within another 4 s. */
const STUCK_SECONDS = 10;

/** The buyer's record rejects every write, so the trade and a later edit survive the crash only through the redo record. */
export const stuckTrade: Scene = {
	title: "A stuck trade",
	requests: 20,
	a: (stage) => {
		stage.link.hear("copy crashed");
		stage.together(USERS.size(), (index) => stage.join(USERS[index - 1]));
		const coins = USERS.map((userId) => stage.players.get(userId)!.data.coins);
		stage.found.promise("After a crash, a stuck trade and a later edit leave", coins.join(", "), "131, 70");
	},
	// A stuck trade would block the trade of the crash scene, so it runs on a second copy of Baton, which acts as another server.
	b: ({ link, found, cloud }) => {
		const module = ServerStorage.WaitForChild("Baton").Clone();
		module.Name = "BatonCopy";
		module.Parent = ServerStorage;
		const copy = new Stage(link, found, cloud.stored, "BatonCopy");
		try {
			const [seller, buyer] = USERS.map((userId) => copy.join(userId));
			copy.cloud.failingKey = buyer.key;
			task.spawn(() => copy.baton.trade(seller, buyer, () => [{ coins: 130 }, { coins: 70 }]));
			while (seller.data.coins !== 130) task.wait();
			setCoins(seller, 131);
			task.wait(STUCK_SECONDS);
		} finally {
			copy.cloud.isCut = true;
		}
		link.tell("copy crashed");
	},
};
