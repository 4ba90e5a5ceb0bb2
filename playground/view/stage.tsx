import type { Account, Whereabouts } from "../../scenarios/results/account.ts";
import { counted, named, nameOf } from "../names.ts";
import type { ServerView } from "../scene/servers.ts";

interface Props {
	readonly account: Account;
	readonly servers: ReadonlyArray<ServerView>;
	readonly at: number;
	readonly onCrash: (server: string) => void;
}

/** The servers, each with its players and its Crash button, and the players who are on none. */
export function Stage({ account, servers, at, onCrash }: Props) {
	const players = account.players.flatMap(({ user, history }) => {
		const now = history.findLast((each) => each.at <= at);
		return now === undefined ? [] : [{ user, ...now }];
	});
	const isOn = ({ state, server }: Whereabouts, name: string): boolean =>
		server === name && state !== "left" && state !== "kicked";
	const chips = (list: typeof players) => (
		<ul class="players">
			{list.map((player) => (
				<Player key={player.user} user={player.user} now={player} at={at} />
			))}
		</ul>
	);
	return (
		<section class="stage" aria-label="Servers">
			{servers.map(({ name, state }) => (
				<div key={name} class="card server" data-server={name} data-state={state}>
					<h2>{named(name)}</h2>
					<p class="state">{state}</p>
					{chips(players.filter((player) => isOn(player, name)))}
					<button
						type="button"
						class="crash"
						aria-disabled={state !== "running"}
						onClick={({ detail }) => {
							// The second click of a double click could hit a server that has just taken this place.
							if (state === "running" && detail < 2) onCrash(name);
						}}
					>
						{state === "running" ? `Crash ${named(name)}` : state === "crashed" ? "Crashed" : "Closed"}
					</button>
				</div>
			))}
			{chips(players.filter((player) => !servers.some(({ name }) => isOn(player, name))))}
		</section>
	);
}

const STATES = { playing: "", waiting: "", crashed: "cut off", kicked: "kicked", left: "offline" };

function Player({ user, now, at }: { readonly user: number; readonly now: Whereabouts; readonly at: number }) {
	const { state, coins = 0, sword, waitsSince = at } = now;
	const goods = `${counted(coins, "coin")}${sword === undefined ? "" : `, sword\u00a0no.\u00a0${sword}`}`;
	const status = state === "waiting" ? `loading, ${(at - waitsSince).toFixed(1)} s` : STATES[state];
	return (
		<li class="player" data-state={state}>
			<b>{nameOf(user)}</b> <span>{state === "playing" ? goods : status}</span>
		</li>
	);
}
