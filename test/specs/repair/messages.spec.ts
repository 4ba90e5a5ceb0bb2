import { simulate } from "../../../kit/cloud/simulate";
import { transaction } from "../../../src";
import { MARKER_STORE } from "../../../src/recovery/markerStore";
import { same } from "../assertions";
import { Coins, KEY, recordOf, SETTLE_SECONDS, STORE, USER } from "../game";
import { Post, withPosts } from "../message/post";

export = () => {
	describe("a message can repair stored data that fails the check", () => {
		const driver = { check: (data: unknown) => (data as Coins).coins >= 0 };

		it("for an offline player, and earlier messages that had to wait are then applied too", () => {
			simulate({}, (world) => {
				const post = new Post(world, { driver });
				world.store(STORE).set(KEY, recordOf(-5));
				same(`${post.send(1).unwrap()} ${post.coins()}`, "queued -5", "too little");
				same(`${post.send(7).unwrap()} ${post.coins()} ${post.waiting()}`, "applied 3 0", "enough");
			});
		});

		for (const ending of ["shutdown", "crash"] as const) {
			it(`at the next join, and is not applied again after a ${ending}`, () => {
				simulate({}, (world) => {
					const [post, other] = [new Post(world, { driver }), new Post(world, { driver })];
					world.store(STORE).set(KEY, recordOf(-5));
					same(post.arrive().cause?.type, "invalid_data", "the first join");
					world.wait(SETTLE_SECONDS);
					for (const coins of [8, 10]) same(post.send(coins).unwrap(), "queued", "the answer");
					post.earn(post.join().profile, 100).unwrap();
					world.wait(5);
					if (ending === "crash") post.server.crash();
					else post.server.shutdown();
					same(`${other.joinUntilIn().profile.data.coins} ${other.waiting()}`, "113 0", "coins and inbox");
				});
			});
		}
	});

	for (const [effect, coins] of [
		["crashAfter", 9],
		["crashBefore", 5],
	] as const) {
		it(`if a sender crashes at its transaction's commit (${effect}), peek, the join and the release all show ${coins} coins`, () => {
			withPosts({}, ([here, there], world) => {
				const { profile } = here.join(1);
				world.store(STORE).set(KEY, recordOf(5));
				here.fault({ store: MARKER_STORE, op: "UpdateAsync", effect });
				here.start(() => transaction([profile], (ctx) => ctx.send(here.grant, USER, 4)));
				world.waitUntil(() => !here.server.alive, 60);
				same(there.run(() => there.driver.peek(USER)).unwrap()?.coins, coins, "peek");
				const receiver = there.join().profile;
				same(receiver.data.coins, coins, "the join");
				world.wait(100);
				there.release(receiver).unwrap();
				same(`${there.coins()} ${there.waiting()}`, `${coins} 0`, "coins and inbox");
			});
		});
	}

	describe("the notification to a player's server", () => {
		for (const what of ["message", "awaited message", "erasure"]) {
			it(`about ${what}s is sent again if MessagingService drops it`, () => {
				withPosts({}, ([here, there], world) => {
					world.wait(SETTLE_SECONDS);
					const { profile } = there.join();
					world.faults.add({ service: "Messaging", effect: "drop", until: world.now() + 8 });
					if (what === "erasure") here.run(() => here.driver.erase(USER)).unwrap();
					else here.send(5, { waitSeconds: what === "message" ? 0 : 2 }).unwrap();
					const isHeard = () => (what === "erasure" ? !profile.active : profile.data.coins === 5);
					world.wait(2);
					same(isHeard(), false, "heard during the loss");
					world.wait(12);
					same(isHeard(), true, "heard after it");
				});
			});
		}

		it("is published once and acknowledged once if it arrives", () => {
			withPosts({}, ([here, there], world) => {
				world.wait(SETTLE_SECONDS);
				there.join();
				here.send(5).unwrap();
				world.wait(100);
				same(world.trace.select({ op: "PublishAsync" }).size(), 2, "publishes");
			});
		});
	});
};
