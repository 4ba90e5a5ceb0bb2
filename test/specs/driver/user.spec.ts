import { transaction, UserLike } from "../../../src";
import { expectText, failureOf, thrownBy } from "../assertions";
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
				thrownBy(() => lobby.driver.erase(user), "takes a user id");
			}
			expect(lobby.writes({ key: KEY })).to.equal(0);
		});
	});
};
