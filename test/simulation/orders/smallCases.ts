import { guildOf, Lobby } from "../main/lobby";

/** Starts an action that yields on a server. The case runs until it has returned or that server has stopped. */
export type Begin = (lobby: Lobby, action: () => void) => void;

/** A game of two servers that is small enough to enumerate the orders of its calls. */
export interface SmallCase {
	readonly name: string;
	readonly users: number;
	readonly guilds: number;
	/** Sets up the initial state. Yields. */
	readonly prepare: (first: Lobby, second: Lobby) => void;
	/** Starts the actions whose calls are reordered. Must not yield. */
	readonly play: (first: Lobby, second: Lobby, begin: Begin) => void;
}

function arrive(lobby: Lobby, userId: number): void {
	lobby.join(userId);
	const { world } = lobby.server;
	world.waitUntil(() => lobby.unsettled().isEmpty());
}

function earn(lobby: Lobby): void {
	for (const player of lobby.server.players()) lobby.server.run(() => lobby.earn(player));
}

/** Puts one user with unsaved changes on the first server. */
function oneUser(first: Lobby): void {
	arrive(first, 1);
	earn(first);
}

/** The small cases that are played in every order up to a bound. */
export const SMALL_CASES: ReadonlyArray<SmallCase> = [
	{
		// A trade, during which the first trader joins another server.
		name: "trade",
		users: 2,
		guilds: 0,
		prepare: (first) => {
			arrive(first, 1);
			arrive(first, 2);
			earn(first);
		},
		play: (first, second, begin) => {
			const [a, b] = first.openProfiles();
			begin(first, () => first.commits.trade(a, b));
			second.join(1);
		},
	},
	{
		// Both traders and a bystander edit during a trade. The bystander saves, and a trader changes servers.
		name: "edits",
		users: 3,
		guilds: 0,
		prepare: (first) => {
			for (const userId of [1, 2, 3]) arrive(first, userId);
		},
		play: (first, second, begin) => {
			const [a, b] = first.openProfiles();
			const players = first.server.players();
			begin(first, () => first.commits.trade(a, b));
			for (const player of players) begin(first, () => first.earn(player));
			begin(first, () => first.save(players[2]));
			first.leave(players[0]);
			second.join(1);
		},
	},
	{
		// A transaction between a user and a guild, while another server reads the guild.
		name: "transaction",
		users: 1,
		guilds: 1,
		prepare: (first) => {
			oneUser(first);
			const guild = guildOf(1);
			first.lockless.pay(guild);
			first.server.run(() => first.lockless.save(guild, true));
		},
		play: (first, second, begin) => {
			const [wallet] = first.openProfiles();
			const guild = first.lockless.profile(guildOf(1));
			if (guild !== undefined) begin(first, () => first.commits.transact([wallet, guild], 2, {}));
			begin(second, () => second.lockless.fetch(guildOf(1)));
		},
	},
	{
		// The same transaction, while another server edits and saves the guild.
		name: "flush",
		users: 1,
		guilds: 1,
		prepare: oneUser,
		play: (first, second, begin) => {
			const guild = guildOf(1);
			const [wallet] = first.openProfiles();
			const party = first.lockless.profile(guild);
			if (party !== undefined) begin(first, () => first.commits.transact([wallet, party], 2, {}));
			second.lockless.pay(guild);
			begin(second, () => second.lockless.save(guild, false));
		},
	},
	{
		// A player leaves, and joins another server at once.
		name: "leave",
		users: 1,
		guilds: 0,
		prepare: oneUser,
		play: (first, second) => {
			const [player] = first.server.players();
			first.leave(player);
			second.join(1);
		},
	},
	{
		// A player joins another server while the first one is still saving, which causes a handoff.
		name: "handoff",
		users: 1,
		guilds: 0,
		prepare: oneUser,
		play: (first, second, begin) => {
			const [player] = first.server.players();
			begin(first, () => first.save(player));
			second.join(1);
		},
	},
	{
		// A player leaves, joins another server, and rejoins the first one at once.
		name: "rejoin",
		users: 1,
		guilds: 0,
		prepare: oneUser,
		play: (first, second) => {
			const [player] = first.server.players();
			first.leave(player);
			second.join(1);
			first.join(1);
		},
	},
];
