import { Cloud } from "@rbxts/baton-kit";
import type { Library } from "./scene";

/** This game has the npm package and the model. Each gets a store of its own. */
function start(cloud: Cloud) {
	const server = cloud.startServer({ scripts: false });
	const drivers = ["Game/library", "Baton"].map((path, index) => {
		const { DataDriver } = server.require<Library>(`ServerScriptService/${path}`);
		return server.run(() => {
			const driver = new DataDriver({ name: `Store${index}`, defaults: { coins: 0 } });
			driver.attach();
			return driver;
		});
	});
	const { player } = server.join(1);
	cloud.wait(20);
	return { server, profiles: drivers.map((driver) => driver.profileOf(player)!) };
}

export = () => {
	it("two copies of Baton on one server both keep their tails", () => {
		const cloud = new Cloud();
		cloud.expectWarning("which has stopped");
		const { server, profiles } = start(cloud);
		for (const coins of $range(1, 100)) {
			server.run(() => profiles.forEach((profile) => profile.update(() => ({ coins }))));
			cloud.wait(1);
		}
		cloud.wait(4);
		server.crash();
		const coins = start(cloud).profiles.map(({ data }) => data.coins);
		expect(coins.join()).to.equal("100, 100");
	});
};
