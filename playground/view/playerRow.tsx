import type { PlayerView } from "../scene/players.ts";
import type { ServerView } from "../scene/servers.ts";

interface Props {
	readonly players: ReadonlyArray<PlayerView>;
	readonly servers: ReadonlyArray<ServerView>;
	/** Joins before this virtual second show no waiting time: they are not what the case is about. */
	readonly since: number;
}

/** The players: each over its server once it is in, between the servers until then. */
export function PlayerRow({ players, servers, since }: Props) {
	return (
		<div class="players">
			{players.map((player) => (
				<Player
					key={player.user}
					player={player}
					side={sideOf(player, servers)}
					isTimed={player.joinedAt >= since}
				/>
			))}
		</div>
	);
}

function sideOf({ state, server }: PlayerView, servers: ReadonlyArray<ServerView>): "left" | "between" | "right" {
	if (state !== "in") return "between";
	return servers[0]?.name === server ? "left" : "right";
}

interface PlayerProps {
	readonly player: PlayerView;
	readonly side: "left" | "between" | "right";
	readonly isTimed: boolean;
}

function Player({ player, side, isTimed }: PlayerProps) {
	const { user, state, server, waited, note } = player;
	return (
		<div class={`player ${side}`} data-user={user} data-state={state}>
			<b>Player {user}</b> <span class="note">{state === "waiting" ? `waits for ${server}` : note}</span>
			{isTimed && (
				<span class="waited" title="How long the player has waited">
					{waited.toFixed(2)} s
				</span>
			)}
		</div>
	);
}
