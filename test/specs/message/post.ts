import { Message, SendOptions } from "../../../src/message/message";
import { Result } from "../../../src/result";
import { simulate } from "../../../kit/cloud/simulate";
import { World, WorldOptions } from "../../../kit/cloud/world";
import { Coins, Game, GameOptions, KEY, USER } from "../game";

/** Coins, and every letter that came, in order. */
export interface Mail extends Coins {
	readonly letters?: ReadonlyArray<string>;
}

/** A server that can send coins and letters to any player. */
export class Post extends Game<Mail> {
	public readonly grant: Message<number>;
	public readonly letter: Message<string>;

	public constructor(world: World, options: GameOptions<Mail> = {}) {
		super(world, options);
		const { driver } = this;
		this.grant = this.run(() =>
			driver.message("grant", (data, coins: number) => ({ ...data, coins: data.coins + coins })),
		);
		this.letter = this.run(() =>
			driver.message("letter", (data, text: string) => {
				if (text.sub(1, 4) === "torn") error("it cannot be read", 0);
				return { ...data, letters: [...(data.letters ?? []), text] };
			}),
		);
		this.attach();
	}

	public send(coins: number, options?: SendOptions, to: number | string = USER): Result<"applied" | "queued"> {
		return this.run(() => this.grant.send(to, coins, options));
	}

	public write(text: string, options?: SendOptions, to: number | string = USER): Result<"applied" | "queued"> {
		return this.run(() => this.letter.send(to, text, options));
	}

	/** Returns how many messages wait in a record. */
	public waiting(key = KEY): number {
		return this.record(key)?.Meta.Inbox?.size() ?? 0;
	}

	/** Returns the stored letters. */
	public letters(key = KEY): string {
		return ((this.record(key)?.Data as Mail | undefined)?.letters ?? []).join(" ");
	}
}

/** Runs `body` with several servers that define the same messages. */
export function withPosts(options: WorldOptions, body: (posts: ReadonlyArray<Post>, world: World) => void): World {
	return simulate(options, (world) => body([new Post(world), new Post(world)], world));
}
