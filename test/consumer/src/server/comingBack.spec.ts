import { Cloud } from "@rbxts/baton-kit";

export = () => {
	it("lets a player have the same coins on every server", () => {
		const cloud = new Cloud();
		const [first, second] = [cloud.startServer(), cloud.startServer()];
		const ann = first.join(1, "Ann");
		cloud.wait(10);
		expect(first.output[0]).to.equal("Ann has 20 coins");
		ann.hop(second);
		cloud.wait(10);
		expect(second.output[0]).to.equal("Ann has 30 coins");
		// The player is still there when the server closes.
		second.close();
		first.close();
		const { Data } = cloud.store("PlayerData").get<{ Data: { coins: number } }>("Player_1")!;
		expect(Data.coins).to.equal(30);
		const third = cloud.startServer();
		ann.join(third);
		cloud.wait(10);
		expect(third.output[0]).to.equal("Ann has 40 coins");
	});
};
