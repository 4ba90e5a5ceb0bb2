export const PLAYERS = ["A", "B"] as const;
export type Player = (typeof PLAYERS)[number];
export type ByPlayer<T> = Record<Player, T>;

export const FIELDS = ["x", "items"] as const;
export type Data = Readonly<Record<(typeof FIELDS)[number], number>>;

/** Each player's data at the start, and after each of two steps. */
export type Story = ByPlayer<ReadonlyArray<Data>>;

const data = (x: number, items: number): Data => ({ x, items });

export const STORIES = {
	/** A plays, then gives the item to B. */
	gift: { A: [data(0, 1), data(1, 1), data(1, 0)], B: [data(0, 0), data(0, 0), data(0, 1)] },
	/** The gift comes first, then B plays alone. */
	stay: { A: [data(0, 1), data(0, 0), data(0, 0)], B: [data(0, 0), data(0, 1), data(1, 1)] },
	/** A gives the item to B, who returns it and so no longer has a tail. */
	loan: { A: [data(0, 1), data(0, 0), data(1, 1)], B: [data(0, 0), data(0, 1), data(0, 0)] },
} satisfies Record<string, Story>;

export function otherOf(player: Player): Player {
	return player === "A" ? "B" : "A";
}
