import { playCrowd } from "../../../bench/load/crowd";
import { measureWaits } from "../../../bench/load/waits";
import { withScanCost } from "../../../bench/scanClock";
import { simulate } from "../../../kit/cloud/simulate";
import { Profile, receipts, Result, trade, transaction, TransactionOutcome } from "../../../src";
import { create } from "../../../src/dropIn/profileStore";
import { backlogOf } from "../../../src/session/commits/backlog";
import { commitRateOf } from "../../../src/session/commits/commitRate";
import { expectText, failureOf } from "../assertions";
import { Coins, Game, playWith, Started } from "../game";

/** A server whose pairs of players trade. Pair 0 is users 1 and 2. */
class Square {
	public readonly profiles = new Array<Profile<Coins>>();
	/** When the function of each pair's trade ran. */
	public readonly ranAt = new Map<number, number>();

	public constructor(public readonly lobby: Game) {
		for (const user of $range(1, 24)) this.profiles.push(lobby.join(user).profile);
		lobby.world.wait(20);
	}

	/** Yields. */
	public trade(pair: number): Result<TransactionOutcome> {
		return trade(this.profiles[2 * pair], this.profiles[2 * pair + 1], (mine, yours) => {
			this.ranAt.set(pair, this.lobby.world.now());
			return [{ coins: mine.coins - 1 }, { coins: yours.coins + 1 }];
		});
	}

	/** Starts a trade, edits one of its players, and lets a frame pass. */
	public start(pair: number): Started<Result<TransactionOutcome>> {
		const started = this.lobby.start(() => this.trade(pair));
		this.lobby.earn(this.profiles[2 * pair], 10).unwrap();
		this.lobby.world.wait(0.04);
		return started;
	}

	/** Uses up the server's pace for the next 50 s, as a crowd would. */
	public exceedPace(): void {
		for (const _ of $range(1, 100)) commitRateOf(this.lobby.server.platform).count();
	}

	/** Leaves pair 1's trade queued behind that of pair 0, above the pace. */
	public congest(): void {
		this.exceedPace();
		for (const pair of [0, 1]) this.start(pair);
	}

	/** Like {@link start}, but the pair's first player pays by message, which rules out a redo record. */
	public startSend(pair: number): Started<Result<TransactionOutcome>> {
		const { lobby } = this;
		const payer = this.profiles[2 * pair];
		const { driver } = lobby.another(`Payees${pair}`);
		const started = lobby.start(() => {
			const payment = driver.message("payment", ({ coins }, sum: number) => ({ coins: coins + sum }));
			return transaction([payer], (ctx) => {
				this.ranAt.set(pair, lobby.world.now());
				ctx.set(payer, { coins: ctx.get(payer).coins - 1 });
				ctx.send(payment, 100, 1);
			});
		});
		lobby.earn(payer, 10).unwrap();
		lobby.world.wait(0.04);
		return started;
	}

	/** Lets three players buy without a pause, each with an edit on top, so that some commit is always queued. */
	public buyForever(): void {
		const { lobby } = this;
		const { task: taskLibrary, http } = lobby.server.platform;
		const process = lobby.run(() => receipts(lobby.driver, { 1: ({ coins }) => ({ coins: coins + 1 }) }));
		for (const PlayerId of [22, 23, 24]) {
			lobby.start(() => {
				for (;;) {
					taskLibrary.defer(() => this.profiles[PlayerId - 1].increment("coins", 1));
					process({ PlayerId, ProductId: 1, PurchaseId: http.GenerateGUID(false) } as ReceiptInfo);
				}
			});
			lobby.world.wait(0.04);
		}
	}
}

/** Makes a transfer in the profile's next `onChanged`. */
function payTaxOnce(profile: Profile<Coins>, treasury: Profile<Coins>): void {
	profile.onChanged.once(() => {
		profile.increment("coins", -10);
		treasury.increment("coins", 10);
	});
}

const onSquare = (body: (square: Square, lobby: Game) => void) =>
	playWith({ profile: "live" }, (lobby: Game) => body(new Square(lobby), lobby));

export = () => {
	it("on an idle server, a trade runs in its caller's frame and uses a journal, and cancelled trades do not yield", () => {
		onSquare((square, lobby) => {
			const [[a, b], began] = [square.profiles, lobby.world.now()];
			lobby.run(() => {
				for (const _ of $range(1, 300)) trade(a, b, () => false).unwrap();
			});
			square.start(0);
			expect(square.ranAt.get(0)).to.equal(began);
			expect(square.start(1).begunAt).to.equal(square.ranAt.get(1));
			lobby.world.waitUntil(() => lobby.record("Player_1")!.Meta.PendingTransaction !== undefined, 3);
		});
	});

	it("rule E27: without congestion, a trade's function runs immediately even while other commits are being saved", () => {
		onSquare((square, lobby) => {
			const [ann, bob] = [square.profiles[6], square.profiles[7]];
			lobby.set(ann, 1).unwrap();
			for (const pair of [0, 1, 2]) square.start(pair);
			lobby.start(() => ann.data.coins === 1 && trade(ann, bob, () => [{ coins: 0 }, { coins: 1 }]));
			lobby.world.wait(0.3);
			const spent = ann.data.coins;
			lobby.set(ann, 0).unwrap();
			lobby.world.wait(10);
			expect(`spent ${spent}, traded ${bob.data.coins}`).to.equal("spent 0, traded 1");
		});
	});

	it("rule E27: no trade waits at a rate of 60 trades a minute [long]", () => {
		simulate({ profile: "live" }, (world) => {
			const result = measureWaits(world, { players: 20, callsPerMinute: 60, messageShare: 0, seconds: 60 });
			expect(result.calls > 40).to.equal(true);
			expect(result.waited + result.failedCalls + result.slowWarnings).to.equal(0);
		});
	});

	it("rule E27: only two more commits can start until a commit without a redo record has finished", () => {
		onSquare((square, lobby) => {
			square.startSend(0);
			for (const pair of [1, 2, 3]) square.start(pair);
			expect(square.ranAt.size()).to.equal(3);
			lobby.world.wait(10);
			for (const pair of $range(4, 9)) square.start(pair);
			expect(square.ranAt.size()).to.equal(10);
			expect(lobby.warned("commit_slow")).to.equal(0);
		});
	});

	it("rule E27: with the log in the DataStore, three slow transactions with messages cause no commit_slow warning", () => {
		playWith({ driver: { logStore: "dataStore" } }, (lobby: Game) => {
			const square = new Square(lobby);
			for (const pair of [0, 1, 2]) {
				lobby.fault({ key: square.profiles[2 * pair].key, effect: "delay", seconds: 2.6, count: 1 });
				square.startSend(pair);
			}
			lobby.world.wait(15);
			expect(square.ranAt.size()).to.equal(3);
			expect(lobby.warned("commit_slow")).to.equal(0);
		});
	});

	it("rule E7: with the log in the DataStore, a trade in progress does not delay saving a commit without a redo record", () => {
		playWith({ profile: "live", driver: { logStore: "dataStore" } }, (lobby: Game) => {
			const square = new Square(lobby);
			square.start(0);
			square.startSend(1);
			expect(backlogOf(lobby.server.platform).hasQueued()).to.equal(false);
		});
	});

	it("rule E7: a transaction with a message starts immediately behind ten trades, and commits without commit_slow", () => {
		onSquare((square, lobby) => {
			for (const pair of $range(0, 9)) square.start(pair);
			const call = square.startSend(10);
			lobby.world.wait(10);
			expect(square.ranAt.get(10)).to.equal(call.begunAt);
			expect(call.answer!.unwrap()).to.equal("committed");
			expect(lobby.warned("commit_slow")).to.equal(0);
		});
	});

	it("rule E7: three overlapping transactions with messages cause no commit_slow warning", () => {
		onSquare((square, lobby) => {
			for (const pair of [0, 1, 2]) square.startSend(pair);
			lobby.world.wait(10);
			expect(lobby.warned("commit_slow")).to.equal(0);
		});
	});

	it("rule E7: a crash splits no transfer made between unsaved trades and a transaction with a message [long]", () => {
		for (const seconds of $range(0, 3, 0.25)) {
			onSquare((square, lobby) => {
				const { profiles } = square;
				for (const pair of [0, 1, 2, 3]) {
					if (pair < 3) square.start(pair);
					else square.startSend(pair);
					lobby.run(() => {
						profiles[2 * pair].increment("coins", -1000 * 2 ** pair);
						profiles[2 * pair + 2].increment("coins", 1000 * 2 ** pair);
					});
				}
				lobby.world.wait(seconds);
				lobby.server.crash();
				const other = new Game(lobby.world).attach();
				let coins = 0;
				for (const user of $range(1, 9)) coins += other.joinUntilIn(user).profile.data.coins;
				// Each player's earnings of 10 may be lost.
				expect(coins).to.be.near(20, 21);
				expect(lobby.warned("commit_slow")).to.equal(0);
			});
		}
	});

	it("rule E7: a trade that is saved after ten others returns within 5 s if the server becomes congested", () => {
		onSquare((square, lobby) => {
			for (const pair of $range(0, 9)) square.start(pair);
			const call = lobby.start(() => square.trade(10));
			square.exceedPace();
			lobby.world.waitUntil(() => call.answer !== undefined);
			expect(call.answeredAt! - call.begunAt < 5).to.equal(true);
		});
	});

	it("rule E27: on a congested server, new trades wait, and then run in one frame on the latest data", () => {
		onSquare((square, lobby) => {
			square.congest();
			const calls = [2, 3, 4, 5].map((pair) => square.start(pair));
			expect(square.ranAt.size()).to.equal(2);
			lobby.world.wait(7);
			for (const { answer } of calls) expect(answer!.unwrap()).to.equal("committed");
			expect(square.ranAt.get(5)).to.equal(square.ranAt.get(2));
			expect(square.profiles[4].data.coins).to.equal(9);
		});
	});

	for (const [seconds, warnings] of [
		[2, 0],
		[4.5, 1],
	]) {
		it(`rule E7: a commit without a redo record that is saved after another ${warnings === 0 ? "causes no commit_slow within 6" : "warns with commit_slow after 7"} s`, () => {
			playWith({}, (lobby: Game) => {
				const square = new Square(lobby);
				const payer = square.profiles[2];
				const guild = lobby.run(() => lobby.driver.lockless("Guild").unwrap());
				lobby.fault({ key: "Player_1", effect: "delay", seconds: 3.5, count: 1 });
				lobby.fault({ key: payer.key, effect: "delay", seconds, count: 1 });
				square.start(0);
				const call = lobby.start(() =>
					transaction([payer, guild], (ctx) => {
						ctx.set(payer, { coins: -1 });
						ctx.set(guild, { coins: 1 });
					}),
				);
				lobby.world.waitUntil(() => payer.data.coins === -1);
				lobby.earn(payer, 10).unwrap();
				lobby.world.wait(10);
				expect(call.answer!.unwrap()).to.equal("committed");
				expect(lobby.warned("commit_slow")).to.equal(warnings);
			});
		});
	}

	it("rule E7: a trade that takes 6 s behind another causes no commit_slow if a commit without a redo record follows", () => {
		playWith({}, (lobby: Game) => {
			const square = new Square(lobby);
			const guild = lobby.run(() => lobby.driver.lockless("Guild").unwrap());
			lobby.fault({ key: "Player_1", effect: "delay", seconds: 3.5, count: 1 });
			lobby.fault({ key: "Player_3", effect: "delay", seconds: 2, count: 1 });
			square.congest();
			const payer = square.profiles[4];
			lobby.start(() => transaction([payer, guild], (ctx) => ctx.set(payer, { coins: -1 })));
			lobby.world.waitUntil(() => payer.data.coins === -1);
			lobby.earn(payer, 10).unwrap();
			lobby.world.wait(10);
			expect(lobby.warned("commit_slow")).to.equal(0);
		});
	});

	it("at a high commit rate, a second concurrent trade starts immediately, but uses a marker instead of a journal", () => {
		onSquare((square, lobby) => {
			square.exceedPace();
			for (const pair of [0, 1]) lobby.start(() => square.trade(pair));
			expect(square.ranAt.size()).to.equal(2);
			lobby.world.waitUntil(() => lobby.record("Player_3")!.Pending !== undefined, 3);
		});
	});

	it("at a high commit rate, eight trades called in one frame all start in that frame", () => {
		onSquare((square, lobby) => {
			square.exceedPace();
			square.start(0);
			lobby.run(() => {
				for (const pair of $range(1, 8)) lobby.server.task.spawn(() => square.trade(pair));
			});
			expect(square.ranAt.size()).to.equal(9);
		});
	});

	it("trades that wait on a congested server start together even if onChanged listeners edit their own players", () => {
		onSquare((square, lobby) => {
			square.exceedPace();
			for (const profile of square.profiles) profile.onChanged.once(() => profile.increment("coins", 10));
			const calls = [0, 1, 2, 3, 4, 5, 6, 7].map((pair) => lobby.start(() => square.trade(pair)));
			lobby.world.wait(7);
			for (const { answer } of calls) expect(answer!.unwrap()).to.equal("committed");
			expect(square.ranAt.get(7)).to.equal(square.ranAt.get(2));
			lobby.world.wait(4);
			lobby.server.crash();
			expect(new Game(lobby.world).attach().joinUntilIn(16).profile.data.coins).to.equal(11);
		});
	});

	it("rule E5: a trade that an onChanged listener spawns or defers is not written before that listener's edit", () => {
		for (const [start, isInGroup] of [
			["spawn", true],
			["defer", true],
			["defer", false],
		] as const) {
			onSquare((square, lobby) => {
				const payer = square.profiles[4];
				payer.onChanged.once(() => {
					payer.increment("coins", -10);
					lobby.server.task[start](() => square.trade(3));
				});
				if (isInGroup) square.congest();
				lobby.fault({ key: payer.key, effect: "hang" });
				lobby.start(() => square.trade(2));
				const since = lobby.world.now();
				lobby.world.waitUntil(() => square.ranAt.has(2));
				lobby.world.wait(4.5);
				expect(square.ranAt.has(3)).to.equal(true);
				expect(lobby.updates({ key: "Player_7", since }).size()).to.equal(0);
			});
		}
	});

	it("a transaction on a congested server waits over a minute without timing out while the queue moves [long]", () => {
		onSquare((square, lobby) => {
			const { profiles } = square;
			const treasury = lobby.load("Treasury");
			for (const user of $range(25, 48)) profiles.push(lobby.join(user).profile);
			lobby.fault({ effect: "delay", seconds: 4 });
			square.exceedPace();
			const calls = profiles.map((profile) => {
				payTaxOnce(profile, treasury);
				return lobby.start(() => transaction([profile], (ctx) => ctx.set(profile, { coins: 20 })));
			});
			lobby.world.wait(150);
			for (const { answer } of calls) expect(answer!.unwrap()).to.equal("committed");
			expect(calls[47].answeredAt! - calls[47].begunAt > 70).to.equal(true);
		});
	});

	it("rule E27: 24 transactions whose onChanged listeners make transfers all commit without commit_slow", () => {
		onSquare(({ profiles }, lobby) => {
			const treasury = lobby.load("Treasury");
			const calls = profiles.map((profile, index) =>
				lobby.start(() => {
					const guild = lobby.driver.lockless(`Guild_${index}`).unwrap();
					payTaxOnce(profile, treasury);
					return transaction(index % 4 === 0 ? [profile, guild] : [profile], (ctx) => {
						ctx.set(profile, { coins: -1 });
						if (index % 4 === 0) ctx.set(guild, { coins: 1 });
					});
				}),
			);
			lobby.world.wait(40);
			for (const { answer } of calls) expect(answer!.unwrap()).to.equal("committed");
			expect(lobby.warned("commit_slow")).to.equal(0);
		});
	});

	it("a trade that waits on a congested server returns released if a player leaves, and frees the partner", () => {
		onSquare((square, lobby) => {
			square.congest();
			const call = square.start(2);
			lobby.server.leave(square.profiles[4].player!);
			lobby.world.wait(0.2);
			expect(failureOf(call.answer!).type).to.equal("released");
			expect(square.ranAt.has(2)).to.equal(false);
			expect(lobby.run(() => trade(square.profiles[5], square.profiles[6], () => false)).success).to.equal(true);
			lobby.waitUntilFree("Player_5");
			expect(lobby.coins("Player_5")).to.equal(10);
		});
	});

	it("a trade that waits on a congested server returns released at shutdown, and changes nothing", () => {
		onSquare((square, lobby) => {
			square.congest();
			const call = square.start(2);
			lobby.server.shutdown();
			expect(failureOf(call.answer!).type).to.equal("released");
			expect(`${lobby.coins("Player_3")} ${lobby.coins("Player_5")}`).to.equal("9 10");
		});
	});

	it("rule E27: nonstop purchases keep completing, and make no trade wait", () => {
		onSquare((square, lobby) => {
			square.buyForever();
			lobby.world.wait(40);
			expect(square.profiles[23].data.coins > 40).to.equal(true);
			for (const pair of [0, 1, 2]) expect(square.start(pair).begunAt).to.equal(square.ranAt.get(pair));
		});
	});

	it("rule E27: purchases do not starve a waiting trade", () => {
		onSquare((square, lobby) => {
			square.buyForever();
			square.congest();
			const call = square.start(2);
			expect(square.ranAt.has(2)).to.equal(false);
			lobby.world.wait(10);
			expect(call.answer!.unwrap()).to.equal("committed");
		});
	});

	it("rule E7: nonstop purchases between transactions with messages cause no commit_slow warning", () => {
		onSquare((square, lobby) => {
			square.buyForever();
			for (const pair of $range(0, 9)) {
				square.startSend(pair);
				lobby.world.wait(0.5);
			}
			lobby.world.wait(15);
			expect(square.ranAt.size()).to.equal(10);
			expect(lobby.warned("commit_slow")).to.equal(0);
		});
	});

	it("a waiting trade returns busy without running its function if the commit queue stalls for a minute", () => {
		onSquare((square, lobby) => {
			square.exceedPace();
			rawset(backlogOf(lobby.server.platform), "hasQueued", () => true);
			const problem = failureOf(lobby.run(() => square.trade(0)));
			expect(problem.type).to.equal("busy");
			expectText(problem.message, '"Player_1"', "other commits", "Try again");
			expect(square.ranAt.size()).to.equal(0);
		});
	});

	it("a waiting transaction leaves its lockless key unlocked, and later ones on that key keep their order", () => {
		onSquare((square, lobby) => {
			const guild = lobby.run(() => lobby.driver.lockless("Guild").unwrap());
			square.congest();
			lobby.start(() => transaction([square.profiles[4], guild], (ctx) => ctx.set(guild, { coins: 1 })));
			lobby.start(() => transaction([guild], (ctx) => ctx.set(guild, { coins: 10 * ctx.get(guild).coins })));
			lobby.world.wait(0.8);
			expect(lobby.updates({ key: "Guild" }).size()).to.equal(0);
			lobby.world.wait(10);
			expect(lobby.run(() => guild.fetch()).unwrap().coins).to.equal(10);
		});
	});

	it("transactions that wait on a congested server start in different frames if they use much CPU time", () => {
		simulate({ profile: "live" }, (world) => {
			const on = world.startServer();
			const { platform, clock } = withScanCost(on.platform);
			const square = new Square(new Game(world, { on, driver: { platform } }).attach());
			square.congest();
			const frames = new Set<number>();
			for (const index of [4, 5, 6]) {
				on.spawn(() =>
					transaction([square.profiles[index]], () => {
						frames.add(world.now());
						clock.charge(0.2);
						return true;
					}),
				);
			}
			world.wait(10);
			expect(frames.size()).to.equal(3);
		});
	});

	for (const yields of [false, true]) {
		it(`a TradeAsync delayed by congestion fires ${yields ? "a yielding " : ""}OnSave again, so that its function sees current data`, () => {
			onSquare((square, lobby) => {
				const store = lobby.run(() => create(lobby.server.platform).New("Wallets", { coins: 0 }));
				const payer = lobby.run(() => store.StartSessionAsync("Payer"));
				let coins = 100;
				payer.OnSave.Connect(() => {
					if (yields) lobby.server.task.wait();
					payer.Data.coins = coins;
				});
				square.congest();
				const call = lobby.start(() => store.TradeAsync([payer], () => payer.Data.coins >= 100)[1]);
				lobby.world.wait(0.2);
				coins = 0;
				lobby.world.wait(10);
				expect(call.answer).to.equal("cancelled");
			});
		});
	}

	for (const isDependent of [false, true]) {
		const order = isDependent ? "after the first, if it uses a coin from that one" : "in parallel with the first";
		it(`rule E5: a frame's second TradeAsync is stored ${order}`, () => {
			simulate({}, (world) => {
				const server = world.startServer();
				const store = server.run(() => create(server.platform).New("Wallets", { coins: 0 }));
				const [a, b, c, d] = ["A", "B", "C", "D"].map((key) => server.run(() => store.StartSessionAsync(key)));
				const move = (from: typeof a, to: typeof a): void => {
					from.Data.coins -= 1;
					to.Data.coins += 1;
				};
				world.faults.add({ service: "DataStore", key: "A", effect: "delay", seconds: 3, count: 1 });
				const began = world.now();
				server.run(() => {
					server.task.spawn(() => store.TradeAsync([a, b], () => move(a, b)));
					if (isDependent) move(b, c);
					expect(store.TradeAsync([c, d], () => move(c, d))[0]).to.equal(true);
				});
				expect(world.now() - began > 3).to.equal(isDependent);
			});
		});
	}

	for (const crowd of ["market", "drop-in market"] as const) {
		it(`rule E27: a crash of a crowded ${crowd} splits no transfer [long]`, () => {
			simulate({ profile: "live" }, (world) => {
				const result = playCrowd(world, { crowd, players: 30, pairCount: 13, seconds: 30, event: "crash" });
				expect(result.slowWarnings + result.failedCalls).to.equal(0);
				expect(result.splitsTransfer || result.splitsCommit).to.equal(false);
			});
		});
	}

	it("50 players who trade nonstop stay within their write quota, and lose nothing at shutdown [long]", () => {
		simulate({ profile: "near" }, (world) => {
			const result = playCrowd(world, {
				crowd: "plaza",
				players: 50,
				pairCount: 23,
				seconds: 60,
				event: "shutdown",
			});
			expect(result.commitsPerMinute >= 200 && result.writes <= 20).to.equal(true);
			expect(result.unprotectedSeconds < 7 && result.closingSeconds < 10).to.equal(true);
			expect(result.lostSeconds).to.equal(0);
		});
	});
};
