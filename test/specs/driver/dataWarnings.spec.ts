import { same } from "../assertions";
import { Coins, Game, playWith } from "../game";

type Update = (data: Coins) => Coins;

/** What the server warns of while the updates run, one after the other, on two players. */
function warned(options: Parameters<typeof playWith<Coins>>[0], updates: ReadonlyArray<Update>): ReadonlyArray<string> {
	const heard = new Array<string>();
	playWith({ attach: false, ...options }, (lobby: Game) => {
		for (const key of ["k", "l"]) {
			const profile = lobby.server.run(() => lobby.driver.load(key)).unwrap();
			for (const change of updates) lobby.server.run(() => profile.update(change));
		}
		for (const text of lobby.server.warnings) heard.push(text);
	});
	return heard;
}

const studio = { server: { isStudio: true }, driver: { studio: "live" } } as const;
const typo = (data: Coins) => ({ ...data, coinz: 5 }) as Coins;

export = () => {
	describe("a rejected update", () => {
		it("warns once for each kind of invalid data, even on a live server", () => {
			const heard = warned({}, [
				() => ({ coins: 0 / 0 }),
				() => ({ coins: 0 / 0 }),
				() => undefined as never,
				(data) => data,
			]);
			same(heard.size(), 2, heard.join("\n"));
			expect(heard[0].find("data.coins", 1, true)[0]).to.be.ok();
			expect(heard[1].find('a "return" may be missing', 1, true)[0]).to.be.ok();
		});

		it("causes at most 20 warnings, however many different mistakes there are", () => {
			const updates = new Array<Update>();
			for (let nth = 1; nth <= 30; nth++) updates.push(() => ({ coins: 1, [`f${nth}`]: () => {} }));
			same(warned({}, updates).size(), 20, "the warnings");
		});

		it("of a released profile warns once per profile, and repeats are counted in a later summary", () => {
			for (const options of [studio, {}]) {
				playWith({ attach: false, ...options }, (lobby: Game) => {
					for (const key of ["k", "l"]) {
						const profile = lobby.server.run(() => lobby.driver.load(key)).unwrap();
						lobby.server.run(() => profile.release()).unwrap();
						for (const coins of [1, 2, 3]) lobby.server.run(() => profile.update(() => ({ coins })));
					}
					same(lobby.server.warnings.size(), 2, "the warnings");
					lobby.world.wait(31);
					same(lobby.warned('2 of "k" (released), 2 of "l" (released)'), 1, "the sums");
				});
			}
		});
	});

	describe("a field that an update adds", () => {
		it("causes one warning in Studio if it is not in the defaults and check ignores it", () => {
			const heard = warned(studio, [typo, typo, (data) => ({ coins: data.coins })]);
			same(heard.size(), 1, heard.join("\n"));
			expect(heard[0].find('"coinz"', 1, true)[0]).to.be.ok();
			const lax = (value: unknown) => typeIs((value as Coins).coins, "number");
			same(warned({ ...studio, driver: { ...studio.driver, check: lax } }, [typo]).size(), 1, "with a lax check");
		});

		it("causes no warning if check validates it, or on a live server", () => {
			const knows = (value: unknown) => {
				const { coinz } = value as { coinz?: unknown };
				return coinz === undefined || typeIs(coinz, "number");
			};
			same(warned({ ...studio, driver: { ...studio.driver, check: knows } }, [typo]).size(), 0, "with a check");
			same(warned({}, [typo]).size(), 0, "on a live server");
		});

		it("causes no warning if the defaults are empty", () => {
			const map = { ...studio, driver: { ...studio.driver, defaults: {} as Coins } };
			same(warned(map, [typo]).size(), 0, "the warnings");
		});
	});
};
