import { must } from "../assertions";
import { play, recordOf, STORE } from "../game";

export = () => {
	it("unreferenced lockless handles are garbage collected, while referenced ones and those with listeners keep working", () => {
		play((host) => {
			const open = () => host.driver.lockless("Guild").unwrap();
			const dropped = new WeakSet<object>();
			const heard = new Array<string>();
			const kept = host.run(open);
			host.run(() => {
				open().onChanged.connect(({ coins }) => heard.push(`${coins}`));
				open().onSaved.once(() => heard.push("saved"));
				for (let count = 0; count < 500; count++) {
					const handle = open();
					dropped.add(handle);
					handle.increment("coins", 1);
					if (count % 2 === 0) handle.onSaved.connect(() => {}).disconnect();
				}
			});
			// Only allocation drives the collector. A finished thread may still hold the last handles.
			for (let round = 0; round < 5000 && dropped.size() > 2; round++) {
				for (let count = 0; count < 1000; count++) table.create(20);
			}
			must(dropped.size() <= 2, `${dropped.size()} handles are kept`);
			host.save(kept).unwrap();
			expect(kept.data?.coins).to.equal(500);
			expect(heard.join(" ")).to.equal("500 saved");
		});
	});

	it("Baton warns once when 50 servers have recently written a lockless key, not counting writes from an hour ago", () => {
		for (const [others, age, warnings] of [
			[48, 0, 0],
			[49, 0, 1],
			[49, 3600, 0],
		]) {
			play((host, world) => {
				const Flushed: Record<string, number> = {};
				for (const index of $range(1, others))
					Flushed[`w${index}`] = (host.server.platform.time() - age) * 1000;
				world.store(STORE).set("Guild", recordOf(0, { Meta: { Turn: 1, Migrations: [], Flushed } }));
				const guild = host.run(() => host.driver.lockless("Guild")).unwrap();
				for (const coins of [1, 2]) {
					host.run(() => guild.set("coins", coins)).unwrap();
					host.save(guild).unwrap();
				}
				expect(host.warned('50 servers write the lockless profile "Guild"')).to.equal(warnings);
			});
		}
	});
};
