import type { Profile } from "@rbxts/baton";
import { Cloud, GameServer } from "@rbxts/baton-kit";

interface Data {
	coins: number;
	lastDay: number;
}

/** What each sample exports, by its name in `test/node/integration/docs/spending.ts`. */
interface Samples {
	readonly dailyReward: { readonly claimDaily: (claimer: Player, account: Profile<Data>) => boolean };
	readonly luauFlags: {
		readonly isOn: (feature: string, userId: number) => boolean;
		readonly refresh: () => void;
		readonly set: (feature: string, percent: number) => void;
	};
}

const sample = <K extends keyof Samples>(server: GameServer, language: string, name: K) =>
	server.require<Samples[K]>(`ServerScriptService/Game/whole/${language}/${name}`);

function loadOn(server: GameServer, language: string): Profile<Data> {
	const path = `ServerScriptService/${language === "ts" ? "Game/library" : "Baton"}`;
	const { DataDriver } = server.require<typeof import("./library")>(path);
	const defaults = { coins: 0, lastDay: 0 };
	return server.run(() => new DataDriver({ name: "Wallets", defaults }).load(1).unwrap());
}

export = () => {
	for (const language of ["ts", "luau"]) {
		it(`a daily reward pays and succeeds once a day, even for a double click (${language})`, () => {
			const cloud = new Cloud({ slowCalls: true });
			const server = cloud.startServer({ scripts: false });
			const { claimDaily } = sample(server, language, "dailyReward");
			const [{ player }, account] = [server.join(1), loadOn(server, language)];
			let successes = 0;
			const click = (): unknown => claimDaily(player, account) && ++successes;
			for (const _ of $range(1, 2)) server.globals.task.spawn(click);
			cloud.wait(5);
			expect(`${successes} ${account.data.coins}`).to.equal("1 100");
			server.run(() => account.set("lastDay", account.data.lastDay - 1));
			server.run(click);
			expect(`${successes} ${account.data.coins}`).to.equal("2 200");
		});
	}

	it("a feature that is switched off stays off on a server that has yet to read the flags (luau)", () => {
		const cloud = new Cloud();
		const [first, second] = [1, 2].map(() => cloud.startServer({ scripts: false }));
		const [here, there] = [first, second].map((server) => sample(server, "luau", "luauFlags"));
		first.run(() => here.set("trading", 0));
		first.run(() => here.set("newShop", 100));
		expect(there.isOn("trading", 1)).to.equal(false);
		second.run(() => there.refresh());
		expect(`${there.isOn("trading", 1)} ${there.isOn("newShop", 1)}`).to.equal("false true");
	});
};
