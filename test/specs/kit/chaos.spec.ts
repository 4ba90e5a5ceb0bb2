import { BootedGame, Moment } from "../../../kit/api/host";
import { Calm, Chaos, ChaosPlayer } from "../../../kit/chaos/chaos";
import { Boot } from "../../../kit/chaos/gameServers";
import { Injection } from "../../../kit/chaos/injections";
import { ChaosReport, playChaos } from "../../../kit/chaos/play";
import { shrink } from "../../../kit/chaos/shrink";
import { changesOf, show } from "../../../kit/chaos/stored";
import { Server } from "../../../kit/cloud/server";
import { DataDriver } from "../../../src";
import { expectText, holds } from "../assertions";

const NOTHING: ReadonlySet<string> = new Set();

interface Count {
	readonly left: number;
	readonly right: number;
}

/** Players move things from left to right: nothing may get lost on the way. */
const moving: Chaos = {
	actions: { move: (player) => player.fire("Move") },
	rules: {
		"nothing gets lost": (calm) => {
			let sum = 0;
			for (const { data } of calm.all("Sides")) {
				sum += typeIs(data, "number") ? data : (data as Count).left + (data as Count).right;
			}
			return calm.same("sum", sum, 0);
		},
	},
};

/** A game of which the spec is the script. `onMove` runs on the server when a player fires the remote. */
function gameOf(chaos: Chaos, onMove: (server: Server) => void, onStart?: (server: Server) => void): Boot {
	return (server, { stamp }) => {
		if (onStart !== undefined) server.spawn(() => onStart(server));
		const decision = { Name: "NotProcessedYet" };
		const services = { GetService: () => ({ ProcessReceipt: () => decision }) };
		return {
			game: services as unknown as DataModel,
			start: () => {},
			join: (userId, name) => server.join(userId, name),
			require: () => chaos,
			fire: () => server.spawn(() => onMove(server)),
			invoke: () => undefined,
			trigger: () => {},
			received: (_, player) => [answerOf(player, stamp!())],
		} satisfies BootedGame;
	};
}

/** What a server has sent to a player: an event as the host keeps it, with its time. */
function answerOf(player: Player, moment: Moment): Array<unknown> {
	const event = ["moved", player.UserId];
	return setmetatable(event, { __index: { moment } as never });
}

const add = (server: Server, key: string, count: number): void => {
	const store = server.platform.dataStores.GetDataStore("Sides");
	pcall(() => store.UpdateAsync(key, (old) => $tuple(((old as number | undefined) ?? 0) + count)));
};
const inTwoSteps = gameOf(moving, (server) => {
	add(server, "left", -1);
	add(server, "right", 1);
});
const inOneStep = gameOf(moving, (server) => {
	const store = server.platform.dataStores.GetDataStore("Sides");
	pcall(() =>
		store.UpdateAsync("both", (old) => {
			const { left, right } = (old as Count | undefined) ?? { left: 0, right: 0 };
			return $tuple({ left: left - 1, right: right + 1 });
		}),
	);
});

function firstBroken(boot: Boot): ChaosReport {
	for (let seed = 1; seed <= 30; seed++) {
		const report = playChaos(seed, NOTHING, boot);
		if (report.failure !== undefined) return report;
	}
	error("no seed breaks a rule");
}

export = () => {
	describe("chaos", () => {
		it("finds a transfer in two writes that a fault can split, and shrinks the report to three events", () => {
			const found = firstBroken(inTwoSteps);
			const { report } = shrink(
				found,
				() => true,
				(seed, { spared }) => playChaos(seed, spared, inTwoSteps),
			);
			expect(report.violations[0].text).to.equal("nothing gets lost");
			// Somebody joins, moves, and something goes wrong.
			expect(report.injections.size()).to.equal(3);
			expectText(report.story().join("\n"), "joins server", 'does "move"', "stores Sides/left: nothing → -1");
			expectText(report.story().join("\n"), 'hears: Move("moved", ');
		});

		it("reports no failure for a transfer in one atomic write", () => {
			for (let seed = 1; seed <= 12; seed++)
				expect(playChaos(seed, NOTHING, inOneStep).failure).to.equal(undefined);
		});

		it("plays the same seed in the same way", () => {
			const play = (seed: number) => playChaos(seed, NOTHING, inTwoSteps);
			expect(play(3).trace()).to.equal(play(3).trace());
			expect(play(3).story().join("\n")).to.equal(play(3).story().join("\n"));
			expect(play(3).trace() === play(4).trace()).to.equal(false);
		});

		it("lets a rule read the remote events that players have received", () => {
			const rules = {
				"everybody is told": (calm: Calm) =>
					calm.same("told", calm.heard("Move")[0].args, ["moved", calm.heard("Move")[0].userId]),
			};
			const { failure } = playChaos(
				1,
				NOTHING,
				gameOf({ ...moving, rules }, () => {}),
			);
			expect(failure).to.equal(undefined);
		});

		it("reports a script's error that no injected fault has caused", () => {
			const boot = gameOf(
				moving,
				() => {},
				() => error("the shop is closed"),
			);
			const { violations, injections } = playChaos(1, NOTHING, boot);
			expectText(violations[0].detail, "the shop is closed");
			expect(injections.size()).to.equal(0);
		});

		it("includes every user that friend() returned in the final check, even one who never joined", () => {
			const named = new Set<number>();
			const actions = {
				name: (player: ChaosPlayer) => {
					named.add(player.friend());
				},
			};
			const rules = { "all take part": (calm: Calm) => [...named].every((id) => calm.userIds.includes(id)) };
			const boot = gameOf({ ...moving, actions, rules }, () => {});
			const isOfBob = ({ source, text }: Injection): boolean => source === "join" && text === "Bob";
			const joins = playChaos(1, NOTHING, boot).injections.filter(isOfBob);
			named.clear();
			const { failure } = playChaos(1, new Set(joins.map(({ name }) => name)), boot);
			expect(named.has(2)).to.equal(true);
			expect(failure).to.equal(undefined);
		});

		it("reports a remote event that the game does not have", () => {
			const missing = 'the game has no RemoteEvent "Move"';
			const boot: Boot = (server, options) => ({
				...gameOf(moving, () => {})(server, options),
				fire: () => error(missing, 0),
				received: () => error(missing, 0),
			});
			const { failure, story } = firstBroken(boot);
			expectText(failure, missing);
			expectText(story().join("\n"), missing);
			const rules = { "everybody is told": (calm: Calm) => !calm.heard("Move").isEmpty() };
			const unheard: Boot = (server, options) => ({
				...gameOf({ actions: {}, rules }, () => {})(server, options),
				received: () => error(missing, 0),
			});
			expectText(firstBroken(unheard).failure, "everybody is told", missing);
		});

		it("still lists the received events if one server crashed before it created the remote", () => {
			const rules = { "everybody is told": (calm: Calm) => !calm.heard("Move").isEmpty() };
			let servers = 0;
			const boot: Boot = (server, options) => {
				const booted = gameOf({ ...moving, rules }, () => {})(server, options);
				const isFirst = ++servers === 1;
				return isFirst ? { ...booted, received: () => error("no event yet", 0) } : booted;
			};
			for (let seed = 1; seed <= 12; seed++) {
				servers = 0;
				const { failure } = playChaos(seed, NOTHING, boot);
				if (servers > 1) expect(failure).to.equal(undefined);
			}
		});

		it("never has a user twice on one server [long]", () => {
			const boot = gameOf(
				{ actions: {}, rules: {} },
				() => {},
				({ platform: { players } }) => {
					const here = new Set<number>();
					players.PlayerAdded.Connect(({ UserId }) => {
						if (here.has(UserId)) error("is here already");
						here.add(UserId);
					});
					players.PlayerRemoving.Connect(({ UserId }) => here.delete(UserId));
				},
			);
			for (let seed = 1; seed <= 60; seed++)
				expect(holds(playChaos(seed, NOTHING, boot).story().join("\n"), "is here already")).to.equal(false);
		});

		it("does not report the kick of a player who is already leaving", () => {
			const storyOf = (event: "PlayerAdded" | "PlayerRemoving"): string => {
				const kickAll = ({ platform }: Server) =>
					platform.players[event].Connect((player) => player.Kick("bye"));
				const boot = gameOf({ actions: {}, rules: {} }, () => {}, kickAll);
				// Some seeds have deferred signals, with which a player is gone before the kick.
				return [1, 2, 3].map((seed) => playChaos(seed, NOTHING, boot).story().join("\n")).join("\n");
			};
			expectText(storyOf("PlayerAdded"), "the game kicks Ann: bye");
			expect(storyOf("PlayerRemoving").match("the game kicks[^\n]*")[0]).to.equal(undefined);
		});

		it("detects whether a game loads its players' data", () => {
			const idle = { actions: {}, rules: {} };
			const useOf = (chaos: Chaos, keyOf: (userId: number) => string) => {
				const boot = gameOf(
					chaos,
					() => {},
					({ platform }) =>
						platform.players.PlayerAdded.Connect(({ UserId }) => {
							pcall(() => platform.dataStores.GetDataStore("Data_v1").GetAsync(keyOf(UserId)));
						}),
				);
				return playChaos(1, NOTHING, boot).dataUse;
			};
			expect(useOf(idle, (userId) => `Player_${userId}`)).to.equal("loads");
			for (const key of ["Announcements2026", "Config_v1", "Season_2"])
				expect(useOf(idle, () => key)).to.equal("none");
			expect(useOf({ ...idle, loadsPlayers: false }, () => "News")).to.equal("loads");
			expect(playChaos(1, NOTHING, inOneStep).dataUse).to.equal("stores");
		});

		it("hides Baton's internal keys from the report, and lists exceptions to the crash guarantee [long]", () => {
			const boot = gameOf(
				{ actions: {}, rules: {} },
				() => {},
				({ platform }) => {
					const driver = new DataDriver({ name: "PlayerData", defaults: { noise: "" }, platform });
					// Too much for MemoryStore, so that it goes to Baton's own data store.
					driver.onReady.connect((_, profile) => profile.edit((data) => (data.noise += "x".rep(20000))));
					driver.attach();
				},
			);
			const exceptions = new Array<string>();
			let traces = "";
			for (let seed = 1; seed <= 20; seed++) {
				const report = playChaos(seed, NOTHING, boot);
				expect(report.story().join("\n").match("[^\n]*CK%u[^\n]*")[0]).to.equal(undefined);
				traces += report.trace();
				const hasMishap = report.injections.some(({ source }) => holds(source, "mishap"));
				if (!hasMishap) expect(report.exceptions().size()).to.equal(0);
				for (const text of report.exceptions()) exceptions.push(text);
			}
			expectText(traces, "DataStore.UpdateAsync CKTails/");
			expectText(exceptions.join("\n"), "just after Baton had failed to write");
		});

		it("ignores the order of keys when it compares data, and prints the paths of real changes", () => {
			const forwards: Record<string, number> = {};
			const backwards: Record<string, number> = {};
			for (const index of $range(1, 40)) {
				forwards[`item${index}`] = index;
				backwards[`item${41 - index}`] = 41 - index;
			}
			expect(changesOf({ bag: forwards }, { bag: backwards })).to.equal(undefined);
			expect(show(forwards)).to.equal(show(backwards));
			expect(changesOf({ bag: forwards }, { bag: { ...backwards, item9: 0 } })).to.equal("bag.item9 9 → 0");
		});

		it("compares long values in full", () => {
			const long = "x".rep(100);
			const rules = { "is the same": (calm: Calm) => calm.same("list", [long, 1], [long, 2]) };
			expectText(
				playChaos(
					1,
					NOTHING,
					gameOf({ actions: {}, rules }, () => {}),
				).failure,
				",1] instead of",
			);
		});

		it("explains what to export if the chaos module has no actions", () => {
			const boot = gameOf({ rules: {} } as unknown as Chaos, () => {});
			expectText(playChaos(1, NOTHING, boot).failure, 'a table with "actions" and "rules"');
		});

		it("does not count a player as admitted who is kicked just before the final check", () => {
			// That check comes 24.5 s after the join, when the player is still in Players.
			const kickLate = ({ platform: { players, task: tasks } }: Server) =>
				players.PlayerAdded.Connect((player) => tasks.delay(24, () => player.Kick("late")));
			const boot = gameOf(moving, () => {}, kickLate);
			expectText(playChaos(1, NOTHING, boot).failure, "everybody can play again", "is kicked: late");
		});

		it("reports a rule that throws, players who cannot join, and purchases that are never granted", () => {
			const rules = { "coins are counted": () => error("there are no coins") };
			const broken = playChaos(
				1,
				NOTHING,
				gameOf({ ...moving, rules }, () => {}),
			);
			expectText(broken.failure, "coins are counted", "there are no coins");
			const closed = gameOf(
				moving,
				() => {},
				({ platform }) => platform.players.PlayerAdded.Connect((player) => player.Kick("full")),
			);
			expectText(playChaos(1, NOTHING, closed).failure, "everybody can play again", "is kicked: full");
			const paid = gameOf({ ...moving, products: [1] }, () => {});
			expectText(firstBroken(paid).failure, "every purchase is granted in the end");
		});
	});
};
