import { compareUserIds } from "../../live/trials/userIds";

const playerWith = (Id: number): Player => ({ UserId: 7, User: { Id } }) as unknown as Player;

export = () => {
	it("the live check in Studio fails if User.Id differs from UserId, and shows both", () => {
		expect(compareUserIds(playerWith(7)).isGood).to.equal(true);
		const { isGood, measured } = compareUserIds(playerWith(8));
		expect(isGood).to.equal(false);
		expect(measured).to.equal("User.Id 8, UserId 7");
	});
};
