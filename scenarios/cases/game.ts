import { BatonError } from "../../src/errors";
import { DataDriver } from "../../src/driver/dataDriver";
import { DriverOptions } from "../../src/driver/options";
import { Message } from "../../src/message/message";
import { Profile } from "../../src/session/profile";
import { Server } from "../../kit/cloud/server";
import { World } from "../../kit/cloud/world";
import { Bag } from "./bag";
import { ShownWorld } from "./shownWorld";
import { Seat, Venue, Wallet } from "./venue";

/** The data of the scenarios' game. */
export interface GameData extends Wallet {
	/** The inventory with which benchmarks measure costs. */
	readonly bag?: Bag;
}

/** How a join ended, and at which virtual second. */
export type JoinAnswer = { readonly at: number } & (
	{ readonly profile: Profile<GameData> } | { readonly cause: BatonError }
);

/** A server with the scenarios' game on it. */
export class GameServer implements Venue {
	public readonly driver: DataDriver<GameData>;
	/** A message that gives coins to any user, online or offline. */
	public readonly gift: Message<number>;
	/** A message that replaces a part of any user's data. */
	public readonly edit: Message<Partial<GameData>>;
	private readonly answers = new Map<Player, JoinAnswer>();

	public constructor(
		private readonly world: World,
		public readonly server: Server = world.startServer(),
		private readonly options: Partial<DriverOptions<GameData>> = {},
	) {
		this.driver = this.server.run(
			() =>
				new DataDriver<GameData>({
					name: "PlayerData",
					defaults: { coins: 0 },
					platform: this.server.platform,
					...options,
				}),
		);
		const { driver } = this;
		this.gift = driver.message("gift", (data, coins: number) => ({ ...data, coins: data.coins + coins }));
		this.edit = driver.message("edit", (data, part: Partial<GameData>) => ({ ...data, ...part }));
		this.server.run(() => {
			driver.onReady.connect((player, profile) => this.answer(player, { at: world.now(), profile }));
			driver.onLoadFailed.connect((player, cause) => this.answer(player, { at: world.now(), cause }));
			driver.attach();
		});
		if (world instanceof ShownWorld) world.venues.push(this);
	}

	public another(): GameServer {
		return new GameServer(this.world, undefined, this.options);
	}

	public sharedCoins(): ReadonlyMap<string, number> {
		return new Map();
	}

	public seatOf(player: Player): Seat | undefined {
		const answer = this.answerTo(player);
		if (answer === undefined || "cause" in answer) return undefined;
		const { profile } = answer;
		return { data: () => profile.data, active: () => profile.active, save: () => profile.save().success };
	}

	/** Returns how the player's join ended, or undefined while the profile loads. */
	public answerTo(player: Player): JoinAnswer | undefined {
		return this.answers.get(player);
	}

	/** Joins the user, and yields until the profile has loaded or the session has ended. */
	public join(userId: number): JoinAnswer & { readonly player: Player } {
		const player = enter(this.server, userId);
		this.world.waitUntil(() => this.answers.has(player), 300);
		return { ...this.answers.get(player)!, player };
	}

	/** Rejoins `pause` seconds after each kick, until that works or `seconds` have passed. Returns the last result. */
	public joinUntilIn(userId: number, pause: number, seconds: number): JoinAnswer {
		const deadline = this.world.now() + seconds;
		for (;;) {
			const answer = this.join(userId);
			if ("profile" in answer || this.world.now() >= deadline) return answer;
			this.world.wait(pause);
		}
	}

	/** Adds coins to a profile of this server. */
	public earn(profile: Profile<GameData>, coins: number): void {
		const played = this.now();
		this.server.run(() => profile.update((data) => ({ ...data, coins: data.coins + coins, played }))).unwrap();
		this.world.trace.note(this.server.name, `${profile.key} earns ${coins} coins`);
	}

	/** Adds a line to the timeline with the coins that these profiles have now. Does not yield. */
	public tellCoins(label: string, profiles: ReadonlyArray<Profile<GameData>>): void {
		const each = profiles.map(({ key, data }) => `${key} has ${data.coins}`).join(", ");
		const total = profiles.reduce((sum, { data }) => sum + data.coins, 0);
		this.world.trace.note(this.server.name, `${label}: ${each} (${total} coins in all)`);
	}

	/** Stores the current time in the user's data, as a measure of progress. Does not yield. */
	public play(profile: Profile<GameData>): void {
		const played = this.now();
		this.server.run(() => profile.update((data) => ({ ...data, played })));
	}

	private now(): number {
		return math.round(this.world.now() * 100) / 100;
	}

	private answer(player: Player, answer: JoinAnswer): void {
		this.answers.set(player, answer);
		const what =
			"profile" in answer ? `is in, with ${answer.profile.data.coins} coins` : `is refused: ${answer.cause.type}`;
		this.world.trace.note(this.server.name, `${player.Name} ${what}`);
	}
}

/** Lets a user join. Throws if the server has ended, where the user would wait for ever. */
export function enter(server: Server, userId: number): Player {
	if (!server.alive) error(`${server.name} has ended, so user ${userId} cannot join it`, 0);
	return server.join(userId);
}

/** Calls `play` periodically until the server ends. Does not yield. */
export function playOn(server: Server, play: () => void, everySeconds = 0.1): void {
	server.spawn(() => {
		for (;;) {
			play();
			server.platform.task.wait(everySeconds);
		}
	});
}

/** Returns the most seconds of progress that any of these users has lost in a crash. */
export function lostSeconds(users: ReadonlyArray<{ readonly before?: number; readonly after?: number }>): number {
	return users.reduce((most, { before = 0, after = 0 }) => math.max(most, before - after), 0);
}

/** Returns the profile of a join, and throws if the join failed. */
export function joined(answer: JoinAnswer): Profile<GameData> {
	if ("cause" in answer) error(`the join failed: ${answer.cause}`, 2);
	return answer.profile;
}
