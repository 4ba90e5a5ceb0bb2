import { withServer } from "../../../kit/cloud/simulate";

/** Starts five calls, of which the first is a slow write. Returns their names in the order of their ends. */
function endsOf(writesTakeTurns: boolean): string {
	const ends = new Array<string>();
	withServer({ switches: { writesTakeTurns } }, (server, world) => {
		const store = server.platform.dataStores.GetDataStore("Coins");
		const start = (name: string, call: () => unknown): void => {
			server.spawn(() => {
				pcall(call);
				ends.push(name);
			});
			world.wait(0.5);
		};
		// The read cache then has the key, so an update could run its transform at once.
		server.run(() => store.UpdateAsync("k", () => $tuple(0)));
		world.faults.add({ service: "DataStore", key: "k", effect: "delay", seconds: 10, count: 1 });
		start("slow", () => store.UpdateAsync("k", () => $tuple(1)));
		start("cancel", () => store.UpdateAsync("k", () => $tuple(undefined)));
		start("remove", () => store.RemoveAsync("k"));
		start("read", () => store.GetAsync("k", server.platform.uncachedRead));
		start("other", () => store.UpdateAsync("other", () => $tuple(1)));
		world.wait(15);
	});
	return ends.join(" ");
}

export = () => {
	it("a slow write delays no other call of its server", () => {
		expect(endsOf(false)).to.equal("cancel remove read other slow");
	});

	it("with writesTakeTurns, a slow write delays only its server's writes of that key, which keep their order", () => {
		expect(endsOf(true)).to.equal("read other slow cancel remove");
	});

	it("with writesTakeTurns, a write that fails or whose thread is cancelled still ends its turn", () => {
		withServer({ switches: { writesTakeTurns: true } }, (server, world) => {
			const { task: tasks, dataStores } = server.platform;
			const write = (value: number) => dataStores.GetDataStore("Coins").UpdateAsync("k", () => $tuple(value));
			world.faults.add({ service: "DataStore", key: "k", effect: "failBefore", count: 1 });
			server.run(() => {
				tasks.spawn(() => pcall(write, 1));
				tasks.cancel(tasks.spawn(() => write(2)));
				write(3);
			});
			expect(world.store("Coins").get("k")).to.equal(3);
		});
	});
};
