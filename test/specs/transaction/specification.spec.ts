import { Profile, transaction } from "../../../src";
import { readOptions } from "../../../src/transaction/options";
import { DEFAULT_RETRY } from "../../../src/util/threads/retry";
import { same, textOf, thrownBy } from "../assertions";
import { Coins, Game, play } from "../game";

function joinWith(lobby: Game, user: number, coins: number): Profile<Coins> {
	const { profile } = lobby.join(user);
	lobby.set(profile, coins).unwrap();
	lobby.save(profile).unwrap();
	return profile;
}

// The samples of the specification's page on transactions, with Baton's names.
export = () => {
	for (const [coins, printed, stored] of [
		[100, "committed", "70 30"],
		[10, "cancelled", "10 0"],
	] as const) {
		it(`the first sample prints ${printed} if a player with ${coins} coins pays 30 to a guild`, () => {
			play((lobby, world) => {
				const player = joinWith(lobby, 7, coins);
				const guilds = new Game(world, { on: lobby.server, driver: { name: "Guilds", defaults: { bank: 0 } } });
				const guild = guilds.driver.lockless("Guild").unwrap();
				const result = lobby.run(() =>
					transaction([player, guild], (ctx) => {
						const [p, g] = [ctx.get(player), ctx.get(guild)];
						if (p.coins < 30) return false;
						ctx.set(player, { coins: p.coins - 30 });
						ctx.set(guild, { bank: g.bank + 30 });
					}),
				);
				same(
					!result.success ? result.error.message : result.value ? "committed" : "cancelled",
					printed,
					"the output",
				);
				const bank = guilds.run(() => guilds.driver.peek("Guild")).unwrap()?.bank ?? 0;
				same(`${lobby.run(() => lobby.driver.peek(7)).unwrap()?.coins} ${bank}`, stored, "the coins");
			});
		});
	}

	it("the second sample moves coins with a driver's positional form", () => {
		play((lobby) => {
			const [a, b] = [7, 8].map((user) => joinWith(lobby, user, 100));
			const outcome = lobby.run(() =>
				lobby.driver
					.transaction([a, b], (data) => [{ coins: data[0].coins - 5 }, { coins: data[1].coins + 5 }])
					.unwrap(),
			);
			same(`${outcome} ${a.data.coins} ${b.data.coins}`, "committed 95 105", "the outcome and the coins");
		});
	});

	it("the third sample commits with its options, of which txTtl and lockTtl are aliases", () => {
		play((lobby) => {
			const profiles = [7, 8].map((user) => joinWith(lobby, user, 100));
			const options = { txTtl: 60, lockTtl: 10, retryAttempts: 5, retryBase: 1 };
			const result = lobby.run(() =>
				transaction(profiles, (ctx) => profiles.forEach((each) => ctx.set(each, { coins: 1 })), options),
			);
			same(result.unwrap(), "committed", "the outcome");
		});
		const [aliased, named] = [
			{ txTtl: 5, lockTtl: 6 },
			{ ttlSeconds: 5, lockTtlSeconds: 6 },
		];
		same(textOf(readOptions(aliased, DEFAULT_RETRY)), textOf(readOptions(named, DEFAULT_RETRY)), "the settings");
		thrownBy(() => readOptions({ txTtl: 0 }, DEFAULT_RETRY), '"txTtl" must be');
	});
};
