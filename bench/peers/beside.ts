import { LatencyProfileName } from "../../kit/cloud/latency";
import { World } from "../../kit/cloud/world";
import { crashRows } from "../../scenarios/cases/crash";
import { handoffRows } from "../../scenarios/cases/handoff";
import { Arrival, Host, openBaton, OpenHost, Session } from "../../scenarios/cases/host";
import { readMishaps, throwIn } from "../../scenarios/cases/mishaps";
import { endingOf } from "../../scenarios/cases/scenario";
import { peers } from "./index";
import { Boot } from "./openPeer";

/** The player of every case. */
const USER = 7;
/** Between a kick and the player's next try. */
const RETRY_SECONDS = 2;
/** No player tries for longer. */
const PATIENCE_SECONDS = 3600;

/** How one case went for its player with one library. Times are virtual seconds. */
export interface Beside {
	readonly library: string;
	/** Until the player was in again; not there where that did not happen. */
	readonly waitSeconds?: number;
	/** Until the first kick, where there was one. */
	readonly kickedAfter?: number;
	/** Coins that the player had earned, and those that were there in the end. */
	readonly coinsBefore: number;
	readonly coinsAfter: number;
}

/** What to play. */
export interface BesideOptions {
	readonly id: string;
	readonly profile: LatencyProfileName;
	readonly seed: number;
	/** Inject faults: see `readMishaps`. */
	readonly mishaps: string;
	readonly boot: Boot;
}

/** Plays a case with every library, in the same cloud with the same faults. Hands each result to `emit`. */
export function playBeside({ id, profile, seed, mishaps, boot }: BesideOptions, emit: (played: Beside) => void): void {
	const played = [...crashRows, ...handoffRows].find((each) => each.id === id);
	if (played === undefined) error(`other libraries cannot play the case "${id}"`, 0);
	for (const { name, open } of [{ name: "Baton", open: openBaton as OpenHost }, ...peers(boot)]) {
		const world = new World({ profile, seed });
		throwIn(world, readMishaps(mishaps));
		const visitor = new Visitor();
		let since: number | undefined;
		const play = () => played.body(world, visitor.into(open));
		// With faults by hand a case may end early: what was seen until then counts.
		pcall(() => endingOf(world, play, (ending) => (since = ending.since)));
		emit({ library: name, ...visitor.seenSince(since) });
	}
}

/** The player of a case, who tries again after each kick. */
class Visitor {
	private coinsBefore = 0;
	private firstKickAt?: number;
	/** The last session, where it is, and since when. */
	private last?: { readonly host: Host; readonly session: Session; readonly at: number };

	/** The same game, on whose servers this player's joins are watched. */
	public into(open: OpenHost): OpenHost {
		return (world, options) => {
			const host = open(world, options);
			return { ...host, join: (userId) => this.join(world, host, userId) };
		};
	}

	/** How it went from a virtual second on; without one, nobody knows how long the player waited. */
	public seenSince(since = math.huge): Omit<Beside, "library"> {
		const { coinsBefore, firstKickAt, last } = this;
		const isBack = last !== undefined && last.at >= since;
		return {
			waitSeconds: isBack ? last.at - since : undefined,
			kickedAfter: firstKickAt !== undefined && firstKickAt >= since ? firstKickAt - since : undefined,
			coinsBefore,
			coinsAfter: (isBack || this.isElsewhere() ? last?.session.coins() : last?.host.stored(USER)?.coins) ?? 0,
		};
	}

	private join(world: World, host: Host, userId: number): Arrival {
		if (userId !== USER) return host.join(userId);
		const deadline = world.now() + PATIENCE_SECONDS;
		let answer = host.join(USER);
		while ("cause" in answer) {
			this.firstKickAt ??= answer.at;
			if (this.isElsewhere() || world.now() >= deadline) return answer;
			world.wait(RETRY_SECONDS);
			answer = host.join(USER);
		}
		const { session, at } = answer;
		this.last = { host, session, at };
		const earn = (coins: number): void => {
			session.earn(coins);
			this.coinsBefore += coins;
		};
		return { ...answer, session: { ...session, earn } };
	}

	/** Whether a server that lives still has the player's data: then it is of no use to try again. */
	private isElsewhere(): boolean {
		return this.last !== undefined && this.last.host.server.alive && this.last.session.active();
	}
}
