import { simulate } from "../../../kit/cloud/simulate";
import { same, thrownBy } from "../assertions";
import { Lobby } from "./lobby";

export = () => {
	it("TradeAsync on the mock store restores Data if its function throws", () => {
		simulate({}, (world) => {
			const { server, store } = new Lobby(world);
			server.run(() => {
				const [ann, bob] = ["a", "b"].map((key) => store.Mock.StartSessionAsync(key));
				const change = (): void => {
					bob.Data.coins += 10;
					error("no room");
				};
				thrownBy(() => store.Mock.TradeAsync([ann, bob], change), "no room");
				same(bob.Data.coins, 0, "Bob's coins");
			});
		});
	});
};
