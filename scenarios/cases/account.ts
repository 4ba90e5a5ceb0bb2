import { Evidence, exactly, Finding } from "./operation";
import { PlayerWatch, Reload, Whereabouts } from "./playerWatch";
import { ShownWorld } from "./shownWorld";

/** Coins that a session had, and the player's next one lacked. */
export interface Loss {
	readonly coins: number;
	/** The server that had them. */
	readonly server: string;
	/** How long before that server's end the oldest of them was earned, in seconds. */
	readonly seconds: number;
	/** True if requests of that server failed in those seconds. */
	readonly wasFailing: boolean;
}

/** How a player got back into the game. */
export interface Rejoin {
	/** The sum of the `waits`. Each lasts from a join or a crash until the player plays. */
	readonly seconds: number;
	readonly waits: number;
	/** How many joins ended in a kick. */
	readonly kicks: number;
	/** False if the last join failed, and the player has stayed on an earlier server. */
	readonly isIn: boolean;
}

/** What a run did to one player. */
export interface PlayerAccount {
	readonly user: number;
	readonly history: ReadonlyArray<Whereabouts>;
	/** The coins at the fault, and at the end. Each is undefined if the player had never played by then. */
	readonly had?: number;
	readonly has?: number;
	readonly loss?: Loss;
	/** The seconds of play that a later session lacked. */
	readonly lostSeconds: number;
	readonly rejoin?: Rejoin;
}

/** The outcome of a run, from which the playground takes all that it claims. Times count from the opening frame. */
export interface Account {
	/** False if the players never all got back. Then only their histories are known. */
	readonly isComplete: boolean;
	readonly players: ReadonlyArray<PlayerAccount>;
	/** The coins in shared records, such as a guild's bank. */
	readonly shared: ReadonlyArray<{ readonly name: string; readonly coins: number }>;
	readonly operation?: Finding;
}

/** Returns the account of a run that has ended. Only a case with an operation needs `evidence`. */
export function accountOf(world: ShownWorld, isComplete: boolean, evidence?: Evidence<never>): Account {
	const operation = evidence && findingOf(world, evidence);
	const shared = [...(evidence?.shared ?? new Map<string, number>())].map(([name, coins]) => ({ name, coins }));
	const players = world.players().map((watch) => playerOf(world, watch, operation?.coversCoins === true));
	return { isComplete, players, shared, operation };
}

function findingOf({ operation }: ShownWorld, evidence: Evidence<never>): Finding | undefined {
	if (operation === undefined) return undefined;
	const { name, judge, isConfirmed } = operation;
	if (judge === undefined) return { state: "neverBegan", text: `The ${name} never began.`, coversCoins: false };
	const finding = judge(evidence);
	const isLost = finding.state === "failed" && isConfirmed === true;
	return isLost ? exactly("split", `The ${name} was confirmed, and then lost.`) : finding;
}

/** Returns the virtual second of the first crash, or else of the first added fault, or else of the opening frame. */
function faultAt(world: ShownWorld): number {
	const opening = world.opening!;
	const crashes = world.players().mapFiltered(({ history }) => {
		return history.find(({ at, state }) => at > opening && state === "crashed")?.at;
	});
	return crashes.sort()[0] ?? opening + (world.thrown()[0]?.at ?? 0);
}

function playerOf(world: ShownWorld, watch: PlayerWatch, areCoinsCovered: boolean): PlayerAccount {
	const [opening, fault] = [world.opening!, faultAt(world)];
	const history = watch.history
		.filter(({ at }) => at >= opening)
		.map((each) => ({
			...each,
			at: each.at - opening,
			waitsSince: each.waitsSince !== undefined ? each.waitsSince - opening : undefined,
		}));
	const losses = areCoinsCovered ? [] : watch.reloads.mapFiltered((reload) => lossAt(world, watch, reload));
	return {
		user: watch.user,
		history,
		had: watch.history.filter(({ at }) => at <= fault).pop()?.coins,
		has: watch.latest()?.coins,
		loss: losses[0] && { ...losses[0], coins: losses.reduce((sum, { coins }) => sum + coins, 0) },
		lostSeconds: watch.reloads.reduce((sum, { before, after }) => {
			return after.played === undefined ? sum : sum + math.max(0, (before.played ?? 0) - after.played);
		}, 0),
		rejoin: rejoinOf(watch, history),
	};
}

function lossAt({ trace }: ShownWorld, watch: PlayerWatch, { at, server, before, after }: Reload): Loss | undefined {
	if (after.coins >= before.coins) return undefined;
	const earlier = watch.history.filter((each) => each.at < at);
	let since = at;
	for (let last = earlier.pop(); (last?.coins ?? 0) > after.coins; last = earlier.pop()) since = last!.at;
	return {
		coins: before.coins - after.coins,
		server: server.name,
		seconds: math.min(at, server.endedAt ?? at) - since,
		wasFailing: trace.count({ server, outcome: "failed", since, upTo: at }) > 0,
	};
}

function rejoinOf(watch: PlayerWatch, history: ReadonlyArray<Whereabouts>): Rejoin | undefined {
	const waits = history.mapFiltered(({ at, state }, index) => {
		const since = history[index - 1]?.waitsSince;
		return state === "playing" && since !== undefined ? at - since : undefined;
	});
	if (waits.isEmpty()) return undefined;
	const seconds = waits.reduce((sum, each) => sum + each, 0);
	return { seconds, waits: waits.size(), kicks: watch.refusals(), isIn: watch.isIn() };
}
