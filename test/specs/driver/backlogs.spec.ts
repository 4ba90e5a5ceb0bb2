import { simulate } from "../../../kit/cloud/simulate";
import { editing, escrow, trade } from "../../../src";
import { create } from "../../../src/dropIn/profileStore";
import { must, same } from "../assertions";
import { Coins, Game } from "../game";

const COUNT = 100;
/** The game's own updates per minute, of a budget of 100. */
const OWN_UPDATES = 60;

/** Prepares work on a server, and returns the function that does piece number `index` of it. */
type Work = (lobby: Game) => (index: number) => unknown;

const earn = editing((data: Coins) => ((data as Writable<Coins>).coins += 1));

function opened<P extends defined>(open: (key: string) => P, last = COUNT): Array<P> {
	const profiles = new Array<P>();
	for (const index of $range(0, last)) profiles.push(open(`Key_${index}`));
	return profiles;
}

/** Makes the game's own code send up to this many updates a minute. */
function keepUpdating({ server, world }: Game, perMinute: number, mayUpdate = () => true): void {
	const own = server.platform.dataStores.GetDataStore("Own");
	const update = (): void => {
		server.task.delay(60 / perMinute, update);
		if (mayUpdate()) pcall(() => own.UpdateAsync(`${math.floor(world.now()) % 50}`, () => $tuple(1)));
	};
	server.spawn(update);
}

const WORK: Record<string, Work> = {
	"failed loads": (lobby) => (index) => lobby.driver.load(index),
	releases: (lobby) => {
		const profiles = opened((key) => lobby.load(key));
		return (index) => profiles[index].update(earn).success && profiles[index].release();
	},
	"a drop-in's releases and messages": ({ server }) => {
		const store = server.run(() => create(server.platform).New("Other", { coins: 0 }));
		const profiles = opened((key) => server.run(() => store.StartSessionAsync(key)));
		return (index) => {
			profiles[index].Data.coins += 1;
			profiles[index].EndSession();
			store.MessageAsync(`Friend_${index}`, {});
		};
	},
	messages: ({ driver }) => {
		const gift = driver.message<number>("gift", earn);
		return (index) => gift.send(index, 1);
	},
	"lockless updates": (lobby) => (index) => {
		const guild = lobby.driver.lockless(`Guild_${index}`).unwrap();
		guild.increment("coins", 1);
		guild.close();
	},
	"trades and transactions": (lobby) => {
		const profiles = opened((key) => lobby.load(key));
		return (index) => {
			if (index % 2 === 1) return;
			const [a, b] = [profiles[index], profiles[index - 1]];
			if (index % 4 === 0) trade(a, b, () => [{ coins: 1 }, { coins: 2 }]);
			else lobby.driver.transaction([a, b], () => [{ coins: 1 }, { coins: 2 }]);
			lobby.start(() => a.release());
			b.release();
		};
	},
	escrows: (lobby) => {
		const guilds = lobby.another("Guilds").driver;
		const bank = lobby.run(() =>
			escrow(lobby.driver, guilds, "bank", { take: () => 1, decide: () => 1, give: () => {} }),
		);
		const profile = lobby.load();
		return (index) => bank.run(profile, `Guild_${index}`, 1);
	},
};

export = () => {
	it("a release that is not stored yet is retried although the game keeps the budget nearly empty", () => {
		simulate({ switches: { otherPlayers: 1000 } }, (world) => {
			const lobby = new Game(world);
			const profiles = opened((key) => lobby.load(key), 12);
			const budget = (): number =>
				lobby.server.dataStores.GetRequestBudgetForRequestType(Enum.DataStoreRequestType.StandardWrite);
			keepUpdating(lobby, 600, () => budget() > 5);
			world.wait(60);
			lobby.fault({ effect: "hang", until: world.now() + 120 });
			for (const profile of profiles) lobby.start(() => profile.update(earn).success && profile.release());
			world.wait(200);
			for (const { key } of profiles) same(lobby.coins(key), 1, `the stored coins of ${key}`);
		});
	});

	describe("after five minutes in which every request succeeds too late, a small server stops retrying its", () => {
		for (const [name, work] of pairs(WORK)) {
			it(`${name} [long]`, () => {
				simulate({ switches: { otherPlayers: 1000 } }, (world) => {
					const lobby = new Game(world);
					const begin = work(lobby);
					lobby.server.join(1000);
					keepUpdating(lobby, OWN_UPDATES);
					world.wait(200);
					const endsAt = world.now() + 300;
					world.faults.add({ service: "DataStore", effect: "delay", seconds: 45, until: endsAt });
					for (const index of $range(1, COUNT)) {
						lobby.start(() => begin(index));
						world.wait(1);
					}
					const since = endsAt + 900;
					world.wait(since + 300 - world.now());
					const left = world.trace
						.select({ service: "DataStore", since })
						.filter(({ store }) => store !== "Own");
					// Sweeps and the renewal of a lock go on.
					must(left.size() <= 15, `the server still makes ${left.size()} requests in five minutes`);
				});
			});
		}
	});
};
