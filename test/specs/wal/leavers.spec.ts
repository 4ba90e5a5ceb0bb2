import { Server } from "../../../kit/cloud/server";
import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { DataDriver } from "../../../src";
import { create } from "../../../src/dropIn/profileStore";
import { holds, must, same } from "../assertions";
import { playWith } from "../game";

interface Data {
	items: Array<string>;
}

/** A profile that names no player. */
interface Opened {
	readonly add: (item: string) => unknown;
	readonly count: () => number;
	readonly release: () => unknown;
}

const STORE = "Players";

const LIBRARIES = {
	"a drop-in": ({ platform }: Server) => {
		const store = create(platform).New<Data>(STORE, { items: [] });
		return (key: string): Opened => {
			const profile = store.StartSessionAsync(key);
			const { items } = profile.Data;
			return { add: (item) => items.push(item), count: () => items.size(), release: () => profile.EndSession() };
		};
	},
	"a driver that only loads": ({ platform }: Server) => {
		const driver = new DataDriver<Data>({ name: STORE, defaults: { items: [] }, platform });
		return (key: string): Opened => {
			const profile = driver.load(key, { waitForLock: true }).unwrap();
			return {
				add: (item) => profile.update(({ items }) => ({ items: [...items, item] })),
				count: () => profile.data.items.size(),
				release: () => profile.release(),
			};
		};
	},
};

/** Starts a server with `size` players, whose profiles the game releases when they leave. */
function crowd(world: World, library: keyof typeof LIBRARIES, size: number) {
	const server = world.startServer();
	const open = server.run(() => LIBRARIES[library](server));
	const players = table.create(size, 0).map((_, index) => server.join(index + 1));
	const profiles = players.map(({ UserId }) => server.run(() => open(`Player_${UserId}`)));
	server.platform.players.PlayerRemoving.Connect(({ UserId }) => profiles[UserId - 1].release());
	world.wait(20);
	const addItems = (count = size): void =>
		server.run(() => {
			for (const index of $range(0, count - 1)) profiles[index].add(string.rep("x", 100));
		});
	return { server, players, profiles, addItems };
}

export = () => {
	for (const library of ["a drop-in", "a driver that only loads"] as const) {
		it(`${library} keeps logging in a DataStore outage after most players have left`, () => {
			simulate({}, (world) => {
				const { server, players, addItems } = crowd(world, library, 20);
				const outage = world.faults.add({ service: "DataStore", effect: "failBefore" });
				addItems();
				for (const player of players) if (player.UserId > 2) server.leave(player);
				for (const _ of $range(1, 6)) {
					addItems(2);
					world.wait(10);
				}
				server.crash();
				outage.remove();
				same(crowd(world, library, 1).profiles[0].count(), 7, "the items");
			});
		});

		it(`${library} saves 50 players within 4 s of a shutdown, with DataStore calls of 3 s`, () => {
			simulate({}, (world) => {
				const { server, players, addItems } = crowd(world, library, 50);
				world.faults.add({ service: "DataStore", effect: "delay", seconds: 3 });
				addItems();
				const isSaved = ({ UserId }: Player): boolean =>
					world.store(STORE).get<{ Data: Data }>(`Player_${UserId}`)!.Data.items.size() === 1;
				let saved = 0;
				world.after(4, () => (saved = players.filter(isSaved).size()));
				server.shutdown({ order: "removingFirst" });
				world.wait(4);
				same(saved, 50, "the saved players");
				must(!holds(server.warnings.join(), "[log_failing]"), "the log fails");
			});
		});
	}

	it("the log of open non-player profiles moves to the DataStore once the players, and their MemoryStore quota, are gone", () => {
		playWith({ attach: false }, (lobby, world) => {
			const players = table.create(30, 0).map((_, index) => lobby.server.join(index + 1));
			const plots = players.map(({ UserId }) => lobby.load(`Plot_${UserId}`));
			const spillsAfterEdits = (): number => {
				const since = world.now();
				for (const plot of plots) lobby.earn(plot, 1);
				world.wait(4);
				return world.trace.durableWrites({ service: "DataStore", store: "CKTails", since });
			};
			same(spillsAfterEdits(), 0, "the log's DataStore writes on the full server");
			for (const player of players) lobby.server.leave(player);
			must(spillsAfterEdits() > 0, "the empty server's log stays in MemoryStore");
		});
	});
};
