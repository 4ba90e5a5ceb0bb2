import { simulate } from "../../../kit/cloud/simulate";
import { must, same } from "../assertions";
import { Game, KEY, playWith, USER } from "../game";
import { PROFILES, settledPair } from "./servers";

const peekAfterSave = (host: Game) => host.run(() => host.driver.peek(USER, { savesFirst: true })).unwrap()?.coins;

export = () => {
	describe("peek with savesFirst", () => {
		for (const profile of PROFILES) {
			it(`returns the current data from another server without ending that session, with ${profile} latency`, () => {
				simulate({ profile }, (world) => {
					const [holder, tool] = settledPair(world);
					const { profile: open } = holder.join();
					holder.set(open, 5).unwrap();
					const since = world.now();
					same(peekAfterSave(tool), 5, "coins");
					const [, afterWait] = world.trace.select({ op: "GetAsync", key: KEY, server: tool.server, since });
					must(afterWait.at - since < 5, "it has waited for its whole time");
					must(open.active && holder.server.kicks.isEmpty(), "the session has ended");
					same(holder.writes({ key: KEY, since }), 1, "writes");
					same(world.trace.count({ service: "Messaging", op: "PublishAsync", since }), 2, "messages");
				});
			});
		}

		it("returns the current data of a player on this server", () => {
			simulate({}, (world) => {
				const [holder] = settledPair(world);
				holder.set(holder.join().profile, 5).unwrap();
				same(peekAfterSave(holder), 5, "coins");
			});
		});

		it("sends no request for an unlocked record", () => {
			simulate({}, (world) => {
				const [holder, tool] = settledPair(world);
				const { player, profile } = holder.join();
				holder.set(profile, 5).unwrap();
				holder.server.leave(player);
				holder.waitUntilFree();
				const since = world.now();
				same(peekAfterSave(tool), 5, "coins");
				same(world.trace.count({ service: "Messaging", op: "PublishAsync", since }), 0, "messages");
			});
		});

		it("returns the stored data after 5 s if the holder does not reply", () => {
			simulate({}, (world) => {
				const [holder, tool] = settledPair(world);
				const { profile } = holder.join();
				holder.set(profile, 5).unwrap();
				holder.save(profile).unwrap();
				holder.set(profile, 6).unwrap();
				holder.server.crash();
				const since = world.now();
				same(peekAfterSave(tool), 5, "coins");
				must(math.abs(world.now() - since - 5) < 1, `it took ${world.now() - since} s`);
			});
		});

		it("works for a driver that is not attached, and does not wait for a holder without handoff", () => {
			playWith({ attach: false }, (tool, world) => {
				const holder = new Game(world).attach();
				holder.set(holder.join(8).profile, 3);
				tool.run(() => tool.driver.peek(8, { savesFirst: true })).unwrap();
				same(holder.coins("Player_8"), 3, "stored coins");
				new Game(world, { driver: { handoff: false } }).load();
				const since = world.now();
				same(peekAfterSave(tool), 0, "coins");
				must(world.now() - since < 1, "it has waited");
			});
		});
	});
};
