import { compareUserIds } from "../../live/trials/userIds";
import { play, USER } from "../game";

/** Returns the live check's verdict on a player whose `User` has this id and domain type. */
function verdictOn(Id: number, domain: string): string {
	let verdict = "";
	play((lobby) => {
		const { player } = lobby.join();
		rawset(player, "User", { Id, DomainType: Enum.DomainType.FromName(domain) });
		const { isGood, measured } = lobby.run(() => compareUserIds(lobby.driver, player));
		verdict = `${isGood}, ${measured}`;
	});
	return verdict;
}

export = () => {
	it("the live check in Studio passes if a driver finds the profile of player.User", () => {
		expect(verdictOn(USER, "Experience")).to.equal(
			`true, found: User.Id ${USER} in Enum.DomainType.Experience, UserId ${USER}`,
		);
	});

	it("the live check in Studio fails if User.Id differs from UserId, or a driver rejects the User", () => {
		expect(verdictOn(USER + 1, "Experience")).to.equal(
			`false, not found: User.Id ${USER + 1} in Enum.DomainType.Experience, UserId ${USER}`,
		);
		expect(verdictOn(USER, "Global")).to.equal(
			`false, not found: User.Id ${USER} in Enum.DomainType.Global, UserId ${USER}`,
		);
	});
};
