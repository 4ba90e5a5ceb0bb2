import { each, type Move } from "../engine/model.ts";
import type { LoggedRelease, Running, Server, Setup, Tail } from "./state.ts";
import { senderOf } from "./stores.ts";
import { FIELDS, messageWaits, type Player, PLAYERS } from "./stories.ts";

function tailOf({ on, story }: Setup, server: Server, player: Player): Tail | undefined {
	const { isGone, loggedRelease, lastTail, bases, token, answered, sent, earlier } = server.sessions[player];
	if (isGone) return undefined;
	if ((server.isCommitting && on.frozen) || (loggedRelease && !on.whole)) return lastTail;
	const versions = story.versions[player];
	const now = versions[server.version]!;
	const covered = on.allBases ? bases : bases.slice(0, 1);
	const changed = FIELDS.filter((field) => covered.some((base) => versions[base]![field] !== now[field]));
	if (changed.length === 0) return undefined;
	return {
		locks: [{ token, from: answered, to: sent }, ...(earlier && on.both ? [earlier] : [])],
		patch: each(changed, (field) => now[field]),
		hasConsumed: messageWaits(story, player, 0) && !messageWaits(story, player, server.version),
	};
}

function loggedReleaseOf({ on }: Setup, server: Server, player: Player): LoggedRelease | undefined {
	const { loggedRelease, isGone, token, earlier, underWay } = server.sessions[player];
	if (loggedRelease === undefined || isGone) return undefined;
	const tokens = [token];
	if (earlier !== undefined) tokens.push(earlier.token);
	if (underWay?.isAwaited && !on.ended) tokens.push(underWay.token);
	return tokens;
}

export function makeGeneration(setup: Setup, server: Server): void {
	const tails = each(PLAYERS, (player) => tailOf(setup, server, player));
	const loggedReleases = each(PLAYERS, (player) => loggedReleaseOf(setup, server, player));
	const primary = { number: (server.generations += 1), tails, loggedReleases };
	server.underWay = { kind: "generation", version: server.version, primary };
	if (!server.isCommitting) for (const player of PLAYERS) server.sessions[player].lastTail = tails[player];
}

export function generationMoves(setup: Setup, world: Running, move: Move<Running>): void {
	const { underWay, budget } = world.server;
	if (underWay === undefined) {
		if (budget.generations === 0) return;
		return move("S makes a generation", ({ server }) => {
			server.budget.generations -= 1;
			makeGeneration(setup, server);
		});
	}
	const onAnswer = (next: Running): void => {
		next.server.underWay = undefined;
		next.server.confirmed = next.logged = underWay.version;
		next.isOneInstant = true;
		for (const player of setup.on.sent ? [] : PLAYERS) {
			if (underWay.primary.loggedReleases[player]) next.server.sessions[player].loggedRelease = "answered";
		}
	};
	senderOf(setup, world, move)(`generation ${underWay.primary.number}`, underWay, onAnswer, ({ server }) => {
		server.underWay = undefined;
		if (setup.on.newest) server.confirmed = undefined;
	});
}
