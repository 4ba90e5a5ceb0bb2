import { thrownBy } from "../assertions";
import { onServer } from "../cloud/helpers";

type Table = Map<unknown, unknown>;

/** What comes back of a value that was stored in a table, as the cloud's only server sees it. */
function roundTrip(value: unknown): unknown {
	let back: unknown;
	onServer({}, (store, server) => {
		store.UpdateAsync("k", () => $tuple({ value }));
		const [stored] = store.GetAsync("k", server.platform.uncachedRead);
		back = (stored as { value: unknown }).value;
	});
	return back;
}

function sizeOf(value: unknown): number {
	let size = 0;
	for (const [_] of pairs(value as Table)) size += 1;
	return size;
}

// What a data store makes of odd values.
export = () => {
	it("SetAsync of nil fails [live]", () => {
		onServer({}, (_store, server, world) => {
			world.store("Coins").set("k", 5);
			const store = server.dataStores.GetDataStore("Coins");
			thrownBy(() => store.SetAsync("k", undefined), "Argument 2 missing or nil");
			expect(world.store("Coins").get("k")).to.equal(5);
		});
	});

	it("NaN reads back as NaN, infinity as infinity [live]", () => {
		const nan = roundTrip(0 / 0);
		expect(typeIs(nan, "number") && nan !== nan).to.equal(true);
		expect(roundTrip(math.huge)).to.equal(math.huge);
		expect(roundTrip(-math.huge)).to.equal(-math.huge);
	});

	it("numbers read back exactly [live]", () => {
		for (const value of [0.1, 1 / 3, 2 ** 53 + 2, 1e300, 5e-324]) expect(roundTrip(value)).to.equal(value);
	});

	it("a DataStore stores {1, 2, x = 3} as {1, 2} [live]", () => {
		const mixed: Table = new Map<unknown, unknown>([
			[1, 1],
			[2, 2],
			["x", 3],
		]);
		const back = roundTrip(mixed) as Table;
		expect(back.get(1)).to.equal(1);
		expect(back.get(2)).to.equal(2);
		expect(sizeOf(back)).to.equal(2);
	});

	it("a DataStore keeps only [1] of {[1] = 1, [3] = 3} [live]", () => {
		const back = roundTrip(
			new Map([
				[1, 1],
				[3, 3],
			]),
		) as Table;
		expect(back.get(1)).to.equal(1);
		expect(sizeOf(back)).to.equal(1);
	});

	it('a DataStore stores the table key 2.5 as "2" [live]', () => {
		const back = roundTrip(new Map([[2.5, 1]])) as Table;
		expect(back.get("2")).to.equal(1);
		expect(sizeOf(back)).to.equal(1);
	});

	it("a DataStore rejects a table with a boolean key [live]", () => {
		onServer({}, (store, _server, world) => {
			const odd = new Map([[true, 1]]);
			thrownBy(() => store.UpdateAsync("k", () => $tuple({ odd })), "Invalid table key type used");
			expect(world.store("Coins").get("k")).to.equal(undefined);
		});
	});

	it("a buffer reads back as a buffer with the same bytes [live]", () => {
		const back = roundTrip(buffer.fromstring("a\0\xff"));
		expect(typeIs(back, "buffer") && buffer.tostring(back)).to.equal("a\0\xff");
	});

	it("a buffer may be the whole value, and what is written to it later is not stored [docs: versioning-listing-and-caching]", () => {
		onServer({}, (store, server, world) => {
			const map = buffer.fromstring("home");
			store.UpdateAsync("k", () => $tuple(map));
			buffer.writestring(map, 0, "ruin");
			const [first] = store.GetAsync("k", server.platform.uncachedRead);
			expect(buffer.tostring(first as buffer)).to.equal("home");
			buffer.writestring(first as buffer, 0, "ruin");
			expect(buffer.tostring(world.store("Coins").get("k") as buffer)).to.equal("home");
		});
	});

	it("metadata may hold tables [live]", () => {
		onServer({}, (store, server) => {
			const tags = { list: ["a", "b"] };
			store.UpdateAsync("k", () => $tuple(1, [7], { tags, kind: "pet" }));
			tags.list.push("later");
			const [, info] = store.GetAsync("k", server.platform.uncachedRead);
			const metadata = info!.GetMetadata() as { tags: typeof tags; kind: string };
			expect(metadata.kind).to.equal("pet");
			expect(metadata.tags.list.join("")).to.equal("ab");
			metadata.tags.list.clear();
			expect((info!.GetMetadata() as typeof metadata).tags.list.size()).to.equal(2);
		});
	});
};
