import { Moment } from "../api/host";
import { SeededRandom } from "../cloud/random";
import { ActingPlayer } from "./chaosPlayer";
import { GameServer } from "./gameServers";
import { Scene } from "./scene";
import { show, showAll } from "./stored";
import { Line } from "./story";
import { User } from "./users";

/** One run of one of the game's actions, and its part of the story. */
export class Performance {
	public readonly began: Moment;
	private readonly players = new Map<User, ActingPlayer>();
	/** Tells of the action itself, until a call can. */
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

	/** A user who is on the action's server now. */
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
