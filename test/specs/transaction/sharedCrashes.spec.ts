import { must, same } from "../assertions";
import { Payers, withPayers } from "./payers";

/** The lock, four prepares, the marker, four cleanups and the marker's removal. */
const WRITES = 11;
const MARKER = 6;
const [NONE, ALL] = ["100 100 100 100", "90 90 90 130"];

/** Three payments, then the saves that clean up. Yields. */
function play(host: Payers, hasIds: boolean): void {
	const bank = host.bank();
	for (const index of [0, 1, 2]) host.deposit(index, { id: hasIds ? `pay ${index}` : undefined });
	host.world.wait(5);
	for (const profile of [bank, ...host.purses]) if (host.server.alive) host.server.spawn(() => profile.save());
	host.world.wait(5);
}

function flush(host: Payers) {
	const bank = host.bank();
	host.run(() => bank.increment("coins", 0)).unwrap();
	return host.save(bank);
}

export = () => {
	it(`a shared commit of three transactions makes ${WRITES} writes`, () => {
		withPayers((host) => {
			const beyond = host.world.faults.add({
				service: "DataStore",
				durableOnly: true,
				nth: 99,
				effect: "failBefore",
			});
			play(host, true);
			expect(beyond.seen).to.equal(WRITES);
		});
	});

	for (const nth of $range(1, WRITES)) {
		const where = { service: "DataStore", durableOnly: true, nth, count: 1 } as const;
		for (const effect of ["crashBefore", "crashAfter"] as const) {
			const stored = effect === "crashAfter" ? nth : nth - 1;
			for (const build of ["today", "released"] as const) {
				it(`rules 6.8 and 6.9: ${effect} write ${nth}: a server (${build}) applies all payments or none, once per id`, () => {
					for (const hasIds of [false, true]) {
						withPayers((host, world) => {
							world.faults.add({ ...where, server: host.server, effect });
							play(host, hasIds);
							must(!host.server.alive, "it has not crashed");
							const successor = new Payers(world, [1, 2, 3], build);
							flush(successor).unwrap();
							same(successor.balances(), stored >= MARKER ? ALL : NONE, "the coins");
							if (!hasIds) return;
							// By other players than before, so that only the bank can know the id.
							for (const index of [0, 1, 2]) {
								successor.deposit((index + 1) % 3, { id: `pay ${index}` });
								same(successor.answers(), "committed", "the repeat");
							}
							same(successor.balances(), ALL, "the coins after the repeats");
						});
					}
				});
			}
		}

		it(`rule 6.8: write ${nth} fails, loses its answer, lands late or lands twice: each payment counts once`, () => {
			for (const effect of ["failBefore", "loseAnswer", "landLate", "duplicate"] as const) {
				withPayers((host, world) => {
					const fault = world.faults.add({ ...where, effect, seconds: 12 });
					play(host, true);
					world.wait(15);
					same(fault.hits, 1, "hits");
					same(host.answers(), "committed committed committed", effect);
					same(host.balances(), ALL, effect);
				});
			}
		});
	}
};
