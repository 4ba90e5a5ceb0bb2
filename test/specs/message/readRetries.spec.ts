import { simulate } from "../../../kit/cloud/simulate";
import { ownedTasks } from "../../../src/platform/ownedTasks";
import { transaction } from "../../../src/transaction/transaction";
import { must, same } from "../assertions";
import { KEY, recordWith, STORE, USER } from "../game";
import { Post, withPosts } from "./post";

function failReads(post: Post, seconds = math.huge) {
	return post.fault({ key: KEY, op: "GetAsync", effect: "failBefore", until: post.world.now() + seconds });
}

function arrives({ world, driver }: Post, coins: number, seconds: number): void {
	const since = world.now();
	while (driver.get(KEY)!.data.coins !== coins && world.now() - since < 600) world.wait(0.5);
	must(world.now() - since <= seconds, `the gift took ${world.now() - since} s`);
}

function withLarge(bytes: number, body: (here: Post, there: Post) => void): void {
	withPosts({}, ([here, there], world) => {
		world.store(STORE).set(KEY, recordWith({ coins: 0, letters: ["x".rep(bytes)] }));
		there.join();
		world.wait(65);
		body(here, there);
	});
}

export = () => {
	describe("a holder that is notified of a message or erasure, but cannot read the record at once,", () => {
		it("keeps retrying if a second message arrives, and applies both", () => {
			withPosts({}, ([here, there], world) => {
				there.join();
				failReads(there, 18);
				here.send(1).unwrap();
				world.wait(14);
				here.send(2).unwrap();
				arrives(there, 3, 35);
			});
		});

		it("keeps retrying if an erasure follows a message, and ends the session", () => {
			withPosts({}, ([here, there], world) => {
				const { profile } = there.join();
				failReads(there, 18);
				here.send(1).unwrap();
				world.wait(13);
				here.run(() => here.driver.erase(USER)).unwrap();
				const since = world.now();
				world.waitUntil(() => !profile.active, 600);
				must(world.now() - since < 35, `played for ${world.now() - since} s`);
			});
		});

		it("applies the message exactly once despite a concurrent save, transaction, rejoin or handoff", () => {
			for (const step of ["save", "commit", "rejoin", "move"]) {
				for (const after of [0.5, 1.5, 3, 3.5, 4]) {
					withPosts({ profile: "live", seed: after * 2 }, ([here, there], world) => {
						const { profile: first, player } = there.join();
						let profile = first;
						const other = there.join(8).profile;
						failReads(there, 3);
						here.send(3).unwrap();
						world.wait(after);
						if (step === "save") there.save(profile).unwrap();
						else if (step === "commit") {
							there.fault({ op: "UpdateAsync", effect: "delay", seconds: 2, count: 2 });
							const pay = () =>
								transaction([profile, other], (ctx) => {
									for (const each of [profile, other])
										ctx.set(each, { coins: ctx.get(each).coins + 10 });
								});
							there.run(pay).unwrap();
						} else {
							there.server.leave(player);
							profile = (step === "move" ? here : there).join().profile;
						}
						world.wait(20);
						(step === "move" ? here : there).release(profile).unwrap();
						same(here.coins(), step === "commit" ? 13 : 3, `${step} after ${after} s`);
						same(here.waiting() + there.server.kicks.size(), 0, "messages and kicks");
					});
				}
			}
		});

		it("stops retrying at the release, and does not delay a shutdown", () => {
			for (const closes of [false, true]) {
				withPosts({}, ([here, there], world) => {
					const { profile } = there.join();
					const fault = failReads(there);
					here.send(3).unwrap();
					world.wait(2);
					const since = world.now();
					if (closes) there.server.shutdown();
					else there.release(profile).unwrap();
					must(world.now() - since < 3, "it waited");
					const { hits } = fault;
					world.wait(30);
					same(fault.hits, hits, "reads");
					same(here.join().profile.data.coins, 3, "coins");
				});
			}
		});

		it("keeps retrying after the script that called erase is destroyed", () => {
			withPosts({ connect: (server) => ({ task: ownedTasks(server.task) }) }, ([here], world) => {
				const { profile } = here.join();
				here.driver.onSaved.connect(() => failReads(here, 6));
				const tool = here.server.startScript(() => here.driver.erase(USER));
				world.wait(2);
				tool.destroy();
				world.waitUntil(() => !profile.active, 15);
			});
		});

		it("makes at most 60 reads for 40 messages during an outage", () => {
			withPosts({}, ([here, there], world) => {
				there.join();
				const fault = failReads(there);
				for (let sent = 0; sent < 40; sent++) {
					here.send(1).unwrap();
					world.wait(1);
				}
				world.wait(30);
				must(fault.hits <= 60, `${fault.hits} reads`);
			});
		});

		it("retries even if retryAttempts is 1", () => {
			simulate({}, (world) => {
				const [here, there] = [new Post(world), new Post(world, { driver: { retryAttempts: 1 } })];
				there.join();
				let over: number | undefined;
				const decides = () => world.now() < (over ??= world.now() + 0.8);
				there.fault({ key: KEY, op: "GetAsync", effect: "failBefore", decides });
				here.send(3).unwrap();
				arrives(there, 3, 10);
			});
		});

		it("does not let a slow, outdated read hide a second message that arrived during a transaction", () => {
			withPosts({}, ([here, there], world) => {
				const { profile } = there.join();
				const other = there.join(8).profile;
				there.fault({ key: KEY, op: "GetAsync", effect: "delay", stage: "respond", seconds: 4, count: 1 });
				here.send(1).unwrap();
				world.wait(1.5);
				there.fault({ store: "CKMarkers", op: "UpdateAsync", effect: "delay", seconds: 4, count: 1 });
				there.start(() =>
					transaction([profile, other], (ctx) => {
						for (const each of [profile, other]) ctx.set(each, { coins: ctx.get(each).coins + 10 });
					}),
				);
				world.wait(1);
				there.send(2).unwrap();
				arrives(there, 13, 20);
			});
		});

		it("applies the message after peeks have used up a 1 MB record's read quota", () => {
			withLarge(1_000_000, (here, there) => {
				for (let peeks = 0; peeks < 6; peeks++) there.start(() => there.driver.peek(KEY));
				here.send(1).unwrap();
				arrives(there, 1, 90);
			});
		});

		it("leaves enough of a 1 MB record's read quota for a peek after a long outage", () => {
			withLarge(1_000_000, (here, there) => {
				failReads(there, 150);
				here.send(1).unwrap();
				arrives(there, 1, 185);
				const since = here.world.now();
				there.run(() => there.driver.peek(KEY)).unwrap();
				must(here.world.now() - since < 3, "the peek waited");
			});
		});

		for (const bytes of [500_000, 1_000_000, 2_000_000]) {
			it(`leaves enough read quota for a peek of a record of ${bytes} bytes`, () => {
				withLarge(bytes, (here, there) => {
					failReads(there, 6);
					here.send(1).unwrap();
					here.world.wait(10);
					const since = here.world.now();
					const peeked = there.run(() => there.driver.peek(KEY));
					const seconds = here.world.now() - since;
					// At 2 MB the read for the message uses the whole burst allowance.
					must(
						peeked.success && seconds < (bytes > 1_000_000 ? 20 : 3),
						`success: ${peeked.success} after ${seconds} s`,
					);
				});
			});

			it(`applies a later message within 5 s to a record of ${bytes} bytes`, () => {
				withLarge(bytes, (here, there) => {
					failReads(there, 6);
					here.send(1).unwrap();
					here.world.wait(35);
					here.send(2).unwrap();
					arrives(there, 3, 5);
				});
			});
		}
	});
};
