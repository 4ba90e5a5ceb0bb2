import { CostlyTrades } from "../../../bench/workloads/cancels";
import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import * as Baton from "../../../src";
import { must, same } from "../assertions";
import { Game } from "../game";

/** Trades between the players in `seats`. Returns the problem, and whether the function ran in the caller's frame. */
type Trade = (seats: ReadonlyArray<number>, commits?: boolean) => string;

function play(tradeSeconds: number, body: (trades: CostlyTrades, trade: Trade, world: World) => void): void {
	simulate({}, (world) => {
		const trades = new CostlyTrades(world, 6, tradeSeconds);
		const trade: Trade = (seats, commits = false) =>
			trades.server.run(() => {
				const began = world.now();
				let when = "never";
				const listed = seats.map((seat) => trades.profiles[seat]);
				const [, problem] = trades.store.TradeAsync(listed, () => {
					when = world.now() === began ? "at once" : "later";
					return commits;
				});
				return `${problem ?? "stored"} ${when}`;
			});
		body(trades, trade, world);
	});
}

const isLimited = (share: number) => must(share > 0.05 && share <= 0.2, `a share of ${share}`);

export = () => {
	for (const call of ["trade", "transaction"]) {
		it(`spamming a driver's cancelled ${call}, which scans drop-in profiles, uses at most 20% of server time`, () =>
			play(0.1, (trades, _, world) => {
				const lobby = new Game(world, { on: trades.server, driver: { platform: trades.platform } });
				const [a, b] = [lobby.load("A"), lobby.load("B")];
				const began = world.now();
				while (world.now() < began + 10) {
					lobby.start(() =>
						call === "trade" ? Baton.trade(a, b, () => false) : Baton.transaction([a, b], () => false),
					);
					world.wait(1 / 30);
				}
				isLimited(trades.spentSeconds / 10);
			}));
	}

	describe("a player who spams TradeAsync uses at most 20% of server time", () => {
		for (const partners of [0, 1, 2, 5]) {
			it(`with ${partners} partners, and only one call waits`, () =>
				play(0.1, (trades) => {
					isLimited(trades.spam(10, partners));
					same(trades.waiting, 1, "waiting calls");
				}));
		}

		it("if the function throws", () => play(0.1, (trades) => isLimited(trades.spam(10, 1, () => error("no")))));

		it("if the outcome is rejected", () =>
			play(0.1, (trades) => {
				const spoil = () => {
					rawset(trades.profiles[0].Data, "callback", print);
				};
				isLimited(trades.spam(10, 1, spoil));
			}));

		it("if the calls queue up behind an OnSave listener that yields", () =>
			play(0.1, (trades) => {
				trades.profiles[0].OnSave.Connect(() => trades.server.task.wait(1));
				isLimited(trades.spam(10, 1));
			}));
	});

	it("the delay after repeated cancels of TradeAsync does not affect the other trades of a spammer's partner", () =>
		play(0.1, (trades, trade) => {
			trades.spam(5, 1);
			same(trade([1, 2]), "cancelled at once", "the first trade");
			same(trade([1]), "cancelled at once", "the second");
			same(trade([1, 3], true), "stored at once", "the third");
		}));

	for (const spammers of [2, 4]) {
		it(`TradeAsync does not delay a player to whom ${spammers} others keep sending cancelled gifts`, () =>
			play(0.05, (trades, trade, world) => {
				const { server, store, profiles } = trades;
				const began = world.now();
				for (const seat of $range(2, spammers + 1)) {
					server.spawn(() => {
						for (;;) {
							server.task.spawn(() => store.TradeAsync([profiles[seat], profiles[0]], () => false));
							server.task.wait(0.1);
						}
					});
				}
				// Until their first charges are paid, many spammers look like one who changes partners.
				world.wait(spammers === 2 ? 0.5 : 2);
				for (const call of $range(1, 10)) {
					if (call === 9) same(trade([0, 1]), "cancelled at once", "the player's own cancel");
					same(trade([0, 1], true), "stored at once", `trade ${call}`);
					world.wait(1);
				}
				isLimited(trades.spentSeconds / (world.now() - began));
			}));
	}

	it("TradeAsync no longer counts a partner's cancelled trades toward its delay after a minute", () =>
		play(0.1, (trades, trade, world) => {
			for (const _ of $range(1, 10)) trade([1, 2]);
			world.wait(65);
			trades.spam(2, 1);
			same(trade([1, 2], true), "stored at once", "the trade");
		}));

	for (const [calls, tradeSeconds] of [
		[300, 0],
		[50, 0.001],
		[3, 0.5],
	]) {
		it(`TradeAsync adds no delay after only ${calls} cancelled trades of ${tradeSeconds} s each`, () =>
			play(tradeSeconds, (_trades, trade) => {
				for (const call of $range(1, calls)) same(trade([0, 1]), "cancelled at once", `call ${call}`);
			}));
	}

	it("committed trades do not count toward the delay that TradeAsync adds after repeated cancels", () =>
		play(0.5, (_trades, trade) => {
			for (const call of $range(1, 5)) same(trade([0, 1], true), "stored at once", `call ${call}`);
		}));

	it("TradeAsync returns busy while another call is delayed for repeated cancels, until that call's thread is cancelled", () =>
		play(0.1, ({ server, store, profiles }, trade) => {
			for (const _ of $range(1, 3)) trade([0, 1]);
			const thread = server.run(() =>
				server.task.spawn(() => store.TradeAsync([profiles[0], profiles[1]], error)),
			);
			same(trade([0, 1]), "busy never", "the second call");
			server.run(() => server.task.cancel(thread));
			same(trade([0, 1], true), "stored later", "the third");
		}));

	it("TradeAsync returns ended without running its function if a session ends while it is delayed for repeated cancels", () =>
		play(0.1, ({ server, profiles }, trade) => {
			for (const _ of $range(1, 3)) trade([0, 1]);
			server.run(() => server.task.delay(0.2, () => profiles[1].EndSession()));
			same(trade([0, 1], true), "ended never", "the answer");
		}));
};
