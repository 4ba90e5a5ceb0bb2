import { Cloud } from "../../../kit/api";
import { simulate } from "../../../kit/cloud/simulate";
import { transaction } from "../../../src";
import { Store } from "../../../src/backend/store";
import { Handoff, internalsOf } from "../../../src/handoff/handoff";
import { orderedStoreBeside } from "../../../src/leaderboard/orderedStores";
import { BoundWatch } from "../../../src/message/boundWatch";
import { StoredMessage } from "../../../src/record/types";
import { ResolverContext } from "../../../src/recovery/context";
import { ok } from "../../../src/result";
import { earlierChangesOf } from "../../../src/session/commits/earlierChanges";
import { same } from "../assertions";
import { Lobby } from "../dropIn/lobby";
import { Game, play } from "../game";

const IDS = [1, 2, 3, 4, 5, 6, 7, 8];

export = () => {
	describe("whatever the heap's addresses and the garbage collector's timing", () => {
		it("a drop-in ends its sessions in the order of their keys at shutdown", () =>
			simulate({}, (world) => {
				const lobby = new Lobby(world);
				const ended = new Array<number>();
				for (const id of IDS) lobby.start(`Player_${id}`).OnLastSave.Connect(() => ended.push(id));
				lobby.server.shutdown();
				world.wait(30);
				same(ended.join(), IDS.join(), "the last saves");
			}));

		it("a late observer starts and stops in the order of the profiles' keys", () =>
			play((lobby) => {
				for (const id of IDS) lobby.join(id);
				const [started, stopped] = [new Array<number>(), new Array<number>()];
				const stop = lobby.run(() =>
					lobby.driver.observe(({ UserId }) => {
						started.push(UserId);
						return () => stopped.push(UserId);
					}),
				);
				lobby.run(stop);
				same(started.join(), IDS.join(), "the handlers");
				same(stopped.join(), IDS.join(), "the cleanups");
			}));

		it("the messages of unfinished transactions are checked in the order in which they were found", () =>
			play((lobby, world) => {
				const store = { platform: lobby.server.platform, readSparing: () => ok(undefined) } as unknown as Store;
				const checked = new Array<string>();
				const watch = new BoundWatch({ store } as ResolverContext<object>, {
					conclude: () => true,
					hand: () => {},
					forget: (id) => checked.push(id),
				});
				for (const id of IDS) lobby.run(() => watch.add("guild", { Id: `${id}` } as StoredMessage));
				world.waitUntil(() => checked.size() === IDS.size(), 120);
				same(checked.join(), IDS.join(), "the messages");
			}));

		it("messages and commits wait for separate logs in the order of their drivers", () =>
			simulate({}, (world) => {
				const on = world.startServer();
				const [byMessage, byCommit] = [new Array<number>(), new Array<number>()];
				const profiles = IDS.map((id) => {
					const handoff = on.run(() => new Handoff(on.platform, { jobId: on.jobId }));
					const tails = internalsOf(handoff).tails as unknown as Record<string, Callback>;
					const profile = new Game(world, { on, driver: { name: `Store${id}`, handoff } }).attach().load();
					tails.writeAllAhead = () => byMessage.push(id);
					tails.writeAhead = () => {
						if (!byCommit.includes(id)) byCommit.push(id);
						return false;
					};
					return profile;
				});
				on.run(() => {
					earlierChangesOf(on.platform).awaitWritten();
					transaction(profiles, (ctx) => {
						for (const profile of profiles) ctx.edit(profile, (data) => (data.coins += 1));
					}).unwrap();
				});
				world.wait(10);
				same(byCommit.join(), IDS.join(), "the logs of a commit");
				same(byMessage.join(), IDS.join(), "the logs of a message");
			}));

		it("a leaderboard in memory sorts equal scores by key", () =>
			play(({ server: { platform } }) => {
				const store = orderedStoreBeside({ platform, backend: { name: "Memory" } } as unknown as Store, "Top");
				for (const id of IDS) store.SetAsync(`${id}`, 1);
				const page = store.GetSortedAsync(false, 10).GetCurrentPage();
				same(page.map(({ key }) => key).join(), IDS.join(), "the keys");
			}));

		it("a table keyed by the kit's players has the same order in every cloud", () => {
			const orderOfPlayers = (): string => {
				const server = new Cloud().startServer({ scripts: false });
				for (const id of IDS) server.join(id);
				const players = new Set(server.game.GetService("Players").GetPlayers());
				same(players.size(), IDS.size(), "the players");
				return [...players].map(({ UserId }) => UserId).join();
			};
			same(orderOfPlayers(), orderOfPlayers(), "the order");
		});
	});
};
