import { Runner } from "./tasks";
import { Scheduler } from "./scheduler";
import { EmulatedSignal } from "./signal";
import { Switches } from "./switches";

/** How long a kicked player stays in `Players`, as recorded in Studio. */
export const KICK_SECONDS = 1;

/** A player as the emulated server shows it; a new object for each join. */
export class EmulatedPlayer {
	public readonly ClassName = "Player";
	public Parent: EmulatedPlayers | undefined;
	public readonly DisplayName: string;
	/** The `Player` that scripts see, which `dress` can replace. */
	public face: Player;

	public constructor(
		private readonly owner: EmulatedPlayers,
		public readonly UserId: number,
		public readonly Name: string,
	) {
		this.Parent = owner;
		this.DisplayName = Name;
		this.face = this as unknown as Player;
	}

	/** Removes the player, a second later. */
	public Kick(message?: string): void {
		this.owner.kick(this, message ?? "");
	}

	public IsDescendantOf(ancestor: unknown): boolean {
		return this.Parent !== undefined && ancestor === this.Parent;
	}

	public IsA(className: string): boolean {
		return className === "Player" || className === "Instance";
	}

	public GetFullName(): string {
		return `Players.${this.Name}`;
	}
}

/** The name of an `Enum.PlayerExitReason`. */
type ExitReason = "Unknown" | "CreatorKick";

/** A recorded kick. `at` is in virtual seconds. */
export interface KickNote {
	readonly player: Player;
	readonly userId: number;
	readonly message: string;
	readonly at: number;
}

/** `Players` of one server. */
export class EmulatedPlayers {
	public readonly ClassName = "Players";
	public readonly PlayerAdded: EmulatedSignal<[player: Player]>;
	public readonly PlayerRemoving: EmulatedSignal<[player: Player, reason: unknown]>;
	/** Everyone kicked so far. */
	public readonly kicks = new Array<KickNote>();
	/** Creates the `Player` that scripts see, such as an instance in the server's `game`, before PlayerAdded fires. */
	public dress?: (player: EmulatedPlayer) => Player;
	/** Called when a player leaves, before PlayerRemoving fires. */
	public onLeaving?: (face: Player) => void;
	/** Called after a player has been removed. */
	public onGone?: (face: Player) => void;
	private present = new Array<EmulatedPlayer>();
	private readonly leaving = new Set<EmulatedPlayer>();

	public constructor(
		private readonly runner: Runner,
		private readonly scheduler: Scheduler,
		switches: Switches,
		private readonly note: (text: string) => void,
		private readonly beforeChange: () => void,
	) {
		this.PlayerAdded = new EmulatedSignal(runner, scheduler, switches);
		this.PlayerRemoving = new EmulatedSignal(runner, scheduler, switches);
	}

	public GetPlayers(): Array<Player> {
		return this.present.map((player) => player.face);
	}

	public GetPlayerByUserId(userId: number): Player | undefined {
		return this.present.find((player) => player.UserId === userId)?.face;
	}

	public count(): number {
		return this.present.size();
	}

	/** Adds a player and fires PlayerAdded. A kicked `Player` of the same user is removed first. */
	public add(userId: number, name: string): Player {
		for (const { UserId, face } of this.present)
			if (UserId === userId && this.isKicked(face)) this.remove(face, "CreatorKick");
		this.beforeChange();
		const player = new EmulatedPlayer(this, userId, name);
		if (this.dress !== undefined) player.face = this.dress(player);
		this.present.push(player);
		this.note(`join ${userId}`);
		this.PlayerAdded.fire(player.face);
		return player.face;
	}

	/** Takes someone out: PlayerRemoving fires, then the player is gone. */
	public remove(who: Player, reason: ExitReason = "Unknown"): void {
		const player = this.present.find(({ face }) => face === who);
		if (player === undefined || this.leaving.has(player)) return;
		this.leaving.add(player);
		this.note(`leave ${player.UserId}`);
		this.onLeaving?.(who);
		this.PlayerRemoving.fire(who, reason);
		this.beforeChange();
		this.present = this.present.filter((other) => other !== player);
		this.leaving.delete(player);
		player.Parent = undefined;
		this.onGone?.(who);
	}

	public isKicked(who: Player): boolean {
		return this.kicks.some(({ player }) => player === who);
	}

	/** Records a kick, and removes the player after {@link KICK_SECONDS}. */
	public kick(player: EmulatedPlayer, message: string): void {
		if (player.Parent !== this || !this.runner.alive) return;
		this.kicks.push({ player: player.face, userId: player.UserId, message, at: this.scheduler.now });
		this.note(`kick ${player.UserId}: ${message}`);
		this.scheduler.after(KICK_SECONDS, () => this.runner.act(() => this.remove(player.face, "CreatorKick")));
	}
}
