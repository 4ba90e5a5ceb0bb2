import { must, failureOf, same } from "../assertions";
import { Game, KEY, play, playWith, SETTLE_SECONDS, USER } from "../game";

export = () => {
	for (const where of ["the same server", "another server"]) {
		/** Returns the game whose server the player joins. */
		const joined = (holder: Game): Game => (where === "the same server" ? holder : new Game(holder.world).attach());

		describe(`a player who joins ${where} while load has their key`, () => {
			it("plays within seconds, with the edits of that load", () =>
				play((holder, world) => {
					const target = joined(holder);
					const loaded = holder.load();
					holder.earn(loaded, 100).unwrap();
					world.wait(SETTLE_SECONDS);
					const { profile, seconds } = target.arrive();
					same(profile?.data.coins, 100, "the coins");
					must(seconds < 3, `the join took ${seconds} s`);
					same(failureOf(holder.earn(loaded, 1)).type, "released", "a later edit of the load");
				}));

			it("waits for a listener of onReleaseRequested to release it", () =>
				play((holder) => {
					const loaded = holder.load();
					loaded.onReleaseRequested.once(() => {
						holder.server.task.wait(5);
						loaded.increment("coins", 7).unwrap();
						loaded.release();
					});
					loaded.onReleaseRequested.connect(() => {});
					same(joined(holder).arrive().profile?.data.coins, 7, "the coins");
				}));

			it("stays out while a listener keeps it, and gets in after its release", () =>
				play((holder) => {
					const [target, loaded] = [joined(holder), holder.load()];
					loaded.onReleaseRequested.connect(() => {});
					const { player, profile } = target.arrive();
					same(`${profile} ${loaded.active}`, "nil true", "the profiles");
					target.server.leave(player);
					holder.release(loaded).unwrap();
					must(target.join().profile.active, "the rejoin has failed");
				}));

			it("keeps the edit of a command that loads, edits and releases, at every moment of the join [long]", () => {
				for (const tenths of $range(0, 9)) {
					playWith({ profile: "near" }, (holder, world) => {
						const target = joined(holder);
						const command = holder.start(() => {
							const loaded = holder.driver.load(USER);
							return (
								loaded.success &&
								loaded.value.increment("coins", 100).success &&
								loaded.value.release().success
							);
						});
						world.wait(tenths / 10);
						const { profile } = target.arrive();
						world.waitUntil(() => command.answer !== undefined);
						same(
							profile?.data.coins,
							command.answer === true ? 100 : 0,
							`the coins after ${tenths / 10} s`,
						);
					});
				}
			});
		});
	}

	it("a player never gets the very profile that load has returned, even if its release fails at first", () =>
		play((holder, world) => {
			const loaded = holder.load();
			holder.earn(loaded, 100).unwrap();
			holder.fault({ op: "UpdateAsync", effect: "failBefore", until: world.now() + 2 });
			const { profile } = holder.join();
			holder.release(loaded);
			same(
				`${profile !== loaded} ${profile.active} ${profile.data.coins}`,
				"true true 100",
				"the player's profile",
			);
		}));

	it("another load takes no key from a load without a listener", () =>
		play((holder, world) => {
			const loaded = holder.load();
			same(failureOf(holder.tryLoad(KEY, { waitForLock: true })).type, "already_loaded", "the local error");
			same(
				failureOf(new Game(world).tryLoad(KEY, { waitForLock: true })).type,
				"profile_locked",
				"the other error",
			);
			must(loaded.active, "the profile was released");
		}));

	it("a player who joins a server of the last release gets their key from a load", () =>
		play((holder, world) => {
			const old = new Game(world, { build: "released" }).attach();
			holder.earn(holder.load(), 100).unwrap();
			same(old.join().profile.data.coins, 100, "the coins");
		}));
};
