import { SortedItem } from "../../../kit/cloud/memoryStore/sortedMap";
import { Server } from "../../../kit/cloud/server";
import { simulate, withServer } from "../../../kit/cloud/simulate";
import { expectText, thrownBy } from "../assertions";
import { problemOf } from "../cloud/helpers";

const ASCENDING = { Name: "Ascending" } as Enum.SortDirection;
const DESCENDING = { Name: "Descending" } as Enum.SortDirection;

function valuesOf(items: ReadonlyArray<SortedItem>): string {
	return items.map(({ value }) => value as number).join(" ");
}

function write(server: Server, key: string, bytes: number): string | undefined {
	const map = server.memoryStores.GetHashMap("map");
	return problemOf(server, () => map.SetAsync(key, string.rep("v", bytes), 3600));
}

// MemoryStoreService.
export = () => {
	describe("MemoryStore's sorted maps", () => {
		it("list items by sort key (numbers, then strings, then none), and ties by key [docs: memory-stores/sorted-map]", () => {
			withServer({}, (server) => {
				const map = server.memoryStores.GetSortedMap("scores");
				server.run(() => {
					map.SetAsync("player0", 7, 60);
					map.SetAsync("player6", 6, 60, "text");
					map.SetAsync("player5", 5, 60, 1);
					map.SetAsync("player4", 4, 60, 1);
					map.SetAsync("player1", 1, 60, -1);
					const all = map.GetRangeAsync(ASCENDING, 200);
					expect(valuesOf(all)).to.equal("1 4 5 6 7");
					const back = map.GetRangeAsync(DESCENDING, 2);
					expect(valuesOf(back)).to.equal("7 6");
					// Bounds are exclusive.
					const some = map.GetRangeAsync(ASCENDING, 200, { key: "player4", sortKey: 1 }, { key: "player0" });
					expect(valuesOf(some)).to.equal("5 6");
					expect(map.GetSizeAsync()).to.equal(5);
					thrownBy(() => map.GetRangeAsync(ASCENDING, 201), "InvalidRequest");
				});
			});
		});

		it("UpdateAsync changes value and sort key; nil leaves both [docs: memory-stores/sorted-map]", () => {
			withServer({}, (server, world) => {
				const map = server.memoryStores.GetSortedMap("scores");
				server.run(() => {
					map.SetAsync("k", { kills: 1 }, 60, 1);
					const [value, sortKey] = map.UpdateAsync(
						"k",
						(old, score) => $tuple({ kills: (old as { kills: number }).kills + 1 }, (score as number) + 1),
						60,
					);
					expect((value as { kills: number }).kills).to.equal(2);
					expect(sortKey).to.equal(2);
					map.UpdateAsync("k", () => $tuple(undefined), 60);
					expect(map.GetAsync("k")[1]).to.equal(2);
					expect(server.memoryStores.GetHashMap("scores").GetAsync("k")).to.equal(undefined);
				});
				world.wait(60);
				expect(server.run(() => map.GetAsync("k")[0])).to.equal(undefined);
			});
		});

		it("reading a range costs one request unit for each item [docs: memory-stores]", () => {
			withServer({}, (server, world) => {
				const map = server.memoryStores.GetSortedMap("scores");
				server.run(() => {
					for (let index = 0; index < 100; index++) map.SetAsync(`k${index}`, index, 600);
					server.platform.task.wait(60);
					const before = world.services.memory.units.countOf("units");
					map.GetRangeAsync(ASCENDING, 80);
					expect(world.services.memory.units.countOf("units")).to.equal(before + 80);
				});
			});
		});
	});

	describe("the experience's MemoryStore quotas", () => {
		it("allow all servers together 1,000 request units a minute, plus 120 for each player [docs: memory-stores]", () => {
			simulate({}, (world) => {
				const servers = [world.startServer(), world.startServer()];
				servers[0].join(1);
				let answered = 0;
				for (let index = 0; index < 1500; index++) {
					const server = servers[index % 2];
					server.spawn(() => {
						if (pcall(() => server.memoryStores.GetHashMap("map").GetAsync(`k${index}`))[0]) answered += 1;
					});
				}
				world.wait(1);
				expect(answered).to.equal(1120);
				world.wait(60);
				expect(problemOf(servers[1], () => servers[1].memoryStores.GetHashMap("map").GetAsync("k"))).to.equal(
					undefined,
				);
			});
		});

		it("reject writes beyond 64 KB plus 1.2 KB for each player, but accept smaller values [docs: memory-stores]", () => {
			simulate({}, (world) => {
				const [one, two] = [world.startServer(), world.startServer()];
				expect(write(one, "a", 32000)).to.equal(undefined);
				expect(write(two, "b", 32000)).to.equal(undefined);
				expectText(write(one, "c", 2500), "TotalMemoryOverLimit");
				expect(write(two, "b", 31000)).to.equal(undefined);
				expectText(write(one, "c", 5000), "TotalMemoryOverLimit");
				two.join(1);
				two.join(2);
				expect(write(one, "c", 4500)).to.equal(undefined);
			});
		});

		it("keep their size in bytes for days after players leave [docs: memory-stores]", () => {
			withServer({}, (server, world) => {
				const players = [1, 2, 3, 4].map((userId) => server.join(userId));
				world.wait(60);
				for (const player of players) server.leave(player);
				expect(write(server, "a", 32000)).to.equal(undefined);
				expect(write(server, "b", 32000)).to.equal(undefined);
				expect(write(server, "c", 5000)).to.equal(undefined);
				expectText(write(server, "d", 3000), "TotalMemoryOverLimit");
			});
		});
	});
};
