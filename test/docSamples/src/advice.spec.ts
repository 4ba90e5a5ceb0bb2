import type { DataDriver, Leaderboard, Profile } from "@rbxts/baton";
import { Cloud, GameServer } from "@rbxts/baton-kit";

/** What each sample exports, by its name in `test/node/integration/docs/spending.ts`. */
interface Samples {
	readonly starterItem: { readonly playerData: DataDriver<{ cars: Map<string, string> }> };
	readonly weeklyWins: { readonly playerData: DataDriver<{ weeklyWins: number }>; readonly winners: Leaderboard };
	readonly sellAll: {
		readonly sellAll: (
			seller: Profile<{ coins: number; rebirths: number; pets: Array<{ price: number }> }>,
		) => boolean;
	};
	readonly finalEdit: {
		readonly collectAtEnd: (owner: Profile<{ coins: number }>, plot: Profile<{ till: number }>) => void;
	};
}

/** A cloud starts on a Thursday, 30 s after midnight. */
const MONDAY = 4 * 86_400 - 30;

export = () => {
	for (const language of ["ts", "luau"]) {
		const sample = <K extends keyof Samples>(server: GameServer, name: K) =>
			server.require<Samples[K]>(`ServerScriptService/Game/whole/${language}/${name}`);
		const libraryOn = (server: GameServer) =>
			server.require<typeof import("./library")>(
				`ServerScriptService/${language === "ts" ? "Game/library" : "Baton"}`,
			);

		it(`a starter car that is traded to another new player is neither destroyed nor replaced (${language})`, () => {
			const cloud = new Cloud();
			const server = cloud.startServer({ scripts: false });
			const { playerData } = sample(server, "starterItem");
			const { trade } = libraryOn(server);
			server.run(() => playerData.attach());
			const [ann, bob] = [server.join(1), server.join(2)];
			cloud.wait(5);
			server.run(() =>
				trade(playerData.get(1)!, playerData.get(2)!, (from, to) => [
					{ ...from, cars: new Map<string, string>() },
					{ ...to, cars: new Map([...to.cars, ...from.cars]) },
				]).unwrap(),
			);
			ann.leave();
			ann.join(server);
			cloud.wait(10);
			expect([ann, bob].map(({ userId }) => playerData.get(userId)!.data.cars.size()).join()).to.equal("0, 2");
		});

		it(`selling 2,000 pets pays for each once with the multiplier, or changes nothing if the coins do not fit (${language})`, () => {
			const cloud = new Cloud();
			cloud.expectWarning("edit_rejected");
			const server = cloud.startServer({ scripts: false });
			const { sellAll } = sample(server, "sellAll");
			const library = libraryOn(server);
			server.run(() => {
				const defaults = { coins: 1, rebirths: 2, pets: new Array<{ price: number }>() };
				const check = (data: unknown) => (data as typeof defaults).coins <= 6000;
				const driver = new library.DataDriver({ name: "Pets", defaults, check });
				const seller = driver.load(1).unwrap();
				const sell = () => `${sellAll(seller)}: ${seller.data.coins} coins, ${seller.data.pets.size()} pets`;
				seller.set("pets", table.create(2000, { price: 1 }));
				expect(sell()).to.equal("false: 1 coins, 2000 pets");
				seller.set("coins", 0);
				for (const _ of $range(1, 2)) expect(sell()).to.equal("true: 6000 coins, 0 pets");
			});
		});

		for (const night of ["stays online", "leaves", "crashes"]) {
			it(`30 wins count only for their week if the player ${night} before midnight (${language})`, () => {
				const cloud = new Cloud();
				cloud.wait(MONDAY - 60);
				const [first, second] = [1, 2].map(() => cloud.startServer({ scripts: false }));
				const [{ playerData }, { winners }] = [first, second].map((server) => sample(server, "weeklyWins"));
				const ann = first.join(1);
				cloud.wait(30);
				first.run(() => playerData.get(1)!.increment("weeklyWins", 30).unwrap());
				cloud.wait(20);
				if (night === "leaves") ann.leave();
				if (night === "crashes") {
					cloud.expectWarning("lock_taken");
					first.crash();
				}
				cloud.wait(30);
				if (!ann.isPlaying()) ann.join(second);
				// The page allows an old score for two minutes after midnight, and the first look below comes 81 s
				// after it.
				if (night === "crashes") cloud.wait(39);
				const bestOf = (weeksAgo: 0 | 1) => second.run(() => winners.top(1, weeksAgo).unwrap()[0]?.value ?? 0);
				for (const _ of $range(1, 10)) {
					cloud.wait(61);
					expect(bestOf(0)).to.equal(0);
				}
				expect(bestOf(1)).to.equal(30);
			});
		}

		it(`the final edit leaves the till alone if the owner cannot hold its coins (${language})`, () => {
			const cloud = new Cloud();
			cloud.expectWarning("edit_rejected");
			const server = cloud.startServer({ scripts: false });
			const [{ DataDriver }, { collectAtEnd }] = [libraryOn(server), sample(server, "finalEdit")];
			const stored = server.run(() => {
				const check = (data: unknown) => (data as { coins: number }).coins <= 1000;
				const owners = new DataDriver({ name: "Owners", defaults: { coins: 990 }, check });
				const plots = new DataDriver({ name: "Plots", defaults: { till: 50 } });
				const [owner, plot] = [owners.load(1).unwrap(), plots.load(1).unwrap()];
				collectAtEnd(owner, plot);
				owner.release().unwrap();
				plot.release().unwrap();
				return [owners.peek(1).unwrap()!.coins, plots.peek(1).unwrap()!.till];
			});
			expect(stored.join()).to.equal("990, 50");
		});
	}
};
