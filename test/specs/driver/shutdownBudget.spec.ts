import { Message, StoreOfProfiles } from "../../../src";
import { create } from "../../../src/dropIn/profileStore";
import { same } from "../assertions";
import { Game, playWith } from "../game";

/** Ways in which shutdown code looks at a user's record. */
const LOOKUPS: Record<string, (lobby: Game, userId: number) => unknown> = {
	reads: ({ driver }, userId) => driver.peek(userId),
	loads: ({ driver }, userId) => {
		const loaded = driver.load(userId);
		if (loaded.success) loaded.value.release();
	},
};

interface Arena {
	readonly lobby: Game;
	readonly gift: Message<number>;
	readonly dropIn: StoreOfProfiles<object>;
}

/** Each prepares one final write, and returns a function that checks whether it is stored. */
const FINAL_WRITES: Record<string, (arena: Arena, index: number) => () => boolean> = {
	"sends from onReleasing": ({ lobby, gift }, index) => {
		const plot = lobby.driver.load(`Plot_${index}`).unwrap();
		plot.onReleasing(() => {
			plot.increment("coins", -1);
			lobby.server.task.spawn(() => gift.send(index, 1));
		});
		return () => lobby.coins(plot.key) === -1 && lobby.record(`Player_${index}`) !== undefined;
	},
	"sends from a drop-in's OnLastSave": ({ lobby, gift, dropIn }, index) => {
		dropIn.StartSessionAsync(`Plot_${index}`).OnLastSave.Connect(() => gift.send(index, 1));
		return () => lobby.record(`Player_${index}`) !== undefined;
	},
	"lockless edits from onReleasing": ({ lobby }, index) => {
		const plot = lobby.driver.load(`Plot_${index}`).unwrap();
		const guild = lobby.driver.lockless(`Guild_${index}`).unwrap();
		plot.onReleasing(() => guild.increment("coins", 1));
		return () => lobby.coins(guild.key) === 1 && lobby.lock(plot.key) === undefined;
	},
	"queued lockless edits": ({ lobby }, index) => {
		const guild = lobby.driver.lockless(`Guild_${index}`).unwrap();
		lobby.server.platform.bindToClose(() => guild.increment("coins", 1));
		return () => lobby.coins(guild.key) === 1;
	},
};

export = () => {
	for (const [lookups, lookUp] of pairs(LOOKUPS)) {
		for (const [writes, prepare] of pairs(FINAL_WRITES)) {
			it(`rule 7.4: 400 ${lookups} at shutdown leave the request budget for ${writes}`, () => {
				playWith({ profile: "live", attach: false }, (lobby, world) => {
					const { server } = lobby;
					const arena = lobby.run(() => ({
						lobby,
						gift: lobby.driver.message("gift", ({ coins }, amount: number) => ({ coins: coins + amount })),
						dropIn: create(server.platform).New<object>("Plots", {}),
					}));
					const checks = new Array<() => boolean>();
					for (const index of $range(1, 70)) checks.push(lobby.run(() => prepare(arena, index)));
					world.wait(200);
					for (const thread of $range(1, 10)) {
						server.platform.bindToClose(() => {
							for (const index of $range(1, 40)) lookUp(lobby, 1000 * thread + index);
						});
					}
					server.shutdown();
					same(checks.filter((isStored) => isStored()).size(), checks.size(), "the stored writes");
				});
			});
		}
	}
};
