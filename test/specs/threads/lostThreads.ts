import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { Leaderboard, leaderboard, Message, trade } from "../../../src";
import { Platform, TaskLibrary } from "../../../src/platform/platform";
import { Profile } from "../../../src/session/profile";
import { holds, must, same } from "../assertions";
import { Coins, Game } from "../game";

/** A server on which users 1 and 2 play. */
export interface Stage {
	readonly world: World;
	readonly lobby: Game;
	readonly ann: Profile<Coins>;
	readonly bob: Profile<Coins>;
	/** A message that adds one coin, and carries any text. */
	readonly gift: Message<string>;
	readonly board: Leaderboard;
}

export interface Scene {
	readonly title: string;
	/** The modules below `src` whose deferred threads the scene depends on. */
	readonly modules: ReadonlyArray<string>;
	readonly platform?: (platform: Platform) => Partial<Platform>;
	/** Plays the scene and checks its outcome. */
	readonly play: (stage: Stage) => void;
}

/** Returns the module that is calling `task.defer`, through any helpers. */
function deferringModule(): string {
	for (let level = 1; ; level++) {
		const [source] = debug.info(level, "s");
		if (!["lostThreads", "threads.defer", "threads.restartable"].some((helper) => holds(source, helper)))
			return source.gsub(".*%.src%.", "")[0].gsub("%.", "/")[0];
	}
}

/** Runs `call` on the game's server, and returns its result. Throws if that takes over `seconds`. */
export function within<R extends defined>(lobby: Game, seconds: number, call: () => R): R {
	const started = lobby.start(call);
	lobby.world.waitUntil(() => started.answer !== undefined, seconds);
	return started.answer!;
}

/** Checks that the players can still save, trade and leave, and that the next server gets their data at once. */
export function playOn({ world, lobby }: Pick<Stage, "world" | "lobby">): void {
	const [ann, bob] = [1, 2].map((user) => lobby.driver.get(user) ?? lobby.join(user).profile);
	for (const profile of [ann, bob]) {
		lobby.set(profile, 10).unwrap();
		within(lobby, 5, () => profile.save()).unwrap();
	}
	const pay = () => trade(ann, bob, (from, to) => [{ coins: from.coins - 3 }, { coins: to.coins + 3 }]);
	same(within(lobby, 10, pay).unwrap(), "committed", "the trade");
	for (const player of lobby.server.players()) lobby.server.leave(player);
	for (const { key } of [ann, bob]) lobby.waitUntilFree(key, 5);
	const other = new Game(world).attach();
	same([1, 2].map((user) => other.arrive(user, 5).profile?.data.coins ?? "none").join(), "7, 13", "the coins");
}

/** Plays a scene in which Roblox never starts the deferred threads of `module`, or those of any module. */
export function playLosing(scene: Scene, module: string | undefined, afterwards?: (stage: Stage) => void): void {
	let lost = 0;
	const lossy = (tasks: TaskLibrary): TaskLibrary => ({
		...tasks,
		defer: (target, ...args) => {
			if (module !== undefined && deferringModule() !== module) return tasks.defer(target, ...args);
			lost += 1;
			return coroutine.create(() => {});
		},
	});
	simulate({ connect: ({ task: tasks }) => ({ task: lossy(tasks) }) }, (world) => {
		const server = world.startServer();
		for (const [name, value] of pairs(scene.platform?.({ ...server.platform }) ?? {}))
			rawset(server.platform, name, value);
		const lobby = new Game(world, { on: server });
		const gift = lobby.driver.message<string>("gift", ({ coins }) => ({ coins: coins + 1 }));
		const board = lobby.run(() => leaderboard(lobby.driver, "Coins", ({ coins }: Coins) => coins));
		lobby.attach();
		const [ann, bob] = [1, 2].map((user) => lobby.join(user).profile);
		const stage = { world, lobby, ann, bob, gift, board };
		scene.play(stage);
		afterwards?.(stage);
	});
	must(lost > 0, "the scene has deferred no such thread");
}
