import { create } from "../../../src/dropIn/profileStore";
import { TAILS_NAME } from "../../../src/wal/generation";
import { holds, textOf } from "../assertions";
import { KEY, play, SETTLE_SECONDS } from "../game";

export = () => {
	for (const service of ["MemoryStore", "DataStore"] as const) {
		it(`rule T5.11: RemoveAsync fails and keeps the record while the log in ${service} cannot be erased`, () => {
			play(({ server }, world) => {
				const crashed = world.startServer();
				const [mine, theirs] = [server, crashed].map((each) =>
					each.run(() => create(each.platform).New("Notes", { text: "" })),
				);
				crashed.run(() => (theirs.StartSessionAsync(KEY).Data.text = "private"));
				world.wait(SETTLE_SECONDS);
				crashed.crash();
				const remove = (): string => {
					const isRemoved = server.run(() => mine.RemoveAsync(KEY));
					const log = textOf(world.services.memory.memory.inspect(TAILS_NAME, crashed.jobId)?.value);
					const isStored = world.store("Notes").get(KEY) !== undefined;
					return `removed ${isRemoved}, stored ${isStored}, logged ${holds(log, "private")}`;
				};
				const outage = world.faults.add({ service, store: TAILS_NAME, effect: "failBefore" });
				expect(remove()).to.equal("removed false, stored true, logged true");
				outage.remove();
				expect(remove()).to.equal("removed true, stored false, logged false");
			});
		});
	}
};
