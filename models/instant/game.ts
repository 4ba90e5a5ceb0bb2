import type { Move } from "../engine/model.ts";
import { edit } from "./backlog.ts";
import { mayBegin } from "./quota.ts";
import { isByJournal, type Running, type Setup, type Share } from "./state.ts";
import type { Player } from "./stories.ts";

/** The story's next step. */
export function gameMoves(setup: Setup, world: Running, move: Move<Running>): void {
	const { sessions, played } = world.server;
	const step = setup.story.steps[played];
	const isOpen = (player: Player): boolean => sessions[player].ending === undefined;
	const play: Move<Running> = (label, change) =>
		move(label, (next) => {
			next.server.played += 1;
			change(next);
		});

	if (step?.kind === "earn") {
		play(`${step.player} earns`, (next) => {
			if (isOpen(step.player)) edit(setup, next, step.player);
		});
	} else if (step?.kind === "gift") {
		const { from, to } = step;
		play(`if ${from} has the item, ${to} gets it`, (next) => {
			const seen = setup.on.show ? sessions[from].live : sessions[from].stable;
			if (seen.items === 0 || !isOpen(from) || !isOpen(to)) return;
			edit(setup, next, from, { items: 0 });
			edit(setup, next, to, { items: sessions[to].live.items + 1 });
		});
	} else if (step?.kind === "buy") {
		const { player } = step;
		if (!isOpen(player) || sessions[player].commit !== undefined) return;
		play(`${player} buys something`, (next) => beginPurchase(next, player));
	} else if (step?.kind === "trade") {
		const { who, sends } = step;
		if (who.some((player) => !isOpen(player) || sessions[player].commit !== undefined)) return;
		if (!mayBegin(setup, world)) return;
		play(`${who[0]} trades with ${who[1]}${sends ? ", and sends a message" : ""}`, (next) =>
			beginTrade(setup, next, who, sends),
		);
	}
}

function beginPurchase(world: Running, player: Player): void {
	const bit = 1 << world.server.commits.length;
	const before = world.server.sessions[player].live;
	const after = { ...before, commits: before.commits | bit, ids: (before.ids ?? 0) | bit };
	begin(world, [{ player, before, after }], false);
}

function beginTrade(setup: Setup, world: Running, who: readonly [Player, Player], sends: boolean): void {
	const { sessions, commits } = world.server;
	const number = commits.length;
	const shareOf = (player: Player, partner: Player): Share => {
		const before = sessions[player].live;
		const after = { ...before, items: sessions[partner].live.items, commits: before.commits | (1 << number) };
		return { player, before, after };
	};
	begin(world, [shareOf(who[0], who[1]), shareOf(who[1], who[0])], sends);
	if (setup.hasRedoRecords && isByJournal(setup, number)) commits[number]!.lacksJournal = true;
}

function begin(world: Running, shares: ReadonlyArray<Share>, sends: boolean): void {
	const { sessions, commits, backlog } = world.server;
	const number = commits.length;
	for (const { player, after } of shares) {
		sessions[player].commit = number;
		sessions[player].live = after;
	}
	commits.push({ shares, stage: "queued", message: sends ? "unsent" : undefined, sends: sends || undefined });
	backlog.push(number);
	world.participants.push(shares.map(({ player }) => player));
}
