import { simulate } from "../../../kit/cloud/simulate";
import { Fault } from "../../../kit/cloud/faults";
import { Game } from "../game";
import { settledPair, withoutRequestBox } from "./servers";

const DEAF = "cannot receive lock requests";
const MUTE = "cannot send lock requests";

// Lock handoff: subscribe or publish failing, MessagingService hanging in SubscribeAsync.
export = () => {
	describe("SubscribeAsync that fails or hangs", () => {
		for (const effect of ["failBefore", "hang", "throttle", "loseAnswer"] as const) {
			it(`(${effect}) blocks neither attach nor a join, warns once, and joins poll`, () => {
				simulate({}, (world) => {
					const fault: Fault = { service: "Messaging", op: "SubscribeAsync", effect };
					world.faults.add(fault);
					const booted = world.now();
					const first = new Game(world).attach();
					const second = new Game(world).attach();
					expect(world.now()).to.equal(booted);
					const { player } = first.join(7);
					expect(world.now() - booted < 0.2).to.equal(true);
					world.wait(60);
					for (const each of [first, second]) expect(each.warned(DEAF)).to.equal(1);
					// Nobody hears the request; the player leaves 3 s later.
					const since = world.now();
					const back = second.server.join(7);
					world.wait(3);
					first.server.leave(player);
					second.profile(back);
					expect(world.now() - since < 5.3).to.equal(true);
					for (const each of [first, second]) expect(each.warned("Baton")).to.equal(1);
				});
			});
		}

		it("is retried, so requests arrive 15 s after the service recovers, with no second warning", () => {
			simulate({}, (world) => {
				const outage = world.faults.add({ service: "Messaging", op: "SubscribeAsync", effect: "failBefore" });
				const [first, second] = settledPair(world);
				outage.remove();
				world.wait(15);
				first.join(7);
				const since = world.now();
				second.join(7);
				expect(world.now() - since < 1.5).to.equal(true);
				expect(first.warned(DEAF)).to.equal(1);
			});
		});

		it("delivers no message twice if a timed-out attempt succeeds later", () => {
			simulate({}, (world) => {
				world.faults.add({
					service: "Messaging",
					op: "SubscribeAsync",
					effect: "delay",
					stage: "respond",
					seconds: 15,
					count: 1,
				});
				const [first, second] = settledPair(world);
				first.join(7);
				world.wait(20);
				second.join(7);
				world.wait(3);
				const replies = world.trace.count({ op: "PublishAsync", server: first.server.name });
				expect(replies).to.equal(1);
			});
		});
	});

	describe("PublishAsync that fails or hangs", () => {
		for (const effect of ["failBefore", "hang", "throttle"] as const) {
			it(`(${effect}) does not delay a waiting load's retries, and warns once`, () => {
				simulate({}, (world) => {
					const [first, second] = settledPair(world);
					world.faults.add({ service: "Messaging", op: "PublishAsync", effect });
					const { player } = first.join(7);
					const since = world.now();
					const back = second.server.join(7);
					world.wait(4);
					const tries = world.trace.count({ op: "UpdateAsync", server: second.server.name, since });
					expect(tries >= 4).to.equal(true);
					first.server.leave(player);
					second.profile(back);
					expect(world.now() - since < 6.3).to.equal(true);
					world.wait(40);
					expect(second.warned(MUTE)).to.equal(1);
				});
			});
		}

		it("still lets eight players change servers within 6 s, by requests through MemoryStore", () => {
			const users = [1, 2, 3, 4, 5, 6, 7, 8];
			for (const effect of ["failBefore", "hang"] as const) {
				for (const offset of $range(0, 5.5, 0.5)) {
					simulate({ profile: "near", switches: { memoryUpdateAttempts: 1 } }, (world) => {
						world.faults.add({ service: "Messaging", effect });
						const [first, second] = settledPair(world);
						for (const user of users) first.set(first.join(user).profile, 5);
						world.wait(offset);
						for (const coming of users.map((user) => second.coming(user))) {
							const { profile, seconds } = coming.wait();
							assert(profile?.data.coins === 5 && seconds <= 6, `a join ends after ${seconds} s`);
						}
					});
				}
			}
		});

		it("(failBefore) fails a join after 15 s and keeps the holder's session, if MemoryStore carries no requests", () => {
			simulate({}, (world) => {
				const [first, second] = settledPair(world);
				world.faults.add({ service: "Messaging", effect: "failBefore" });
				withoutRequestBox(first);
				const { profile } = first.join(7);
				const since = world.now();
				expect(second.wait(second.server.join(7)).success).to.equal(false);
				expect(world.now() - since >= 15 && world.now() - since < 16).to.equal(true);
				expect(profile.active).to.equal(true);
			});
		});
	});

	it("a lost reply delays the load by one poll", () => {
		simulate({}, (world) => {
			const [first, second] = settledPair(world);
			first.join(7);
			first.server.partition("Messaging");
			world.faults.add({ service: "Messaging", op: "PublishAsync", server: first.server, effect: "failBefore" });
			first.server.heal("Messaging");
			const since = world.now();
			second.join(7);
			expect(world.now() - since < 2.6).to.equal(true);
		});
	});
};
