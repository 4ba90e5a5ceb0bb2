import { must, same } from "../../assertions";
import { KEY } from "../../game";
import { MixedGame } from "../../releases/mixedGame";
import { Data, dropIn, GAP, recordIn } from "../../shareWith/writers";
import { atEachWrite, recordEnd, recordEnds, Scene } from "../scene";

/** Values that JSON or a log cannot hold as they are. */
const odd = (): Data => ({ list: [0 / 0, undefined, math.huge, 1] });

export const DROP_INS: ReadonlyArray<Scene> = [
	{
		name: "drop-in",
		since: 3,
		record: (build) =>
			recordEnds((world) => {
				const { server, store, start } = dropIn(world, build);
				server.run(() => [1, 2].forEach((coins) => store.MessageAsync(KEY, { coins })));
				const profile = start();
				const handlers = new Array<() => void>();
				server.run(() => {
					profile.MessageHandler((_, processed) => handlers.push(processed));
					handlers[0]();
					profile.Save();
					profile.OnAfterSave.Wait();
					handlers[1]();
					profile.AddUserId(9);
					profile.Data.list = odd().list;
				});
				world.wait(4);
				same(recordIn(world).GlobalUpdates[1].size(), 1, "the saved messages");
				return [server, { data: odd(), userIds: [9], messages: 0 }];
			}),
		read: (world, build) => {
			const { Data: data, UserIds: userIds } = dropIn(world, build).start();
			return { data, userIds, messages: recordIn(world).GlobalUpdates[1].size() };
		},
	},
	{
		name: "reserved-names",
		since: 3,
		record: (build) => [
			recordEnd("shutdown", (world) => {
				const { server, start } = dropIn(world, build);
				const { Data: data } = start();
				[data.name, data["CKCarried'"]] = [`${GAP}'`, 1];
				return [server, data];
			}),
		],
		read: (world, build) => dropIn(world, build).start().Data,
	},
	{
		name: "share-with",
		since: 3,
		record: (build) =>
			recordEnds((world) => {
				const host = new MixedGame(world, build, { shareWith: "ProfileStore" }).attach();
				host.change(host.join().profile, (data) => ({ ...data, coins: 5 }));
				world.wait(4);
				return [host.server, 5];
			}),
		read: (world, build) =>
			new MixedGame(world, build, { shareWith: "ProfileStore" }).attach().join().profile.data.coins,
	},
	atEachWrite({
		name: "trade-async-with-message",
		since: 5,
		prepare: (world, build) => {
			const { server, store, start } = dropIn(world, build, { coins: 100 });
			const profile = start();
			const pay = (): boolean => {
				profile.Data.coins = 90;
				must(store.MessageAsync("Player_8", { coins: 10 }), "the message is refused");
				return true;
			};
			return [server, () => server.spawn(() => store.TradeAsync([profile], pay))];
		},
		read: (world, build) => {
			const { server, store } = dropIn(world, build, { coins: 100 });
			const [payer, payee] = [KEY, "Player_8"].map((key) => server.run(() => store.StartSessionAsync(key)));
			server.run(() =>
				payee.MessageHandler<{ coins: number }>(({ coins }, processed) => {
					payee.Data.coins = (payee.Data.coins as number) + coins;
					processed();
				}),
			);
			world.wait(10);
			return `${payer.Data.coins} ${payee.Data.coins}`;
		},
		outcomes: ["100 100", "90 110"],
	}),
];
