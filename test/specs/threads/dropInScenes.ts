import { create } from "../../../src/dropIn/profileStore";
import { must, same } from "../assertions";
import { Lobby } from "../dropIn/lobby";
import { template } from "../dropIn/programs";
import { Coins } from "../game";
import { Scene, Stage, within } from "./lostThreads";

/** Opens the key "a" with `Baton.ProfileStore`, on the stage's server. */
function openDropIn({ world, lobby }: Stage) {
	const library = lobby.run(() => create(lobby.server.platform));
	const store = lobby.run(() => library.New("Players", template()));
	const profile = within(lobby, 5, () => store.StartSessionAsync("a"));
	const storedCoins = () => world.store("Players").get<{ Data: Coins }>("a")!.Data.coins;
	return { library, store, profile, storedCoins };
}

export const DROP_IN_SCENES: ReadonlyArray<Scene> = [
	{
		title: "sends return beside a drop-in's profile",
		modules: ["dropIn/scans/scanner"],
		play: (stage) => {
			const { lobby, ann, gift } = stage;
			openDropIn(stage);
			for (const _ of $range(1, 2)) within(lobby, 5, () => gift.send(1, "")).unwrap();
			same(ann.data.coins, 2, "the coins");
		},
	},
	{
		title: "a session that ends inside TradeAsync is saved with its late changes",
		modules: ["dropIn/scannedSession", "session/writes/finalScan"],
		play: (stage) => {
			const { world, lobby } = stage;
			const { store, profile, storedCoins } = openDropIn(stage);
			const other = within(lobby, 5, () => store.StartSessionAsync("b"));
			profile.OnSessionEnd.Connect(() => (profile.Data.coins += 1));
			const pay = (): void => {
				other.Data.coins += 1;
				profile.EndSession();
			};
			within(lobby, 5, () => store.TradeAsync([other], pay)[0]);
			world.waitUntil(() => storedCoins() === 1, 5);
			same(new Lobby(world).start().Data.coins, 1, "the coins on the next server");
		},
	},
	{
		title: "a drop-in's holder fetches a message",
		modules: ["driver/sharingLink"],
		play: (stage) => {
			const { world, lobby } = stage;
			const { profile } = openDropIn(stage);
			let isHeard = false;
			lobby.run(() => profile.MessageHandler(() => (isHeard = true)));
			world.wait(5);
			const sender = new Lobby(world);
			sender.server.run(() => sender.store.MessageAsync("a", { coins: 1 }));
			world.waitUntil(() => isHeard, 5);
		},
	},
	{
		title: "the message of a crashed server's TradeAsync is delivered",
		modules: ["dropIn/boundPosts"],
		play: (stage) => {
			const { world } = stage;
			const sender = new Lobby(world);
			const giver = sender.start("giver");
			const mail = () => sender.store.TradeAsync([giver], () => sender.store.MessageAsync("a", { coins: 1 }));
			world.faults.add({
				service: "DataStore",
				store: "CKMarkers",
				effect: "crashAfter",
				durableOnly: true,
				count: 1,
			});
			sender.server.spawn(mail);
			world.waitUntil(() => !sender.server.alive, 10);
			must(sender.stored().CKBound !== undefined, "no message is waiting");
			openDropIn(stage);
			world.waitUntil(() => sender.stored().CKBound === undefined, 10);
		},
	},
	{
		title: "OnError reports a value that cannot be stored",
		modules: ["dropIn/library"],
		play: (stage) => {
			const { library, profile } = openDropIn(stage);
			let isHeard = false;
			library.OnError.Connect(() => (isHeard = true));
			profile.Data.odd = "\xff";
			stage.lobby.run(() => profile.Save());
			stage.world.waitUntil(() => isHeard, 5);
		},
	},
	{
		title: "concurrent callers of NextAsync return",
		modules: ["dropIn/versions"],
		play: (stage) => {
			const { world, lobby } = stage;
			const query = openDropIn(stage).store.VersionQuery("a");
			const calls = [1, 2].map(() => lobby.start(() => query.NextAsync()));
			world.waitUntil(() => calls.every(({ answeredAt }) => answeredAt !== undefined), 5);
		},
	},
];
