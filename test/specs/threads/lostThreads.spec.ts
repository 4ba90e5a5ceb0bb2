import { transaction } from "../../../src";
import { Coins, Game, play, playWith } from "../game";
import { same } from "../assertions";
import { DRIVER_SCENES, SHUTDOWN_SCENES } from "./driverScenes";
import { DROP_IN_SCENES } from "./dropInScenes";
import { playLosing, playOn, Scene, Stage, within } from "./lostThreads";

const TOO_DEEP = "re-entrancy depth";

/** Calls `action` in the next frame, where Roblox drops every thread and event that it defers. */
function atDeferLimit({ server, world }: Game, action: () => void): void {
	world.expectThreadErrors.push(TOO_DEEP);
	const nest = (depth: number): unknown => (depth < 80 ? server.task.defer(nest, depth + 1) : action());
	server.task.delay(0, nest, 0);
}

/** Loses the threads of each of the scene's modules, and then those of all of Baton. */
function loseEach(scene: Scene, afterwards?: (stage: Stage) => void): void {
	for (const module of scene.modules) playLosing(scene, module, afterwards);
	playLosing(scene, undefined, afterwards);
}

export = () => {
	describe("rule E30: although Roblox loses deferred threads,", () => {
		for (const scene of [...DRIVER_SCENES, ...DROP_IN_SCENES])
			it(`${scene.title}, and all players still save, trade and leave`, () => loseEach(scene, playOn));

		for (const scene of SHUTDOWN_SCENES) it(scene.title, () => loseEach(scene));
	});

	it("rule E30: a listener's save that begins at the limit of 80 deferrals blocks nobody", () => {
		play((lobby, world) => {
			const ann = lobby.join(1).profile;
			ann.onChanged.once(() => ann.save());
			atDeferLimit(lobby, () => ann.increment("coins", 1));
			world.waitUntil(() => lobby.coins(ann.key) === 1, 2);
			same(world.threadErrors.size(), 1, "the lost threads");
			playOn({ world, lobby });
		});
	});

	it("rule E30: 200 transactions in a row finish on the memory backend, which never yields", () => {
		playWith({ driver: { backend: "Memory" } }, (lobby, world) => {
			world.expectThreadErrors.push(TOO_DEEP);
			const guild = lobby.run(() => lobby.driver.lockless("Guild")).unwrap();
			const { profile } = lobby.join();
			const addCoin = (data: Writable<Coins>) => (data.coins += 1);
			const donateAll = () => {
				for (const _ of $range(1, 200))
					transaction([profile, guild], (ctx) =>
						[profile, guild].forEach((each) => ctx.edit(each, addCoin)),
					).unwrap();
				return guild.fetch();
			};
			same(within(lobby, 60, donateAll).unwrap().coins, 200, "the guild's coins");
		});
	});

	it("a profile is saved and unlocked if Roblox skips PlayerRemoving at the limit of deferred threads", () => {
		play((lobby, world) => {
			const { player, profile } = lobby.join();
			lobby.earn(profile, 5).unwrap();
			atDeferLimit(lobby, () => lobby.server.leave(player));
			world.wait(6);
			same(`${lobby.coins()} ${lobby.holds()}`, "5 false", "the coins, and whether the lock is held");
		});
	});

	it("waitForProfile loads a player whose PlayerAdded Roblox has skipped", () => {
		play((lobby, world) => {
			atDeferLimit(lobby, () => lobby.server.join(1));
			world.wait(1);
			same(lobby.ready.size(), 0, "the loaded players");
			same(lobby.profile(lobby.server.players()[0]).active, true, "whether the profile is open");
		});
	});

	it("rule E29: a script timeout in one listener does not silence the listener that it ran inside of", () => {
		play((lobby, world) => {
			const { profile } = lobby.join();
			const tasks = lobby.server.platform.task as Writable<typeof lobby.server.task>;
			const { spawn: realSpawn } = tasks;
			let heard = 0;
			let isExhausted = false;
			profile.onChanged.connect(({ coins }) => {
				heard = coins;
				if (coins === 1) profile.increment("coins", 1);
			});
			profile.onChanged.once(() => (isExhausted = true));
			// A timeout also ends the threads that have resumed the looping one.
			tasks.spawn = (target, ...args) => {
				const thread = realSpawn(target, ...args);
				return isExhausted ? error("Script timeout") : thread;
			};
			world.expectThreadErrors.push("Script timeout");
			lobby.server.spawn(() => profile.increment("coins", 1));
			tasks.spawn = realSpawn;
			world.wait(2);
			lobby.set(profile, 5).unwrap();
			world.wait(2);
			same(heard, 5, "the coins that the first listener has heard");
		});
	});

	it("rule E29: a script timeout in onReady does not strand the threads in waitForProfile", () => {
		play((lobby, world) => {
			const tasks = lobby.server.platform.task as Writable<typeof lobby.server.task>;
			const { spawn: realSpawn } = tasks;
			let isExhausted = false;
			lobby.driver.onReady.connect(() => (isExhausted = true));
			// A timeout also ends the thread that has resumed the looping one.
			tasks.spawn = (target, ...args) => {
				const thread = realSpawn(target, ...args);
				if (!isExhausted) return thread;
				isExhausted = false;
				return error("Script timeout");
			};
			world.expectThreadErrors.push("Script timeout");
			same(lobby.arrive(1, 5).profile?.active, true, "whether the waiting thread has an open profile");
			same(world.threadErrors.size(), 1, "the timeouts");
		});
	});
};
