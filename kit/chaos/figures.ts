import { Server } from "../cloud/server";
import { World } from "../cloud/world";
import { ActionErrors } from "./actionResults";
import { StoreRead } from "./calmGame";
import { Felt } from "./dataWatch";
import { CommitCounter } from "./commitCounter";
import { RemoteEffect } from "./remoteEffects";
import { Scene } from "./scene";

/** The statistics of one game. */
export interface Figures {
	readonly actions: ReadonlyArray<{ readonly name: string; readonly count: number; readonly errors?: ActionErrors }>;
	/** The commits between two or more players. */
	readonly trades: number;
	/** All other commits. */
	readonly transactions: number;
	readonly purchases: number;
	readonly messages: number;
	/** Excludes kicks of players who were leaving, and kicks during shutdown. */
	readonly kicks: number;
	readonly storesRead: ReadonlyArray<StoreRead>;
	/** The module's `expectedErrors`, which also allow names that nothing matches. */
	readonly expected: ReadonlyArray<string>;
	/** Set only if the `chaos` module has `dataOf`. */
	readonly felt?: Felt;
	/** Empty unless the `chaos` module has `dataOf`. */
	readonly effects: ReadonlyArray<RemoteEffect>;
	/** The rules that began to hold although no data was stored since they had failed. */
	readonly healedRules: ReadonlyArray<string>;
}

/** When a server began to close, if it has. */
export function closingAt({ trace }: World, { name }: Server): number | undefined {
	return trace.events.find(({ server, text }) => server === name && text.sub(1, 8) === "shutdown")?.at;
}

export function figuresOf(scene: Scene, counter: CommitCounter): Figures {
	const { world, chaos, users, performed, results, watch, effects, healedRules } = scene;
	const actions = new Array<Figures["actions"][number]>();
	for (const [name] of pairs(chaos.actions))
		actions.push({ name, count: performed.get(name) ?? 0, errors: results.errors.get(name) });
	const kicked = users.visits.filter(({ seat: { on, player, leftAt = math.huge } }) => {
		const kick = on.server.kicks.find((each) => each.player === player);
		return kick !== undefined && kick.at < math.min(leftAt, closingAt(world, on.server) ?? math.huge);
	});
	const trades = counter.betweenPlayers(users.all);
	return {
		actions,
		trades,
		transactions: counter.trades() - trades,
		purchases: users.orders.filter(({ isGranted }) => isGranted).size(),
		messages: counter.messages(),
		kicks: kicked.size(),
		storesRead: [...scene.storesRead].map(([, read]) => read),
		expected: chaos.expectedErrors ?? [],
		felt: watch?.felt(),
		effects: effects?.all() ?? [],
		healedRules: [...healedRules],
	};
}
