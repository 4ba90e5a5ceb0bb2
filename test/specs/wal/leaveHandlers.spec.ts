import { simulate } from "../../../kit/cloud/simulate";
import { Profile } from "../../../src";
import { create as createService } from "../../../src/dropIn/profileService";
import { create } from "../../../src/dropIn/profileStore";
import { CONFLICT, withLeaveChanges } from "../../../src/session/leaveChanges";
import { isSeparable, LeaveChange } from "../../../src/wal/leaveCycle";
import { same, textOf } from "../assertions";
import { keyOf } from "../commits/petShop";
import { Game, playWith, SETTLE_SECONDS, STORE } from "../game";
import { ANN, BOB, CAT, freezeAndHop, playGifts, QUOTA_SECONDS } from "./gifts";
import { Home, HouseServer, LEAVE_HOOKS, LeaveHook } from "./houseServer";

const DAN = 4;
const USERS = [ANN, BOB, CAT, DAN];

interface Story {
	/** The game's leave handler, for everyone but Ann, who only packs her house. */
	readonly onLeave: (home: HouseServer, user: number) => void;
	/** Runs before the last edits and the freeze. Yields. */
	readonly before?: (home: HouseServer) => void;
	/** Runs during the freeze. */
	readonly meanwhile?: (home: HouseServer) => void;
	/** Runs as the server wakes. Yields. */
	readonly afterwards?: (home: HouseServer) => void;
	readonly check?: (data: Home) => boolean;
	/** Seconds between a kick and `PlayerRemoving`. */
	readonly kickSeconds?: number;
}

/**
 * Four players have a gem each. All earn a coin, Ann gives Bob her gem, the server freezes, and Ann hops. Returns what
 * a later server loads for each field, with the players in order.
 */
function afterRewind(hook: LeaveHook, story: Story): Record<keyof Home, string> {
	let homes!: ReadonlyArray<Home>;
	simulate({ profile: "live", maxSeconds: 2000 }, (world) => {
		const [home, away] = [new HouseServer(world, hook, story.check), new HouseServer(world, hook)];
		for (const user of USERS) {
			const { edit } = home.join(user);
			home.server.run(() => edit((data) => data.gems.push(`${user}`)));
		}
		home.onLeave = (user) => (user === ANN ? pack : story.onLeave)(home, user);
		for (const player of story.kickSeconds !== undefined ? home.server.platform.players.GetPlayers() : []) {
			const kickLate = (): void => world.after(story.kickSeconds!, () => home.server.leave(player));
			(player as unknown as { Kick: Callback }).Kick = kickLate;
		}
		world.wait(SETTLE_SECONDS);
		story.before?.(home);
		home.server.run(() => {
			for (const user of USERS) home.of(user).edit((data) => (data.coins += 1));
			home.give(ANN, BOB);
		});
		home.server.pause();
		home.leave(ANN);
		away.join(ANN);
		story.meanwhile?.(home);
		home.server.resume();
		story.afterwards?.(home);
		world.wait(30);
		for (const server of [...world.servers]) server.shutdown();
		world.wait(QUOTA_SECONDS);
		const last = new HouseServer(world, hook);
		homes = USERS.map((user) => last.join(user).data());
	});
	return {
		coins: homes.map(({ coins }) => coins).join(","),
		gems: homes.map(({ gems }) => gems.join("+")).join(","),
		house: homes.map(({ house }) => house).join(","),
	};
}

function pack(home: HouseServer, user: number): void {
	home.of(user).edit((data) => (data.house = "packed"));
}

/** Starts a trade of Cat's gem to Dan. */
function startTrade(home: HouseServer): void {
	home.server.spawn(() => home.trade(CAT, DAN, (cat, dan) => dan.gems.push(cat.gems.shift()!)));
}

/** Shuts the server down while its writes of records fail. Yields. */
function closeWithoutReleases({ server, world }: HouseServer): void {
	world.faults.add({ service: "DataStore", op: "UpdateAsync", store: STORE, server, effect: "failBefore" });
	world.wait(15);
	server.shutdown();
}

/** Each player has their own gem again. */
const REWOUND = "1,2,3,4";
/** Ann's handler is too late, since another server has her lock. */
const PACKED = ",packed,packed,packed";

export = () => {
	describe("rule T3.8: the changes of a resumption cycle", () => {
		const [a, b, c] = [{}, {}, {}];
		type Changes = Record<string, LeaveChange>;
		const separable = (whole: Changes, turns: Array<Changes>, hasOutgoing = false): boolean => {
			const asMap = (changes: Changes) => changes as unknown as Map<string, LeaveChange>;
			return isSeparable({ whole: asMap(whole), turns: turns.map(asMap), hasOutgoing });
		};

		it("can be kept if each turn has changed only one profile of its own", () => {
			same(
				separable({ ann: [a, c], bob: [a, b], cat: [a, a] }, [
					{ ann: [a, b] },
					{ bob: [a, b] },
					{ ann: [b, c] },
				]),
				true,
				"the result",
			);
		});

		it("cannot if a turn has changed two profiles or another's, or has begun a message or commit", () => {
			const both: Changes = { ann: [a, b], bob: [a, b] };
			same(separable(both, [both]), false, "two of its own");
			same(separable(both, [{ ann: [a, b] }]), false, "a player who stays");
			same(separable(both, [{ ann: [a, b] }, { bob: [b, b] }]), false, "a later leaver");
			same(separable(both, [{ bob: [a, a] }, { ann: [a, b] }]), false, "an earlier leaver");
			same(separable({ ann: [a, b] }, [{ ann: [a, b] }], true), false, "a message");
		});
	});

	it("rule T3.8: a handler's changes are added to the logged data, unless both have changed one value", () => {
		const [logged, before] = [
			{ n: 5, list: [1], sub: { a: 1 } },
			{ n: 8, list: [1, 2], sub: { a: 2 } },
		];
		const merged = (change: object) => withLeaveChanges(logged, before, { ...before, ...change });
		same(textOf(merged({ n: 18, more: true })), textOf({ ...logged, n: 15, more: true }), "a payout");
		same(textOf(merged({ sub: { a: 2, b: 1 } })), textOf({ ...logged, sub: { a: 1, b: 1 } }), "a nested field");
		same(
			[3, 8, 9].map((after) => withLeaveChanges(8, 0, after) as number).join(","),
			"8,8,9",
			"refunds of what was dropped",
		);
		for (const change of [{ n: 0 }, { list: [] }, { list: [1, 2, 3] }, { sub: {} }])
			same(merged(change), CONFLICT, textOf(change));
	});

	for (const hook of LEAVE_HOOKS) {
		describe(`rule T3.8: a rewind (${hook})`, () => {
			it("keeps the houses that the leave handler packs, and its payout", () => {
				const onLeave = (home: HouseServer, user: number): void => {
					pack(home, user);
					home.of(user).edit((data) => (data.coins += 10));
				};
				const { gems, house, coins } = afterRewind(hook, { onLeave });
				same(`${gems} ${house} ${coins}`, `${REWOUND} ${PACKED} 0,10,10,10`, "the data");
			});

			const KEEPING: Record<string, Partial<Story>> = {
				"players quit during the freeze": {
					meanwhile: (home) => [BOB, CAT].forEach((user) => home.leave(user)),
				},
				"the server shuts down as it wakes": { afterwards: ({ server }) => server.shutdown() },
				"a kick takes a second and a half": { kickSeconds: 1.5 },
				"the server crashes before its check ends": {
					afterwards: ({ server, world }) => {
						world.waitUntil(() => server.kicks.some(({ userId }) => userId === BOB), 30);
						world.wait(2.5);
						server.crash();
					},
				},
				"a trade waits for the check": { afterwards: startTrade },
				"a player quits while their trade waits for the check": {
					afterwards: (home) => {
						startTrade(home);
						home.world.wait(0.1);
						home.leave(CAT);
					},
				},
				"the releases fail until the server has closed": { afterwards: closeWithoutReleases },
				"the server freezes again between the kicks and the leaves": {
					afterwards: ({ server, world }) => {
						world.waitUntil(() => server.kicks.some(({ userId }) => userId === BOB), 30);
						server.pause();
						world.wait(20);
						server.resume();
					},
				},
			};
			for (const [how, story] of pairs(KEEPING)) {
				// A drop-in's shutdown ends its sessions before `PlayerRemoving`, as the originals do.
				if (how.find("shuts down")[0] !== undefined && hook.match("^Profile.*PlayerRemoving")[0] !== undefined)
					continue;
				it(`keeps the houses if ${how} [long]`, () => {
					const { gems, house } = afterRewind(hook, { onLeave: pack, ...story });
					same(`${gems} ${house}`, `${REWOUND} ${PACKED}`, "the data");
				});
			}

			const TRANSFERS: Record<string, (home: HouseServer) => void> = {
				"gives an item to another player": (home) => home.give(CAT, DAN),
				"takes an item from another player": (home) => home.give(DAN, CAT),
				"takes the gift that the rewind drops": (home) => [1, 2].forEach(() => home.give(BOB, CAT)),
				"defers the second half of a transfer": (home) => {
					const gem = home.of(DAN).data().gems[0];
					home.of(CAT).edit((data) => data.gems.push(gem));
					home.server.task.defer(() => home.of(DAN).edit((data) => data.gems.clear()));
				},
				"mails an item": (home) => {
					home.of(CAT).edit((data) => data.gems.clear());
					home.server.task.spawn(() => home.mail(DAN, "3"));
				},
				"trades an item": startTrade,
				"mails an item in a commit": (home) => home.server.task.spawn(() => home.post(CAT, DAN)),
			};
			for (const [how, transfer] of pairs(TRANSFERS)) {
				it(`leaves an item where it was if a leave handler ${how} [long]`, () => {
					const onLeave = (home: HouseServer, user: number): void =>
						user === CAT ? transfer(home) : pack(home, user);
					const { gems, house } = afterRewind(hook, { onLeave, meanwhile: (home) => home.leave(CAT) });
					same(gems, REWOUND, "the gems");
					same(house.split(",")[BOB - 1], "packed", "the house of a player who leaves later");
				});
			}

			for (const seconds of [0.05, 0.3, 0.5, 0.7, 0.9]) {
				it(`keeps the houses of two players whose trade the freeze interrupts after ${seconds} s [long]`, () => {
					const before = (home: HouseServer): void => {
						startTrade(home);
						home.world.wait(seconds);
					};
					const { gems, house } = afterRewind(hook, { onLeave: pack, before, kickSeconds: 0.1 });
					same(house, PACKED, "the houses");
					same([REWOUND, "1,2,,4+3"].includes(gems), true, gems);
				});
			}

			it("copies no item that a kicked player's handler mails to another kicked player [long]", () => {
				const onLeave = (home: HouseServer, user: number): void => {
					if (user !== DAN) return;
					home.of(DAN).edit((data) => data.gems.clear());
					home.server.task.spawn(() => home.mail(BOB, "4"));
					// A drop-in's message waits for this server's release of its key.
					home.world.faults.add({
						service: "DataStore",
						op: "UpdateAsync",
						key: `Player_${BOB}`,
						count: 1,
						effect: "delay",
						seconds: 8,
					});
				};
				same(afterRewind(hook, { onLeave }).gems, REWOUND, "the gems");
			});

			it("copies no gift that the leave handler packs into the house [long]", () => {
				const onLeave = (home: HouseServer, user: number): unknown =>
					home.of(user).edit((data) => {
						data.house = data.gems.join("+");
						data.gems = [];
					});
				const { gems, house } = afterRewind(hook, { onLeave });
				same(`${gems} ${house}`, "1,2,, ,,3,4", "the gems and houses");
			});
		});
	}

	it("rule T3.8: a rewind keeps no handler's change that check rejects with the logged data", () => {
		const check = ({ house, coins }: Home): boolean => house === "" || coins > 0;
		const { gems, house } = afterRewind("driver, onReleasing", { onLeave: pack, check });
		same(`${gems} ${house}`, `${REWOUND} ,,,`, "the data");
	});

	it("rule T3.8: a rewind logs a house although a save from before the freeze has no response", () => {
		const before = (home: HouseServer): void => {
			const { server, world } = home;
			world.faults.add({ service: "DataStore", op: "UpdateAsync", key: keyOf(CAT), server, effect: "hang" });
			server.spawn(() => {
				home.of(CAT).edit((data) => (data.coins += 5));
				(home.of(CAT).profile as Profile<Home>).save();
			});
			world.wait(5);
		};
		const { coins, house } = afterRewind("driver, onReleasing", {
			onLeave: pack,
			before,
			afterwards: closeWithoutReleases,
		});
		same(`${coins} ${house}`, `0,0,5,0 ${PACKED}`, "the data");
	});

	it("rule T3.8: the log does not undo a trade that is stored while a rewind waits for it", () => {
		const before = (home: HouseServer): void => {
			const { server, world } = home;
			const write = { service: "DataStore", op: "UpdateAsync", server } as const;
			const since = world.now();
			server.spawn(() => {
				home.trade(CAT, DAN, (cat, dan) => dan.gems.push(cat.gems.shift()!));
				world.faults.add({ ...write, key: keyOf(CAT), effect: "failBefore" });
			});
			world.waitUntil(() => world.trace.durableWrites({ key: keyOf(CAT), since }) > 0);
			// The check reads Cat's record before the journal is decided.
			world.faults.add({ ...write, keyPrefix: "CKTxn_", count: 1, effect: "delay", seconds: 2 });
		};
		const { gems, house } = afterRewind("driver, PlayerRemoving", { onLeave: pack, before });
		same(`${gems} ${house.split(",")[DAN - 1]}`, "1,2,,4+3 packed", "the gems and Dan's house");
	});

	it("rule T3.8: a rewind keeps a house that onReleasing packs, although the game does not kick", () => {
		const { gems, house } = afterRewind("driver, onReleasing", { onLeave: pack, kickSeconds: 25 });
		same(`${gems} ${house}`, `${REWOUND} ${PACKED}`, "the data");
	});

	for (const [recipient, expected] of [
		[BOB, "101 0"],
		[CAT, "1 100"],
	] as const) {
		it(`rule T3.8: a message that reaches ${recipient === BOB ? "a leaver" : "a bystander"} as the server wakes is applied once, and costs nothing`, () =>
			playWith({ profile: "live" }, (home, world) => {
				const away = new Game(world).attach();
				const [gift] = [home, away].map(({ driver }) =>
					driver.message("gift", (data, coins: number) => ({ coins: data.coins + coins })),
				);
				const [ann, bob, cat] = [home.join(ANN), home.join(BOB), home.join(CAT)];
				bob.profile.onReleasing(() => bob.profile.increment("coins", 1));
				world.wait(SETTLE_SECONDS);
				home.start(() => gift.send(recipient, 100));
				world.waitUntil(() => home.record(keyOf(recipient))!.Meta.Inbox !== undefined);
				home.earn(ann.profile, 1);
				// The leave's handlers are deferred, so they run after the freeze, with the response to the send.
				home.server.leave(bob.player);
				home.server.pause();
				home.server.leave(ann.player);
				away.join(ANN);
				home.server.resume();
				world.wait(30);
				same(`${away.join(BOB).profile.data.coins} ${cat.profile.data.coins}`, expected, "the coins");
				same(cat.profile.active, true, "the bystander's session");
			}));
	}

	it("rule T3.8: the rewind of a drop-in's shared profile kicks none of its users", () =>
		playGifts("drop-in", (scene) => {
			const { home, world } = scene;
			const guild = home.server.run(() =>
				create(home.server.platform).New("Guilds", { bank: 0 }).StartSessionAsync(`Guild_${CAT}`),
			);
			for (const user of [BOB, CAT]) guild.AddUserId(user);
			world.wait(SETTLE_SECONDS);
			home.edit(ANN, (data) => (data.coins += 1));
			guild.Data.bank += 1;
			freezeAndHop(scene, ANN);
			world.wait(30);
			same(guild.IsActive(), false, "the guild's session");
			same(home.server.kicks.filter(({ userId }) => userId !== ANN).size(), 0, "the kicks");
		}));

	it("rule T3.8: a drop-in's message that is processed among leave handlers pays once", () =>
		playGifts("drop-in", (scene) => {
			const { home, away, world } = scene;
			const storeOn = ({ server }: typeof home) =>
				server.run(() => create(server.platform).New("Mail", { coins: 0 }));
			const [here, there] = [storeOn(home), storeOn(away)];
			const readMail = (profile: ReturnType<typeof here.StartSessionAsync>): void =>
				profile.MessageHandler((_, processed) => {
					profile.Data.coins += 100;
					processed();
				});
			home.server.run(() => here.MessageAsync(keyOf(BOB), {}));
			home.server.platform.players.PlayerRemoving.Connect(({ UserId }) => {
				if (UserId !== BOB) return;
				readMail(before);
				before.EndSession();
			});
			const before = home.server.run(() => here.StartSessionAsync(keyOf(BOB)));
			before.AddUserId(BOB);
			world.wait(SETTLE_SECONDS);
			for (const user of [ANN, BOB]) home.edit(user, (data) => (data.coins += 1));
			freezeAndHop(scene, ANN);
			world.wait(30);
			const after = away.server.run(() => there.StartSessionAsync(keyOf(BOB)));
			same(after.Data.coins, 100, "the coins that the rewind has kept");
			away.server.run(() => readMail(after));
			same(after.Data.coins, 100, "the coins after the rejoin");
		}));

	it("rule T3.8: a meta tag that is set among leave handlers stays with the data that it vouches for", () =>
		playGifts("drop-in", (scene) => {
			const { home, away, world } = scene;
			const loadOn = ({ server }: typeof home) =>
				server.run(() =>
					createService(server.platform).GetProfileStore("Shop", { coins: 0 }).LoadProfileAsync(keyOf(BOB)),
				)!;
			home.server.platform.players.PlayerRemoving.Connect(({ UserId }) => {
				if (UserId !== BOB) return;
				before.Data.coins += 100;
				before.SetMetaTag("paid", true);
				before.Release();
			});
			const before = loadOn(home);
			before.AddUserId(BOB);
			world.wait(SETTLE_SECONDS);
			for (const user of [ANN, BOB]) home.edit(user, (data) => (data.coins += 1));
			freezeAndHop(scene, ANN);
			world.wait(30);
			const after = loadOn(away);
			same(`${after.Data.coins} ${after.GetMetaTag("paid")}`, "100 true", "the coins and the tag");
		}));
};
