import type { Profile } from "@rbxts/baton";
import { Cloud } from "@rbxts/baton-kit";

interface Arena {
	readonly closedAt: number;
	readonly bets: ReadonlyArray<{ readonly userId: number; readonly coins: number }>;
}

export = () => {
	for (const language of ["ts", "luau"]) {
		for (const count of [3, 30]) {
			it(`${language}: the shutdown sample refunds or keeps each of ${count} bets`, () => {
				const cloud = new Cloud();
				const server = cloud.startServer({ scripts: false });
				const path = `ServerScriptService/Game/whole/${language}/shutdown`;
				const { arena } = server.require<{ readonly arena: Profile<Arena> }>(path);
				const bets = new Array<number>(count, 0).map((_, index) => ({ userId: index + 1, coins: 10 }));
				server.run(() => arena.set("bets", bets));
				server.shutdown();

				const stored = cloud.store("Arenas").get<{ readonly Data: Arena }>("Arena_1")!.Data;
				const refunded = bets.filter(({ userId }) => {
					const record = cloud.store("PlayerData").get<{ Data: { coins: number } }>(`Player_${userId}`);
					return record?.Data.coins === 10;
				});
				expect(stored.closedAt > 0).to.equal(true);
				expect(refunded.size() >= 3).to.equal(true);
				expect(refunded.size() + stored.bets.size()).to.equal(count);
			});
		}
	}
};
