import { each } from "../engine/model.ts";

export const PLAYERS = ["A", "B"] as const;
export type Player = (typeof PLAYERS)[number];
export type ByPlayer<T> = Record<Player, T>;

export const FIELDS = ["x", "y", "items", "messages"] as const;
/** `messages` counts how often the message in A's inbox has taken effect. */
export type Data = Readonly<Record<(typeof FIELDS)[number], number>>;
export type Patch = Partial<Data>;

export interface Story {
	/** What each step changes, without a yield. */
	readonly steps: ReadonlyArray<Partial<ByPlayer<Patch>>>;
	/** Version `n` is what S has in memory after `n` steps. */
	readonly versions: ByPlayer<ReadonlyArray<Data>>;
	readonly hasMessage?: true;
	/** The second step is a transaction. */
	readonly hasTransaction?: true;
}

function story(steps: Story["steps"], more: Partial<Story> = {}): Story {
	const versions = each(PLAYERS, (player) => {
		const all: Array<Data> = [{ x: 0, y: 0, items: player === "A" ? 1 : 0, messages: 0 }];
		for (const step of steps) all.push({ ...all.at(-1)!, ...step[player] });
		return all;
	});
	return { steps, versions, ...more };
}

const GIFT = { A: { items: 0 }, B: { items: 1 } };

export const STORIES = {
	/** A field changes and changes back while saves are under way. */
	path: story([{ A: { x: 1 } }, { A: { x: 0, y: 1 } }]),
	gift: story([{ A: { y: 1 } }, GIFT]),
	/** After the gift B plays on alone, and A may have left. */
	stay: story([GIFT, { B: { x: 1 } }]),
	message: story([{ A: { messages: 1 } }, { A: { x: 1 } }], { hasMessage: true }),
	transaction: story([{ A: { x: 1 } }, { ...GIFT, A: { x: 2, items: 0 } }, { A: { y: 1 } }], {
		hasTransaction: true,
	}),
};

export function otherOf(player: Player): Player {
	return player === "A" ? "B" : "A";
}

/** Whether the message is not yet applied in this version of the data. */
export function messageWaits({ hasMessage, versions }: Story, player: Player, version: number): boolean {
	return hasMessage === true && player === "A" && versions[player][version]!.messages === 0;
}
