import { trade } from "../src/transaction/trade";
import { World } from "../kit/cloud/world";
import { GameServer, joined } from "../scenarios/cases/game";
import { BatonHost, inGame, openBaton } from "../scenarios/cases/host";

/** A call that is followed through the files of `src`. */
export interface Path {
	readonly title: string;
	/** Plays what comes before, and gives the call. */
	readonly prepare: (world: World) => () => void;
}

/** Long enough for servers to have proved themselves alive, and for what they start with to be over. */
const SETTLE_SECONDS = 21;

/** A server that has had a player before, so that nothing is done for the first time. */
function settled(world: World): BatonHost {
	const host = openBaton(world);
	inGame(host.join(1));
	world.wait(SETTLE_SECONDS);
	return host;
}

/** The calls whose paths `docs/internals/architecture.md` shows. */
export const paths: ReadonlyArray<Path> = [
	{
		title: "a join with a free key",
		prepare: (world) => {
			const host = settled(world);
			const before = host.join(7);
			inGame(before);
			host.server.leave(before.player);
			world.wait(SETTLE_SECONDS);
			return () => inGame(host.join(7));
		},
	},
	{
		title: "a save",
		prepare: (world) => {
			const session = inGame(settled(world).join(7));
			session.earn(1);
			return () => session.save();
		},
	},
	{
		title: "a handoff",
		prepare: (world) => {
			const [from, to] = [settled(world), settled(world)];
			inGame(from.join(7));
			return () => inGame(to.join(7));
		},
	},
	{
		title: "a message to a player on another server",
		prepare: (world) => {
			const [from, to] = [new GameServer(world), new GameServer(world)];
			const player = joined(to.join(7));
			joined(from.join(8));
			world.wait(SETTLE_SECONDS);
			return () => {
				from.server.run(() => from.gift.send(7, 10)).unwrap();
				world.waitUntil(() => player.data.coins === 10, 10);
			};
		},
	},
	{
		title: "a trade",
		prepare: (world) => {
			const host = settled(world);
			const [a, b] = [7, 8].map((user) => host.profileOf(inGame(host.join(user))));
			return () => {
				host.server
					.run(() =>
						trade(a, b, (mine, yours) => [
							{ ...mine, coins: mine.coins - 1 },
							{ ...yours, coins: yours.coins + 1 },
						]),
					)
					.unwrap();
			};
		},
	},
];

/** Plays a path, and gives the files whose functions were entered during the call, in the order of their first entry. */
export function filesOn({ prepare }: Path): ReadonlyArray<string> {
	const world = new World({ profile: "fast", seed: 1 });
	const files = new Array<string>();
	// tools/bench/paths.ts puts a call of this at the beginning of every function of `src`.
	const marks = _G as { entered?: (file: string) => void };
	world.run(() => {
		const call = prepare(world);
		marks.entered = (file) => {
			if (!files.includes(file)) files.push(file);
		};
		call();
		marks.entered = undefined;
	});
	return files;
}
