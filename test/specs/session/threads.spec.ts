import { playWith } from "../game";
import { same, thrownBy } from "../assertions";

// Updates share one thread: see `util/noYield.ts`.
export = () => {
	describe("functions given to profile.update, which share a thread", () => {
		it("still work after an earlier one has thrown, yielded or had its thread resumed by the game", () => {
			playWith({ attach: false }, (lobby) => {
				const [first, second] = [lobby.load("a"), lobby.load("b")];
				const kept = new Array<thread>();
				const keepThread = () => kept.push(coroutine.running());
				const earnInBoth = () =>
					lobby.run(() =>
						first.update((data) => {
							keepThread();
							second.update((other) => {
								keepThread();
								return { coins: other.coins + 1 };
							});
							return { coins: data.coins + 1 };
						}),
					);
				earnInBoth();
				for (const each of kept) coroutine.resume(each, "from somebody else");
				earnInBoth();
				thrownBy(() => lobby.run(() => first.update(() => error("no luck"))), "no luck");
				thrownBy(
					() =>
						lobby.run(() =>
							first.update((data) => {
								keepThread();
								second.update((other) => {
									keepThread();
									coroutine.yield();
									return { coins: other.coins + 100 };
								});
								return { coins: data.coins + 100 };
							}),
						),
					"yield",
				);
				for (const each of kept) coroutine.resume(each, "from somebody else");
				earnInBoth();
				same(first.data.coins, 3, "the coins of the first");
				same(second.data.coins, 3, "the coins of the second");
			});
		});
	});
};
