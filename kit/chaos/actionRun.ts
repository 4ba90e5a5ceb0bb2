import { Moment } from "../api/host";
import { SeededRandom } from "../cloud/random";
import { CHECK_FAILED } from "./actionResults";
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
	/** The log line that announces the action. Its first step is appended if nothing happened in between. */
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
			scene.results.begin(name);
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
		const call = `${remote}(${showAll(args)})`;
		this.noteStep(user, call, `sends ${call}`);
	}

	public noteTrigger(user: User, target: string | Instance, value: unknown): void {
		const name = typeIs(target, "Instance") ? target.GetFullName().gsub("%.", "/")[0] : target;
		const step = value === undefined ? `triggers ${name}` : `triggers ${name}(${show(value)})`;
		this.noteStep(user, step, step);
	}

	/** Fails the game, and throws to end the action. */
	public failCheck(text: string): never {
		const { scene, name, actor } = this;
		const action = `${actor.name}'s "${name}"`;
		scene.story.tell(`the check "${text}" fails in ${action}`);
		scene.results.failCheck({ text, detail: `the check fails in ${action}\n${debug.traceback()}` });
		error(CHECK_FAILED, 0);
	}

	public noteAnswer(user: User, remote: string, answer: unknown): void {
		if (answer !== undefined) this.scene.story.tell(`    ${remote} answers ${user.name}: ${show(answer)}`);
	}

	/** Appends `brief` to the action's opening line if it can, and otherwise logs that the user does `deed`. */
	private noteStep(user: User, brief: string, deed: string): void {
		const { scene, name, actor, opening } = this;
		this.opening = undefined;
		if (user === actor && opening !== undefined && scene.story.isLatest(opening)) opening.text += `: ${brief}`;
		else scene.story.tell(`${user.name} ${deed} in ${actor.name}'s "${name}"`);
		scene.watch?.lookAround();
	}
}
