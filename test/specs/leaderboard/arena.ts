import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { Leaderboard, LeaderboardOptions } from "../../../src/leaderboard/leaderboard";
import { Message } from "../../../src/message/message";
import { Coins, Game, GameOptions } from "../game";

/** The coins of a player who is not to be on the board. */
export const BANNED = -1;
/** An hour before a Monday, in Unix seconds. */
export const SUNDAY = 345_600 + 2970 * 604_800 - 3600;

/** A server with a leaderboard of the players' coins. */
export class Arena extends Game {
	public readonly board: Leaderboard;
	private readonly edit: Message<number>;

	public constructor(world: World, options?: LeaderboardOptions, setup: GameOptions = {}) {
		super(world, setup);
		this.edit = this.driver.message("edit", (_, coins: number) => ({ coins }));
		this.board = this.run(() =>
			this.baton.leaderboard(
				this.driver,
				"Coins",
				({ coins }: Coins) => (coins === BANNED ? undefined : coins),
				options,
			),
		);
		this.attach();
	}

	/** Returns the places, as in `8: 5, 7: 3`. */
	public places(count = 10, weeksAgo?: 0 | 1): string {
		const top = this.run(() => this.board.top(count, weeksAgo)).unwrap();
		return top.map(({ userId, value }) => `${userId}: ${value}`).join(", ");
	}

	/** Sets a user's coins by a message. */
	public send(user: number, coins: number): void {
		this.run(() => this.edit.send(user, coins)).unwrap();
	}

	/** Joins the user, who earns `coins` and leaves. */
	public visit(user: number, coins: number): void {
		const { player, profile } = this.join(user);
		this.set(profile, coins).unwrap();
		this.server.leave(player);
		this.world.waitUntil(() => this.driver.get(`Player_${user}`) === undefined, 30);
		this.world.wait(2);
	}
}

export function withArena(options: LeaderboardOptions, body: (arena: Arena, world: World) => void): void {
	simulate({ startTime: SUNDAY, maxSeconds: math.huge }, (world) => body(new Arena(world, options), world));
}
