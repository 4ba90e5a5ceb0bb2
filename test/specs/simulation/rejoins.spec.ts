import { runSeed } from "../../simulation/runSeed";

export = () => {
	it("a rejoin may time out while the player's own commit is stuck [long]", () => {
		runSeed(79001462);
	});
};
