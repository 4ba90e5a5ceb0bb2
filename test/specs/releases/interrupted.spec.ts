import { BOTH_WAYS, Build, crashAtEachWrite, MixedGame, plus } from "./mixedGame";

const PAIRS: ReadonlyArray<readonly [Build, Build]> = [["0c1bb75", "today"], ...BOTH_WAYS];

function partnerCoins(host: MixedGame): number {
	const { profile } = host.joinUntilIn(8, 900);
	// A transaction's message is applied once its marker has been read, which the join does not wait for.
	host.world.wait(5);
	return profile.data.coins;
}

export = () => {
	for (const builds of PAIRS) {
		describe(`after version ${builds[0]} crashes at any write, version ${builds[1]} atomically recovers`, () => {
			it("a trade, from its journal", () => {
				crashAtEachWrite(
					builds,
					(host, payer) => {
						const { profile } = host.join(8);
						return () => host.baton.trade(payer, profile, (a, b) => [plus(a, -10), plus(b, 10)]);
					},
					partnerCoins,
				);
			});

			it("a transaction of two players, from its marker", () => {
				crashAtEachWrite(
					builds,
					(host, payer) => {
						const { profile } = host.join(8);
						return () => host.pay(payer, profile);
					},
					partnerCoins,
				);
			});

			it("a transaction with a lockless record", () => {
				crashAtEachWrite(
					builds,
					(host, payer) => {
						const bank = host.bank();
						return () => host.pay(payer, bank);
					},
					(host) => host.bankCoins(),
				);
			});

			if (builds[0] === "0c1bb75") return;
			it("a transaction with a message, which waits in the inbox", () => {
				crashAtEachWrite(
					builds,
					(host, payer) => () =>
						host.baton.transaction([payer], (ctx) => {
							ctx.set(payer, plus(ctx.get(payer), -10));
							ctx.send(host.gift!, 8, 10);
						}),
					partnerCoins,
				);
			});
		});
	}
};
