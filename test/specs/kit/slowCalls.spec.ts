import { Cloud, GameServer } from "../../../kit/api";
import { expectText, near, thrownBy } from "../assertions";

function start(slowCalls?: boolean): GameServer {
	return new Cloud({ slowCalls, services: "fast" }).startServer({
		scripts: false,
		services: { GroupService: { GetGroupsAsync: () => ["own"] }, HttpService: { GetAsync: () => "own" } },
		classes: { Humanoid: { ApplyDescriptionAsync: () => {} } },
	});
}

function secondsOf(server: GameServer, call: (place: DataModel) => unknown): number {
	return server.run(() => {
		const began = server.cloud.world.now();
		call(server.game);
		return server.cloud.world.now() - began;
	});
}

const hasBadge = (place: DataModel) => place.GetService("BadgeService").UserHasBadgeAsync(1, 2);
const playerIn = (place: DataModel) => place.GetService("Players").GetPlayers()[0];

export = () => {
	it("emulated and supplied methods take 0.2 s, only with slowCalls", () => {
		const calls: Array<(place: DataModel) => unknown> = [
			hasBadge,
			(place) => place.GetService("MarketplaceService").UserOwnsGamePassAsync(1 as never, 2),
			(place) => playerIn(place).IsInGroupAsync(2),
			(place) => expect(place.GetService("GroupService").GetGroupsAsync(1)[0]).to.equal("own"),
			(place) => expect(place.GetService("HttpService").GetAsync("https://api.example")).to.equal("own"),
			(place) => playerIn(place).Character!.FindFirstChildOfClass("Humanoid")!.ApplyDescriptionAsync(undefined!),
		];
		for (const server of [start(), start(true)]) {
			server.join(1);
			server.cloud.wait(1);
			for (const call of calls)
				near(secondsOf(server, call), server.cloud.hasSlowCalls ? 0.2 : 0, 0.02, "the call");
		}
	});

	it("slowCalls does not delay DataStore calls, or methods that do not yield", () => {
		const read = (place: DataModel) => place.GetService("DataStoreService").GetDataStore("A").GetAsync("key")[0];
		near(secondsOf(start(true), read), secondsOf(start(), read), 0.001, "the read");
		expect(secondsOf(start(true), playerIn)).to.equal(0);
	});

	it("slowCalls does not delay a call from the spec's own thread", () => {
		const server = start(true);
		const began = server.cloud.world.now();
		expect(hasBadge(server.game)).to.equal(false);
		expect(server.cloud.world.now()).to.equal(began);
	});

	it("slowCalls makes a badge check inside an edit throw", () => {
		const server = start(true);
		const { DataDriver } = server.require<typeof import("../../../src")>("ServerScriptService/Baton/src");
		const thrown = server.run(() => {
			const profile = new DataDriver({ name: "Data", defaults: { isVip: true } }).load("key").unwrap();
			return thrownBy(() => profile.update(() => ({ isVip: hasBadge(server.game) })));
		});
		expectText(thrown, "yield");
	});

	it("a slowCalls option that is not a boolean is rejected", () => {
		expectText(
			thrownBy(() => new Cloud({ slowCalls: 2 as never })),
			"slowCalls is a number. Set it to true or false",
		);
	});
};
