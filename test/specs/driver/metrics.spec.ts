import { World } from "../../../kit/cloud/world";
import { expectText, failureOf } from "../assertions";
import { Coins, Game, KEY, lockedRecord, playWith, STORE } from "../game";

interface Heard {
	readonly name: string;
	readonly value: number;
	readonly tags: Readonly<Record<string, string>>;
}

/** Plays with every figure written down. */
function measured(body: (lobby: Game, world: World, heard: (name: string) => Array<Heard>) => void): void {
	const all = new Array<Heard>();
	playWith(
		{
			driver: {
				onMetric: (name, value, tags) => {
					all.push({ name, value, tags });
				},
				check: (value) => (value as Coins).coins >= 0,
			},
		},
		(lobby, world) => body(lobby, world, (name) => all.filter((each) => each.name === name)),
	);
}

export = () => {
	describe("onMetric", () => {
		it("reports each join's duration, outcome and store, and its retries", () => {
			measured((lobby, world, heard) => {
				lobby.join(7);
				world.store(STORE).set("Player_8", lockedRecord(1));
				failureOf(lobby.wait(lobby.server.join(8)));
				const [quick, long] = heard("join.seconds");
				expect(quick.tags.outcome).to.equal("joined");
				expect(quick.tags.store).to.equal(STORE);
				expect(quick.value > 0 && quick.value < 0.2).to.equal(true);
				expect(long.tags.outcome).to.equal("profile_locked");
				expect(math.abs(long.value - 15) < 0.5).to.equal(true);
				expect(heard("load.retried").size() >= 7).to.equal(true);
				expect(heard("load.retried")[0].tags.type).to.equal("profile_locked");
			});
		});

		it("reports each save's duration, each failed attempt, and save.failing once per outage", () => {
			measured((lobby, world, heard) => {
				const { player, profile } = lobby.join(7);
				lobby.set(profile, 5);
				lobby.save(profile).unwrap();
				expect(heard("save.seconds").size()).to.equal(1);
				expect(heard("save.seconds")[0].tags.kind).to.equal("save");
				const outage = lobby.fault({ effect: "failBefore" });
				lobby.set(profile, 6);
				failureOf(lobby.save(profile));
				expect(heard("save.failed").size()).to.equal(5);
				expect(heard("save.failing").size()).to.equal(1);
				outage.remove();
				lobby.server.leave(player);
				lobby.waitUntilFree(KEY);
				// The record is free before the server hears of it.
				world.wait(1);
				expect(heard("save.failing").size()).to.equal(1);
				const saves = heard("save.seconds");
				expect(saves[saves.size() - 1].tags.kind).to.equal("release");
			});
		});

		it("reports locks that are acquired, released, lost and taken over", () => {
			measured((lobby, world, heard) => {
				const { player } = lobby.join(7);
				expect(heard("lock.acquired").size()).to.equal(1);
				lobby.server.leave(player);
				lobby.waitUntilFree(KEY);
				world.wait(0.1);
				expect(heard("lock.released").size()).to.equal(1);
				const { profile } = lobby.join(8);
				world.store(STORE).set("Player_8", lockedRecord(1));
				lobby.set(profile, 3);
				failureOf(lobby.save(profile));
				expect(heard("lock.lost").size()).to.equal(1);
				world.wait(250);
				lobby.join(8);
				expect(heard("lock.taken").size()).to.equal(1);
				expect(heard("lock.taken")[0].tags.verdict).to.equal("stale");
			});
		});
	});

	describe("an onMetric handler", () => {
		for (const [what, onMetric] of [
			["throws", () => error("spec: the handler is broken")],
			["yields", () => coroutine.yield()],
		] as ReadonlyArray<[string, () => void]>) {
			it(`that ${what} causes one warning, and does not affect loads or saves`, () => {
				playWith({ driver: { onMetric } }, (lobby, world) => {
					const { player, profile } = lobby.join(7);
					lobby.set(profile, 5);
					lobby.save(profile).unwrap();
					lobby.server.leave(player);
					lobby.waitUntilFree(KEY);
					world.wait(1);
					lobby.join(7);
					expect(lobby.coins(KEY)).to.equal(5);
					expect(lobby.server.warnings.size()).to.equal(1);
					expectText(lobby.server.warnings[0], "onMetric", STORE);
				});
			});
		}
	});
};
