import { BootedGame } from "../../../kit/api/host";
import { Chaos } from "../../../kit/chaos/chaos";
import { Boot } from "../../../kit/chaos/gameServers";
import { playChaos } from "../../../kit/chaos/play";
import { dataIn, textOf } from "../../../kit/chaos/stored";
import { DataDriver, escrow } from "../../../src";
import { Escrow } from "../../../src/escrow/types";
import { withRequests } from "../../../src/record/openRequests";
import { expectText, holds } from "../assertions";

const NOTHING: ReadonlySet<string> = new Set();
/** Longer than players stay in the end, if nothing keeps them. */
const SLOW_SECONDS = 45;

interface Purse {
	readonly coins: number;
}

const withdrawing: Chaos = {
	players: 2,
	exploiters: false,
	actions: { withdraw: (player) => player.fire("Withdraw") },
	rules: {
		"no coin is made or lost": (calm) => {
			const purses = [...calm.all("Players"), ...calm.all("Banks")];
			const coins = purses.reduce((sum, { data }) => sum + (data as Purse).coins, 0);
			return calm.same("coins", coins, 0);
		},
	},
};

/**
 * A player withdraws a coin and is gone at once, which leaves the request open. A server on which nobody has withdrawn defines
 * the escrow only after `delay` seconds, so that its successors are slow.
 */
function bankGame(delay: number): Boot {
	return (server) => {
		const { platform } = server;
		const driverOf = (name: string): DataDriver<Purse> =>
			new DataDriver({ name, defaults: { coins: 0 }, platform });
		let players: DataDriver<Purse> | undefined;
		let withdrawal: Escrow<Purse, number, number> | undefined;
		const define = (): Escrow<Purse, number, number> =>
			(withdrawal ??= escrow(players!, driverOf("Banks"), "withdraw", {
				take: (_, coins: number) => coins,
				decide: (bank, coins) => {
					bank.coins -= coins;
					return coins;
				},
				give: (data, coins) => {
					data.coins += coins;
				},
			}));
		server.spawn(() => {
			players = driverOf("Players");
			players.attach();
			platform.task.wait(delay);
			define();
		});
		const withdraw = (player: Player): void => {
			const profile = players?.profileOf(player);
			if (profile === undefined) return;
			platform.task.spawn(() => define().run(profile, "Bank", 1));
			profile.release();
		};
		return {
			game: { GetService: () => ({}) } as unknown as DataModel,
			start: () => {},
			join: (userId, name) => server.join(userId, name),
			require: () => withdrawing,
			fire: (_, player) => server.spawn(() => withdraw(player)),
			invoke: () => undefined,
			trigger: () => {},
			received: () => [],
		} satisfies BootedGame;
	};
}

export = () => {
	describe("chaos and escrows", () => {
		it("chaos extracts the game's data from a record with an open request", () => {
			const requests = { id: { Name: "buy", Key: "Stall", Order: 1 } };
			for (const data of [{ coins: 1 }, { coins: 1, CKEscrow: "the game's" }, ["a", "list"]]) {
				expect(textOf(dataIn({ Data: withRequests(data, requests), Meta: {} }))).to.equal(textOf(data));
				expect(textOf(dataIn({ Data: data, Meta: {} }))).to.equal(textOf(data));
			}
		});

		it("chaos waits until slow escrow requests are settled, and reports only the game's data [long]", () => {
			const stories = [1, 2, 3].map((seed) => {
				const report = playChaos(seed, NOTHING, bankGame(SLOW_SECONDS));
				expect(report.failure).to.equal(undefined);
				return report.story().join("\n");
			});
			expectText(stories.join("\n"), "stores Banks/Bank: ", "coins 0 → 1");
			expect(holds(stories.join("\n"), "CKEscrow")).to.equal(false);
		});

		it("chaos reports a request that the game never settles [long]", () => {
			const { failure = "" } = playChaos(1, NOTHING, bankGame(1e6));
			expectText(failure, "every escrow request is settled in the end", '"withdraw" of Players/Player_');
		});
	});
};
