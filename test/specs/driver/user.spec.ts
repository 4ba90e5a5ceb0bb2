import { transaction, UserLike } from "../../../src";
import { expectText, failureOf, same } from "../assertions";
import { KEY, play, playWith, USER } from "../game";

/** Returns a `User` as Roblox makes it. `@rbxts/types` lacks the current names of its domain types. */
function userIn(domain: "Experience" | "Group" | "OAuth" | "Global"): Pick<User, keyof UserLike> {
	return { Id: USER, DomainType: Enum.DomainType.FromName(domain)! };
}

export = () => {
	it("load, get, send, peek, listVersions, restoreAt and erase accept a Roblox User in place of a user id", () => {
		const user = userIn("Experience");
		playWith({ attach: false }, (lobby, world) => {
			const { driver } = lobby;
			const gift = driver.message("gift", ({ coins }, more: number) => ({ coins: coins + more }));
			lobby.run(() => {
				const profile = driver.load(user).unwrap();
				expect(`${profile.key} ${profile.userIds?.join()}`).to.equal(`${KEY} ${USER}`);
				expect(driver.get(user)).to.equal(profile);
				profile.release().unwrap();
				const before = world.cloudTime();
				world.wait(7200);
				gift.send(user, 1).unwrap();
				transaction([driver.load(8).unwrap()], (ctx) => ctx.send(gift, user, 2)).unwrap();
				world.wait(10);
				expect(driver.peek(user).unwrap()?.coins).to.equal(3);
				expect(driver.listVersions(user).unwrap().size()).to.equal(2);
				expect(driver.restoreAt(user, before + 1).unwrap().coins).to.equal(0);
				driver.erase(user).unwrap();
			});
			expect(lobby.record()).to.equal(undefined);
		});
	});

	it("load and erase reject a User from an OAuth app or any other domain", () => {
		play((lobby) => {
			for (const user of [userIn("OAuth"), userIn("Group"), userIn("Global")]) {
				expectText(failureOf(lobby.run(() => lobby.driver.load(user))).message, "use player.UserId");
				expectText(failureOf(lobby.run(() => lobby.driver.erase(user))).message, "use player.UserId");
			}
			expect(lobby.writes({ key: KEY })).to.equal(0);
		});
	});

	it("a User whose Id is 0 gets invalid_key from every call, so that two players share no record", () => {
		const user = { ...userIn("Experience"), Id: 0 };
		play((lobby, world) => {
			const { driver } = lobby;
			const gift = driver.message("gift", ({ coins }, more: number) => ({ coins: coins + more }));
			const { profile } = lobby.join();
			const results = lobby.run(() => [
				driver.load(user),
				driver.peek(user),
				driver.listVersions(user),
				driver.restoreAt(user, world.cloudTime() - 1),
				driver.erase(user),
				gift.send(user, 1),
			]);
			const aborted = failureOf(lobby.run(() => transaction([profile], (ctx) => ctx.send(gift, user, 1))));
			for (const cause of [...results.map(failureOf), aborted.cause!]) {
				same(cause.type, "invalid_key", "the error");
				expectText(cause.message, "User 0", "use player.UserId");
			}
			same(lobby.writes({ key: "Player_0" }), 0, "the writes");
		});
	});
};
