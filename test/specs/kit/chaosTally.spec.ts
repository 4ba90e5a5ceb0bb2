import { BootedGame } from "../../../kit/api/host";
import { Calm, Chaos } from "../../../kit/chaos/chaos";
import { CommitCounter } from "../../../kit/chaos/commitCounter";
import { Figures } from "../../../kit/chaos/figures";
import { Boot } from "../../../kit/chaos/gameServers";
import { playChaos } from "../../../kit/chaos/play";
import { Server } from "../../../kit/cloud/server";
import { DataDriver } from "../../../src";
import { expectText, holds } from "../assertions";

const NOTHING: ReadonlySet<string> = new Set();
const LOAD_SECONDS = 1;

/** A game without remotes, whose module each server makes for itself. */
function gameOf(moduleOf: (server: Server) => Partial<Chaos>): Boot {
	return (server) => {
		let chaos: Chaos;
		server.spawn(() => (chaos = { actions: {}, rules: {}, ...moduleOf(server) }));
		return {
			game: { GetService: () => ({}) } as unknown as DataModel,
			start: () => {},
			join: (userId, name) => server.join(userId, name),
			require: () => chaos,
			fire: () => {},
			invoke: () => undefined,
			trigger: () => {},
			received: () => [],
		} satisfies BootedGame;
	};
}

/** Players give each other coins. `keeps` says whose changes are stored at once; those of the others never are. */
function giftGame(keeps: (userId: number) => boolean) {
	const stored = new Map<number, { coins: number }>();
	const holders = new Map<number, Player>();
	const truth = { gifts: 0, times: new Array<number>() };
	const boot = gameOf(({ platform, world }) => {
		const loaded = new Map<Player, { coins: number }>();
		platform.players.PlayerAdded.Connect((player) => {
			platform.task.wait(LOAD_SECONDS);
			if (player.Parent === undefined) return;
			holders.set(player.UserId, player);
			if (!stored.has(player.UserId)) stored.set(player.UserId, { coins: 0 });
			const data = stored.get(player.UserId)!;
			loaded.set(player, keeps(player.UserId) ? data : { ...data });
		});
		return {
			players: 2,
			dataOf: (player) => (holders.get(player.UserId) === player ? loaded.get(player) : error("no profile")),
			actions: {
				give: (player) => {
					const friend = player.partner()?.player;
					const [from, to] = [loaded.get(player.player), friend && loaded.get(friend)];
					// Only one way, so that no sum comes twice.
					if (player.userId !== 1 || from === undefined || to === undefined) return;
					from.coins -= 1;
					to.coins += 1;
					truth.gifts += 1;
					truth.times.push(world.now());
				},
			},
		};
	});
	return { boot, truth };
}

function figuresOf(seed: number, boot: Boot): Figures {
	const report = playChaos(seed, NOTHING, boot);
	assert(report.failure === undefined, report.failure);
	return report.figures()!;
}

export = () => {
	describe("the summary of a chaos run", () => {
		it("counts transfers, half-saved transfers, and the progress that a crash has lost", () => {
			let [gifts, lost] = [0, 0];
			for (const seed of $range(1, 12)) {
				const { boot, truth } = giftGame((userId) => userId === 1);
				const felt = figuresOf(seed, boot).felt!;
				expect(felt.gifts).to.equal(truth.gifts);
				expect(felt.torn).to.equal(felt.gifts);
				gifts += felt.gifts;
				for (const seconds of felt.losses) lost += seconds;
			}
			expect(gifts > 20 && lost > 1).to.equal(true);
		});

		it("marks each half-saved transfer in the trace, with its time and its players", () => {
			let marked = 0;
			for (const seed of $range(1, 4)) {
				const { boot, truth } = giftGame((userId) => userId === 1);
				const report = playChaos(seed, NOTHING, boot);
				const marks = report.markedStory().filter((line) => holds(line, "HALF-SAVED"));
				expect(marks.size()).to.equal(truth.gifts);
				marks.forEach((line, index) => {
					expectText(line, "%.2f s".format(truth.times[index]), "next load of Ann, but not in that of Bob");
				});
				marked += marks.size();
			}
			expect(marked > 0).to.equal(true);
		});

		it("does not count a transfer as half-saved if a leave handler takes it away again", () => {
			let gifts = 0;
			for (const seed of $range(1, 4)) {
				const stored = new Map([1, 2].map((userId) => [userId, { coins: 0, received: 0 }]));
				const boot = gameOf(({ platform: { players } }) => {
					players.PlayerRemoving.Connect(({ UserId }) => {
						if (UserId === 2) stored.get(2)!.coins = 0;
					});
					return {
						players: 2,
						dataOf: ({ UserId }) => stored.get(UserId),
						actions: {
							give: (player) => {
								if (player.userId !== 1 || player.partner() === undefined) return;
								stored.get(1)!.coins -= 1;
								stored.get(2)!.coins += 1;
								stored.get(2)!.received += 1;
							},
						},
					};
				});
				const felt = figuresOf(seed, boot).felt!;
				expect(felt.torn).to.equal(0);
				gifts += felt.gifts;
			}
			expect(gifts > 0).to.equal(true);
		});

		it("does not count a transfer as half-saved if it is spent right before a leave or shutdown [long]", () => {
			let gifts = 0;
			for (const seed of $range(1, 120)) {
				const stored = new Map([1, 2].map((userId) => [userId, { coins: 0 }]));
				const boot = gameOf(({ platform }) => ({
					players: 2,
					dataOf: ({ UserId }) => stored.get(UserId),
					actions: {
						give: (player) => {
							const friend = player.partner()?.player;
							if (player.userId !== 1 || friend === undefined) return;
							stored.get(1)!.coins -= 1;
							stored.get(2)!.coins += 1;
							// This falls between two samples.
							platform.task.wait();
							if (friend.Parent !== undefined) stored.get(2)!.coins = 0;
						},
					},
				}));
				const felt = figuresOf(seed, boot).felt!;
				expect(felt.torn).to.equal(0);
				gifts += felt.gifts;
			}
			expect(gifts > 0).to.equal(true);
		});

		it("sees each transfer that an exploiter's late call makes [long]", () => {
			let gifts = 0;
			for (const seed of $range(1, 6)) {
				const moments = new Set<number>();
				const loaded = new Map<Player, { coins: number }>();
				const boot = gameOf(() => ({
					players: 2,
					exploiters: true,
					dataOf: (player) => loaded.get(player) ?? loaded.set(player, { coins: 0 }).get(player),
					actions: { give: (player) => player.fire("Give", 5) },
				}));
				const give = (server: Server): void => {
					const [from, to] = server.players().mapFiltered((player) => loaded.get(player));
					if (to === undefined || moments.has(server.world.now())) return;
					moments.add(server.world.now());
					from.coins -= 1;
					to.coins += 1;
				};
				const { felt } = figuresOf(seed, (server, wiring) => ({
					...boot(server, wiring),
					fire: () => give(server),
				}));
				expect(felt!.gifts).to.equal(moments.size());
				gifts += moments.size();
			}
			expect(gifts > 0).to.equal(true);
		});

		it("detects a transfer while players also earn coins, and does not count a purchase as one", () => {
			let [gifts, counted] = [0, 0];
			for (const seed of $range(1, 6)) {
				const boot = gameOf(({ platform }) => {
					const loaded = new Map<Player, { coins: number }>();
					platform.players.PlayerAdded.Connect((player) => loaded.set(player, { coins: 100.1 }));
					const earn = (): void => loaded.forEach((data) => (data.coins += 1));
					return {
						dataOf: (player) => loaded.get(player),
						actions: {
							earn,
							buy: ({ player }) => {
								loaded.get(player)!.coins -= 7;
								earn();
							},
							give: (player) => {
								const [from, friend] = [loaded.get(player.player)!, player.partner()];
								earn();
								if (friend === undefined) return;
								from.coins -= 10.3;
								loaded.get(friend.player)!.coins += 10.3;
								gifts += 1;
							},
						},
					};
				});
				counted += figuresOf(seed, boot).felt!.gifts;
			}
			expect(gifts > 20).to.equal(true);
			// A player's first tenth of a second counts as the load.
			expect(counted >= gifts * 0.9 && counted <= gifts).to.equal(true);
		});

		it("does not count a fully saved or fully lost transfer as half-saved, and reports no false loss", () => {
			let hit = 0;
			for (const seed of $range(1, 12)) {
				expect(figuresOf(seed, giftGame(() => false).boot).felt!.torn).to.equal(0);
				const { torn, losses, waits } = figuresOf(seed, giftGame(() => true).boot).felt!;
				expect(torn + math.max(0, ...losses)).to.equal(0);
				expect(waits[waits.size() - 1]).to.be.near(LOAD_SECONDS + 0.05, 0.08);
				hit += losses.size();
			}
			expect(hit > 0).to.equal(true);
		});

		it("reports a dataOf that never returns data [long]", () => {
			const failureOf = (dataOf: (server: Server) => unknown): string | undefined => {
				const boot = gameOf((server) => ({ dataOf: () => dataOf(server) as object }));
				return playChaos(1, NOTHING, boot).failure;
			};
			expectText(
				failureOf(() => 5),
				"dataOf returns no data for Ann: it returns a number",
			);
			expectText(
				failureOf(({ task }) => [task.wait(1)]),
				"it yields",
			);
		});

		it("counts kicks only of players who meant to stay", () => {
			const kicksOf = (event: "PlayerAdded" | "PlayerRemoving"): number => {
				const boot = gameOf(({ platform, world }) => {
					platform.players[event].Connect((player) => world.now() < 4 && player.Kick("bye"));
					return {};
				});
				return figuresOf(1, boot).kicks;
			};
			expect(kicksOf("PlayerAdded") > 0).to.equal(true);
			expect(kicksOf("PlayerRemoving")).to.equal(0);
		});

		it("logs and counts an action that calls no remote", () => {
			let count = 0;
			const boot = gameOf(() => ({ actions: { trade: () => (count += 1) } }));
			const report = playChaos(1, NOTHING, boot);
			const lines = report.story().filter((line) => line.match('%a+ does "trade"$')[0] !== undefined);
			expect(count > 0).to.equal(true);
			expect(lines.size()).to.equal(count);
			expect(report.figures()!.actions[0].count).to.equal(count);
		});

		it("counts each message that has been applied, and each kind of warning once", () => {
			let paid = 0;
			const boot = gameOf(({ platform }) => {
				const driver = new DataDriver({ name: "PlayerData", defaults: { coins: 0 }, platform });
				const pay = driver.message("pay", (data, coins: number) => ({ coins: data.coins + coins }));
				driver.attach();
				for (const key of [1, 2])
					platform.warn(`Baton: "Player_${key}" took ${key}.5 s: cause ${key}\ntraceback [slow]`);
				platform.warn("the game's own");
				const count = (calm: Calm): undefined => {
					paid = calm.all(driver).reduce((sum, { data }) => sum + data.coins, 0);
				};
				return { actions: { pay: (player) => pay.send(player.friend(), 1) }, rules: { count } };
			});
			const report = playChaos(2, NOTHING, boot);
			expect(paid > 0).to.equal(true);
			expect(report.figures()!.messages).to.equal(paid);
			const texts = report.warnings().map(({ text }) => text);
			expect(texts.filter((text) => text.match("cause %d")[0] !== undefined).join()).to.equal(
				'Baton: "Player_1" took 1.5 s: cause 1',
			);
			expect(texts.includes("the game's own")).to.equal(false);
		});

		it("counts a commit or a message once, however often it is stored", () => {
			const deeds = new CommitCounter();
			for (const _ of [1, 2]) {
				deeds.hear("Data", "global", "CKTxn_a", { State: "Committed", Token: "a" });
				deeds.hear("Data", "global", "CKTxn_b", { State: "Aborted", Token: "b" });
				deeds.hear("CKMarkers", "global", "c", "committed");
				deeds.hear("CKMarkers", "global", "d", "aborted");
				deeds.hear("Data", "global", "1", { MetaData: {}, GlobalUpdates: [3, []] });
				deeds.hear("Data", "global", "2", { Meta: { MessageIds: 5 }, State: "Committed" });
			}
			expect(`${deeds.trades()} ${deeds.messages()}`).to.equal("2 3");
		});
	});
};
