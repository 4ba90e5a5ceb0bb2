import { World } from "../../../kit/cloud/world";
import { expectText } from "../assertions";
import { onServer } from "../cloud/helpers";

/** 1,100 removed keys, then one that is there. */
function fill(world: World) {
	const stored = world.store("Coins");
	for (const index of $range(1, 1100)) {
		stored.set(`k${index}`, 1);
		stored.remove(`k${index}`);
	}
	stored.set("kept", 1);
}

export = () => {
	describe("ListKeysAsync without removed keys", () => {
		it("scans 512 keys per request, so a page may be empty [docs: DataStore]", () => {
			onServer({}, (store, _, world) => {
				fill(world);
				const pages = store.ListKeysAsync("k", 0, "", true);
				const sizes = [pages.GetCurrentPage().size()];
				while (!pages.IsFinished) {
					pages.AdvanceToNextPageAsync();
					sizes.push(pages.GetCurrentPage().size());
				}
				expect(sizes.join()).to.equal("0, 0, 1");
			});
		});

		it("no longer scans a key 30 days after its removal [docs: GlobalDataStore]", () => {
			onServer({ maxSeconds: math.huge }, (store, _, world) => {
				fill(world);
				world.wait(30 * 86400);
				expect(store.ListKeysAsync("k", 0, "", true).GetCurrentPage()[0].KeyName).to.equal("kept");
			});
		});
	});

	it("a hash map's key allows 5,000 writes and 15,000 reads a minute, and an update counts as both [docs: memory-stores] [long]", () => {
		onServer({ switches: { otherPlayers: 1000 } }, (_, server, world) => {
			const map = server.memoryStores.GetHashMap("map");
			const refused = (times: number, call: () => unknown) => {
				let count = 0;
				for (let made = 0; made < times; made++) {
					server.spawn(() => {
						const [isOk, why] = pcall(call);
						if (isOk) return;
						expectText(tostring(why), "PartitionRequestsOverLimit");
						count += 1;
					});
				}
				world.wait(1);
				return count;
			};
			map.UpdateAsync("k", () => 1, 60);
			expect(refused(5000, () => map.SetAsync("k", 1, 60))).to.equal(1);
			expect(refused(15000, () => map.GetAsync("k"))).to.equal(1);
			expect(refused(1, () => map.SetAsync("other", 1, 60))).to.equal(0);
		});
	});
};
