import { Moment } from "../api/host";
import { SeededRandom } from "../cloud/random";
import { ActingPlayer } from "./chaosPlayer";
import { GameServer } from "./gameServers";
import { Scene } from "./scene";
import { show, showAll } from "./stored";
import { Line } from "./story";
import { User } from "./users";

/** Runs one of the game's actions once, and logs it. */
export class ActionRun {
	public readonly began: Moment;
	/** The user ids that the action has picked with `partner`, `friend` or `neighbour`. */
	public readonly targets = new Set<number>();
	private readonly players = new Map<User, ActingPlayer>();
	/** The log line that announces the action. Its first remote call is appended if nothing happened in between. */
	private opening?: Line;

	public constructor(
		public readonly scene: Scene,
		private readonly name: string,
		private readonly actor: User,
		private readonly on: GameServer,
		public readonly random: SeededRandom,
	) {
		this.began = scene.story.stamp();
	}

	public start(): void {
		const { scene, name, actor, on } = this;
		const player = this.playerOf(actor);
		on.server.spawn(() => {
			const action = on.chaos().actions[name];
			scene.performed.set(name, (scene.performed.get(name) ?? 0) + 1);
			this.opening = scene.story.tell(`${actor.name} does "${name}"`);
			scene.watch?.lookAround();
			action(player);
		});
	}

	/** Returns the `ChaosPlayer` for a user, who must be on the action's server. */
	public playerOf(user: User): ActingPlayer {
		const player = this.players.get(user) ?? new ActingPlayer(this, user, user.at!);
		this.players.set(user, player);
		return player;
	}

	public noteCall(user: User, remote: string, args: ReadonlyArray<defined>): void {
		const { scene, name, actor, opening } = this;
		const call = `${remote}(${showAll(args)})`;
		this.opening = undefined;
		if (user === actor && opening !== undefined && scene.story.isLatest(opening)) opening.text += `: ${call}`;
		else scene.story.tell(`${user.name} sends ${call} in ${actor.name}'s "${name}"`);
		scene.watch?.lookAround();
	}

	public noteAnswer(user: User, remote: string, answer: unknown): void {
		if (answer !== undefined) this.scene.story.tell(`    ${remote} answers ${user.name}: ${show(answer)}`);
	}
}
