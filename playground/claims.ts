import type { Account, Loss, PlayerAccount } from "../scenarios/results/account.ts";
import { counted, named, nameOf, timeText } from "./names.ts";

/** `kept`: all went well. `open`: nothing is lost, but something did not happen, or a player was kicked. */
export type Tone = "kept" | "open" | "lost";

/** What the page says about a run that has ended. */
export interface Verdict {
	readonly tone: Tone;
	/** What was kept and lost. */
	readonly headline: string;
	/** Why coins were lost, and how long the players waited. */
	readonly details: string;
}

/** A line of the outcome's table. */
export interface Row {
	readonly coins: string;
	readonly wait: string;
	readonly isLoss: boolean;
}

const UNKNOWN = "not known";

/** Returns the verdict on a run with Baton. */
export function verdictOf({ isComplete, players, operation }: Account): Verdict {
	if (!isComplete) return { tone: "open", headline: "The players did not all get back into the game.", details: "" };
	const losers = players.filter(({ loss }) => loss !== undefined);
	const coins = operation?.coversCoins === true ? "" : coinsSentence(players, losers);
	const loss = losers[0]?.loss;
	// A rollback or an erasure takes progress away on purpose.
	const lostSeconds = operation === undefined ? Math.max(...players.map((each) => each.lostSeconds)) : 0;
	const progress = lostSeconds >= 0.05 ? `Only the last ${timeText(lostSeconds)} of play were not recovered.` : "";
	const isOpen = (operation?.state ?? "whole") !== "whole" || players.some(({ rejoin }) => (rejoin?.kicks ?? 0) > 0);
	// Beside a loss, an operation that went well is the lesser news.
	const isAside = loss !== undefined && operation?.state === "whole";
	const [lead, aside] = isAside ? ["", operation.text] : [operation?.text, ""];
	return {
		tone: loss !== undefined || operation?.state === "split" ? "lost" : isOpen ? "open" : "kept",
		headline: joined(lead, coins),
		details: joined(loss === undefined ? progress : causeOf(loss), aside, waitSentence(players)),
	};
}

function joined(...sentences: ReadonlyArray<string | undefined>): string {
	return named(sentences.filter(Boolean).join(" "));
}

function coinsSentence(players: ReadonlyArray<PlayerAccount>, losers: ReadonlyArray<PlayerAccount>): string {
	const [only, loser] = [players[0]!, losers[0]];
	if (loser === undefined)
		return players.length === 1
			? `${nameOf(only.user)} kept all ${counted(only.has!, "coin")}.`
			: "No coins were lost.";
	const lost = counted(
		losers.reduce((sum, { loss }) => sum + loss!.coins, 0),
		"coin",
	);
	if (losers.length > 1) return `${losers.length} players lost ${lost} in all.`;
	return `${nameOf(loser.user)} lost ${loser.has === 0 ? "all " : ""}${lost}.`;
}

function causeOf({ server, seconds, wasFailing }: Loss): string {
	return wasFailing
		? `${server} could neither save nor log them before it stopped, since its requests were failing.`
		: `They were earned in the last ${timeText(seconds)} of ${server}, after its last write to the log.`;
}

function waitSentence(players: ReadonlyArray<PlayerAccount>): string {
	const waiters = players.filter(({ rejoin }) => rejoin !== undefined);
	const [slowest] = waiters.toSorted((a, b) => b.rejoin!.seconds - a.rejoin!.seconds);
	if (slowest === undefined) return "Nobody had to rejoin.";
	const [name, time] = [nameOf(slowest.user), timeText(slowest.rejoin!.seconds)];
	const { isIn, kicks, waits } = slowest.rejoin!;
	if (!isIn) return `${name} waited ${time} in vain, and is still on ${slowest.history.at(-1)!.server}.`;
	const who = waiters.length === 1 ? `${name} waited` : "The players waited up to";
	const kicked = kicks === 0 ? "" : `, with ${counted(kicks, "kick")}`;
	const purpose =
		waits > 1 ? `in all, to rejoin ${waits} times` : slowest.had === undefined ? "to join" : "to rejoin";
	return `${who} ${time} ${purpose}${kicked}.`;
}

/** Returns what a run did to one player, with any library. */
export function rowOf({ isComplete, operation }: Account, { had, has, loss, rejoin, history }: PlayerAccount): Row {
	if (!isComplete) return { coins: UNKNOWN, wait: UNKNOWN, isLoss: false };
	// A trade shows in the data before it is stored, so the coins at a crash in its middle would hide what it has done.
	const start = operation?.coversCoins === true ? history.find(({ at }) => at === 0)?.coins : had;
	const [before, after] = [start, has!].map((coins) => coins?.toLocaleString("en"));
	const { sword } = history.at(-1)!;
	const change = before === undefined ? after : `${before} → ${after}`;
	const coins = `${change}${sword === undefined ? "" : `, sword\u00a0no.\u00a0${sword}`}`;
	const isLoss = loss !== undefined;
	if (rejoin === undefined) return { coins, wait: "none", isLoss };
	const kicks = rejoin.kicks === 0 ? "" : `, ${counted(rejoin.kicks, "kick")}`;
	return { coins, wait: `${timeText(rejoin.seconds)}${rejoin.isIn ? "" : " in vain"}${kicks}`, isLoss };
}
