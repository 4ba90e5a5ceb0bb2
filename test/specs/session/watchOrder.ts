import { Game } from "../game";

/**
 * Watches the record of `KEY` from now on, and notes whenever what is stored goes back: a lower turn, a lower number
 * under one turn, fewer coins, or another token under one turn.
 */
export function watchOrder(lobby: Game): { readonly problems: ReadonlyArray<string> } {
	const { world } = lobby;
	const problems = new Array<string>();
	const told = (what: string, from: unknown, to: unknown) =>
		problems.push(`at ${world.now()} s the ${what} went from ${from} to ${to}`);
	let turn = 0;
	let seq = -1;
	let coins = 0;
	let token: string | undefined;
	const look = (): void => {
		world.after(0.25, look);
		const record = lobby.record();
		if (record === undefined) return;
		const { Lock, Meta } = record;
		if (Meta.Turn < turn) told("turn", turn, Meta.Turn);
		if (Meta.Turn > turn) [seq, token] = [-1, undefined];
		if (lobby.coins()! < coins) told("coins", coins, lobby.coins());
		if (Lock !== undefined) {
			if (Lock.Seq < seq) told("number", seq, Lock.Seq);
			if (token !== undefined && token !== Lock.Token) told(`token of turn ${Meta.Turn}`, token, Lock.Token);
			[seq, token] = [Lock.Seq, Lock.Token];
		}
		[turn, coins] = [Meta.Turn, lobby.coins()!];
	};
	look();
	return { problems };
}

/** Throws if {@link watchOrder} has found a problem. */
export function expectOrder({ problems }: { readonly problems: ReadonlyArray<string> }): void {
	if (!problems.isEmpty()) error(problems.join("; "), 2);
}
