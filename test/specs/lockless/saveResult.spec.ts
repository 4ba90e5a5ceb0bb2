import { editing, LocklessProfile, Message, Result, transaction } from "../../../src";
import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { expectText, must, same } from "../assertions";
import { Game, SETTLE_SECONDS } from "../game";

interface Guild {
	readonly bank: number;
	readonly best: number;
}

const GUILD = "Guild";
const ENDINGS = ["save", "close"] as const;

const textOf = (result: Result<undefined> | undefined) => (result!.success ? "saved" : result!.error.type);

/** A server with players and a guild, whose message `score` returns false for a score that is no record. */
class Club {
	public readonly players: Game;
	public readonly guilds: Game<Guild>;
	public readonly guild: LocklessProfile<Guild>;
	public readonly score: Message<number>;

	public constructor(world: World) {
		this.players = new Game(world).attach();
		const driver = { name: "Guilds", defaults: { bank: 0, best: 100 } };
		this.guilds = new Game<Guild>(world, { on: this.players.server, driver });
		this.score = this.guilds.driver.message(
			"score",
			editing((data, score: number) => {
				if (score <= data.best) return false;
				data.best = score;
			}),
		);
		this.guild = this.guilds.run(() => this.guilds.driver.lockless(GUILD).unwrap());
		this.guilds.run(() => this.guild.fetch().unwrap());
	}

	/** Queues a message that the flush will drop, in the current thread. */
	public refused(): void {
		this.guild.queue(this.score, 1);
	}

	public bank(): number {
		return (this.guilds.record(GUILD)?.Data as Guild | undefined)?.bank ?? 0;
	}
}

function inClub(body: (club: Club, world: World) => void): void {
	simulate({ profile: "near" }, (world) => body(new Club(world), world));
}

export = () => {
	for (const ending of ENDINGS) {
		describe(`a lockless ${ending}`, () => {
			it("succeeds although another thread's message is dropped", () =>
				inClub((club) => {
					const { guild, guilds } = club;
					guilds.run(() => club.refused());
					const result = guilds.run(() => guild.increment("bank", 500) && guild[ending]());
					same(`${textOf(result)} ${club.bank()}`, "saved 500", "the result and the bank");
				}));

			it("succeeds although another thread's flush has stored its update, and a third one's message is dropped", () =>
				inClub((club, world) => {
					const { guild, guilds } = club;
					const donation = guilds.start(() => {
						guild.increment("bank", 500);
						guilds.server.task.wait(2);
						return guild[ending]();
					});
					guilds.save(guild).unwrap();
					guilds.run(() => club.refused());
					world.wait(5);
					same(`${textOf(donation.answer)} ${club.bank()}`, "saved 500", "the result and the bank");
				}));

			it("fails for its thread's dropped message, whatever that thread queues before or after it", () => {
				for (const position of [0, 1, 2])
					inClub((club) => {
						const { guild, guilds } = club;
						const result = guilds.run(() => {
							for (const step of [0, 1, 2])
								if (step === position) club.refused();
								else guild.increment("bank", 1);
							return guild[ending]();
						});
						same(`${textOf(result)} ${club.bank()}`, "invalid_data 2", "the result and the bank");
					});
			});

			it("fails for a message that its thread has queued inside an edit's function", () =>
				inClub((club) => {
					const { guild, players } = club;
					const { profile } = players.join();
					const result = players.run(() => {
						guild.increment("bank", 1);
						profile.edit(() => club.refused());
						return guild[ending]();
					});
					same(textOf(result), "invalid_data", "the result");
				}));

			it("fails for a message that its thread has queued inside a transaction's function", () =>
				inClub((club) => {
					const { guild, players } = club;
					const { profile } = players.join();
					const result = players.run(() => {
						guild.increment("bank", 1);
						transaction([profile], (ctx) => {
							ctx.set(profile, { coins: 1 });
							club.refused();
						}).unwrap();
						return guild[ending]();
					});
					same(textOf(result), "invalid_data", "the result");
				}));

			it("fails for any dropped message if its thread has queued nothing", () =>
				inClub((club) => {
					club.guilds.run(() => club.refused());
					same(textOf(club.guilds.run(() => club.guild[ending]())), "invalid_data", "the result");
				}));

			it("rule 9.17: waits for the log, so that a crash right afterwards keeps the payment for a deposit", () => {
				for (const seconds of [0, 0.5, 1, 1.5, 2, 2.5])
					inClub((club, world) => {
						const { guild, players } = club;
						const other = new Game(world).attach();
						const { profile } = players.join();
						players.set(profile, 100).unwrap();
						world.wait(SETTLE_SECONDS + seconds);
						players.run(() => {
							profile.increment("coins", -50);
							guild.increment("bank", 50);
							guild[ending]().unwrap();
						});
						players.server.crash();
						const { coins } = other.joinUntilIn().profile.data;
						same(`${coins} ${club.bank()}`, "50 50", `the coins and the bank after ${seconds} s`);
					});
			});

			it("finishes although its thread is cancelled while it waits for the log", () =>
				inClub((club, world) => {
					const { guild, players } = club;
					const { profile } = players.join();
					world.wait(SETTLE_SECONDS);
					const { task: tasks } = players.server;
					players.run(() => {
						profile.increment("coins", 1);
						tasks.cancel(tasks.spawn(() => guild.increment("bank", 50) && guild[ending]()));
					});
					world.wait(2);
					same(club.bank(), 50, "the bank");
				}));
		});
	}

	it("rule 9.17: a save also waits for the log if another thread's flush carries its deposit", () => {
		for (const seconds of [0, 0.01, 0.02, 0.03, 0.05, 0.1])
			inClub((club, world) => {
				const { guild, players } = club;
				const other = new Game(world).attach();
				const [ann, bob] = [1, 2].map((user) => players.join(user).profile);
				world.wait(SETTLE_SECONDS);
				const deposit = (payer: typeof ann) => () =>
					payer.increment("coins", -50) && guild.increment("bank", 50) && guild.save();
				players.start(deposit(ann));
				world.wait(seconds);
				players.run(deposit(bob)).unwrap();
				players.server.crash();
				const [first, second] = [1, 2].map((user) => other.joinUntilIn(user).profile.data.coins);
				same(first + second + club.bank(), 0, `all coins, if the second save begins after ${seconds} s`);
			});
	});

	it("a close that waits for the log does not overwrite a later transaction on the reopened key", () =>
		inClub((club, world) => {
			const { guild, guilds, players } = club;
			const { profile } = players.join();
			world.wait(SETTLE_SECONDS);
			const closing = players.start(() => profile.increment("coins", 1) && guild.set("best", 1) && guild.close());
			const reopened = guilds.run(() => guilds.driver.lockless(GUILD).unwrap());
			guilds.run(() => transaction([reopened], (ctx) => ctx.edit(reopened, (data) => (data.best = 2)))).unwrap();
			world.wait(10);
			const { best } = guilds.run(() => reopened.fetch().unwrap());
			same(`${textOf(closing.answer)} ${best} ${guild.active}`, "saved 2 false", "the outcome");
		}));

	it("a save returns if the key is closed while it waits for a slow log", () =>
		inClub((club, world) => {
			const { guild, guilds, players } = club;
			const { profile } = players.join();
			world.wait(SETTLE_SECONDS);
			world.faults.add({ service: "MemoryStore", effect: "delay", seconds: 0.9 });
			const saving = players.start(
				() => profile.increment("coins", 1) && guild.increment("bank", 50) && guild.save(),
			);
			guilds.run(() => guilds.driver.close());
			world.wait(10);
			same(`${textOf(saving.answer)} ${club.bank()}`, "saved 50", "the result and the bank");
		}));

	it("a message that returns false warns once, however often players cause that", () =>
		inClub((club) => {
			const { guild, guilds } = club;
			for (const _ of $range(1, 3)) {
				for (const __ of $range(1, 20)) guilds.run(() => club.refused());
				guilds.save(guild);
			}
			same(guilds.warned("[update_dropped]"), 1, "the warnings");
		}));

	describe("slow_edit", () => {
		/** Returns the warnings after `count` messages that take 5 ms each, with or without a path. */
		function warningsOf(how: "queue" | "send", count: number, isStudio: boolean, path?: Array<string>): string {
			let warnings = "";
			simulate({}, (world) => {
				const server = world.startServer();
				let spent = 0;
				const real = server.platform;
				const shared = new Map<unknown, object>();
				const platform = { ...real, isStudio, shared, clock: () => real.clock() + spent };
				const lobby = new Game(world, { on: server, driver: { platform } });
				const slow = lobby.driver.message(
					"slow",
					editing(() => (spent += 0.005), path),
				);
				lobby.run(() => {
					const guild = lobby.driver.lockless(GUILD).unwrap();
					for (const _ of $range(1, count))
						if (how === "queue") guild.queue(slow);
						else slow.send("Other");
					guild.save().unwrap();
				});
				warnings = server.warnings.filter((text) => text.match("%[slow_edit%]")[0] !== undefined).join();
			});
			return warnings;
		}

		it("names the line of a queued message that takes over 2 % of a live server's time, and suggests a path", () => {
			expectText(warningsOf("queue", 200, false), "over 2 %", "saveResult.spec", "Baton.editing(change, {");
			same(warningsOf("queue", 20, false), "", "the warnings for 20 messages");
		});

		it("warns in Studio of one slow queued message, unless it has a path or is sent", () => {
			must(warningsOf("queue", 1, true) !== "", "there is no warning");
			same(warningsOf("queue", 1, true, []), "", "the warnings with a path");
			same(warningsOf("send", 1, true), "", "the warnings for a sent message");
		});
	});
};
