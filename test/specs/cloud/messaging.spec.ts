import { ReceivedMessage } from "../../../src/platform/platform";
import { Fault } from "../../../kit/cloud/faults";
import { Server } from "../../../kit/cloud/server";
import { simulate, withServer } from "../../../kit/cloud/simulate";
import { expectText } from "../assertions";
import { problemOf } from "./helpers";

/** The data that a server hears on a topic, in the order of hearing. */
function listen(server: Server, topic = "news"): Array<defined> {
	const heard = new Array<defined>();
	server.run(() => server.platform.messaging.SubscribeAsync(topic, (message) => heard.push(message.Data as defined)));
	return heard;
}

function publish(server: Server, data: unknown, topic = "news"): void {
	server.run(() => server.platform.messaging.PublishAsync(topic, data));
}

// MessagingService as the emulated cloud shows it.
export = () => {
	describe("MessagingService messages", () => {
		it("reach every subscriber of their topic and nobody else", () => {
			simulate({}, (world) => {
				const [one, two] = [world.startServer(), world.startServer()];
				const [here, there, elsewhere] = [listen(one), listen(two), listen(two, "other")];
				publish(one, "hello");
				world.wait(1);
				expect(here.size()).to.equal(1);
				expect(there[0]).to.equal("hello");
				expect(elsewhere.size()).to.equal(0);
			});
		});

		it("take 1 to 2 s in the live profile and less than 0.3 s in the fast one", () => {
			for (const profile of ["live", "fast"] as const) {
				withServer({ profile }, (server, world) => {
					let at = 0;
					server.run(() => server.platform.messaging.SubscribeAsync("news", () => (at = world.now())));
					publish(server, 1);
					const sent = world.now();
					world.wait(5);
					const seconds = at - sent;
					expect(profile === "live" ? seconds > 0.7 && seconds < 2.1 : seconds > 0 && seconds < 0.3).to.equal(
						true,
					);
				});
			}
		});

		it("come as copies that share nothing with what was published", () => {
			simulate({}, (world) => {
				const [one, two] = [world.startServer(), world.startServer()];
				const [first, second] = [listen(one), listen(two)];
				const data = { list: [1] };
				publish(one, data);
				world.wait(1);
				expect(first[0]).never.to.equal(data);
				expect(first[0]).never.to.equal(second[0]);
				expect((first[0] as typeof data).list[0]).to.equal(1);
			});
		});

		it("carry the time of sending, with a configurable clock and precision", () => {
			const sentWith = (switches: { messageSentClock?: "publisher"; messageSentWhole?: boolean }) => {
				let sent = 0;
				simulate({ switches, startTime: 1000.25 }, (world) => {
					const server = world.startServer({ skew: 500 });
					server.run(() => {
						server.platform.messaging.SubscribeAsync(
							"news",
							(message: ReceivedMessage) => (sent = message.Sent),
						);
					});
					publish(server, 1);
					world.wait(1);
				});
				return sent;
			};
			expect(sentWith({})).to.be.near(1000, 2);
			expect(sentWith({}) % 1 > 0).to.equal(true);
			expect(sentWith({ messageSentClock: "publisher" })).to.be.near(1500, 2);
			expect(sentWith({ messageSentWhole: true }) % 1).to.equal(0);
		});

		it("reach their own publisher if it has subscribed, depending on an emulator setting", () => {
			for (const selfDelivery of [true, false]) {
				simulate({ switches: { selfDelivery } }, (world) => {
					const [one, two] = [world.startServer(), world.startServer()];
					const [own, other] = [listen(one), listen(two)];
					publish(one, 1);
					world.wait(1);
					expect(own.size()).to.equal(selfDelivery ? 1 : 0);
					expect(other.size()).to.equal(1);
				});
			}
		});

		it("can be dropped, duplicated or delayed by an injected fault", () => {
			const heardWith = (effect: Fault["effect"], seconds?: number) => {
				let heard: Array<defined> = [];
				simulate({}, (world) => {
					const [one, two] = [world.startServer(), world.startServer()];
					heard = listen(two);
					world.faults.add({ service: "Messaging", op: "Deliver", server: two, effect, seconds, count: 1 });
					publish(one, 1);
					publish(one, 2);
					world.wait(300);
				});
				return heard;
			};
			expect(heardWith("drop").join(" ")).to.equal("2");
			expect(heardWith("duplicate").join(" ")).to.equal("1 2 1");
			expect(heardWith("delay", 240).join(" ")).to.equal("2 1");
		});

		it("can be lost and reordered by chance, the same way for the same seed", () => {
			const heardWith = (seed: number) => {
				let heard: Array<defined> = [];
				withServer({ seed }, (server, world) => {
					heard = listen(server);
					world.faults.add({ service: "Messaging", op: "Deliver", effect: "drop", chance: 0.3 });
					world.faults.add({ service: "Messaging", op: "Deliver", effect: "delay", seconds: 3, chance: 0.3 });
					for (let i = 1; i <= 20; i++) publish(server, i);
					world.wait(10);
				});
				return heard.join(" ");
			};
			expect(heardWith(5)).to.equal(heardWith(5));
			expect(heardWith(5)).never.to.equal(heardWith(6));
		});

		it("can reach the subscribers although PublishAsync threw", () => {
			withServer({}, (server, world) => {
				const heard = listen(server);
				world.faults.add({ service: "Messaging", op: "PublishAsync", effect: "loseAnswer", count: 1 });
				expectText(
					problemOf(server, () => server.platform.messaging.PublishAsync("news", 1)),
					"timed out",
				);
				world.wait(1);
				expect(heard.size()).to.equal(1);
			});
		});

		it("do not reach a server cut off from the service, and cannot be sent by it", () => {
			simulate({}, (world) => {
				const [one, two] = [world.startServer(), world.startServer()];
				const [first, second] = [listen(one), listen(two)];
				two.partition("Messaging");
				publish(one, 1);
				expectText(
					problemOf(two, () => two.platform.messaging.PublishAsync("news", 2)),
					"disconnected",
				);
				world.wait(1);
				two.heal("Messaging");
				publish(two, 3);
				world.wait(1);
				expect(first.join(" ")).to.equal("1 3");
				expect(second.join(" ")).to.equal("3");
			});
		});
	});

	describe("subscriptions", () => {
		it("keep working after a callback throws or yields", () => {
			simulate({}, (world) => {
				world.expectThreadErrors.push("broken callback");
				const server = world.startServer();
				let calls = 0;
				server.run(() => {
					server.platform.messaging.SubscribeAsync("news", (message) => {
						calls += 1;
						if (message.Data === 1) error("broken callback");
						server.platform.task.wait(100);
					});
				});
				for (let i = 1; i <= 3; i++) publish(server, i);
				world.wait(1);
				expect(calls).to.equal(3);
				expect(world.threadErrors.size()).to.equal(1);
			});
		});

		it("end at once when disconnected, even for messages in flight", () => {
			withServer({}, (server, world) => {
				let calls = 0;
				server.run(() => {
					const connection = server.platform.messaging.SubscribeAsync("news", () => (calls += 1));
					server.platform.messaging.PublishAsync("news", 1);
					connection.Disconnect();
					connection.Disconnect();
				});
				world.wait(5);
				expect(calls).to.equal(0);
			});
		});

		it("deliver what arrived during a server's freeze afterwards, unless they are disconnected first", () => {
			for (const ends of [false, true]) {
				simulate({}, (world) => {
					const [one, two] = [world.startServer(), world.startServer()];
					let calls = 0;
					two.run(() => {
						const connection = two.platform.messaging.SubscribeAsync("news", () => (calls += 1));
						if (ends) two.platform.task.delay(1, () => connection.Disconnect());
					});
					two.pause();
					world.wait(2);
					publish(one, 1);
					world.wait(5);
					expect(calls).to.equal(0);
					two.resume();
					world.wait(1);
					expect(calls).to.equal(ends ? 0 : 1);
				});
			}
		});

		it("end with their server", () => {
			simulate({}, (world) => {
				const [one, two] = [world.startServer(), world.startServer()];
				const heard = listen(two);
				publish(one, 1);
				two.crash();
				world.wait(5);
				publish(one, 2);
				world.wait(5);
				expect(heard.size()).to.equal(0);
			});
		});

		it("can take effect although SubscribeAsync threw, or take effect late", () => {
			withServer({}, (server, world) => {
				world.faults.add({
					service: "Messaging",
					op: "SubscribeAsync",
					effect: "landLate",
					seconds: 5,
					count: 1,
				});
				let calls = 0;
				const subscribe = () => server.platform.messaging.SubscribeAsync("news", () => (calls += 1));
				expectText(problemOf(server, subscribe), "timed out");
				publish(server, 1);
				world.wait(6);
				expect(calls).to.equal(0);
				publish(server, 2);
				world.wait(1);
				expect(calls).to.equal(1);
			});
		});

		it("can be made to hang by an injected fault, as PublishAsync can", () => {
			withServer({}, (server, world) => {
				world.faults.add({ service: "Messaging", effect: "hang" });
				let answers = 0;
				server.spawn(() => {
					pcall(() => server.platform.messaging.SubscribeAsync("news", () => {}));
					answers += 1;
				});
				server.spawn(() => {
					pcall(() => server.platform.messaging.PublishAsync("news", 1));
					answers += 1;
				});
				world.wait(3600);
				expect(answers).to.equal(0);
			});
		});
	});

	describe("MessagingService's limits", () => {
		it("reject a message over 940 bytes of JSON, or over 1,024, depending on an emulator setting", () => {
			const accepts = (length: number, messageEnvelopeCounts: boolean) => {
				let accepted = false;
				withServer({ switches: { messageEnvelopeCounts } }, (server) => {
					const publication = () => server.platform.messaging.PublishAsync("news", [string.rep("a", length)]);
					accepted = problemOf(server, publication) === undefined;
				});
				return accepted;
			};
			expect(accepts(1020, false)).to.equal(true);
			expect(accepts(1021, false)).to.equal(false);
			expect(accepts(937, true)).to.equal(false);
			expect(accepts(936, true)).to.equal(true);
		});

		it("reject an empty topic, or one with more than 80 characters", () => {
			withServer({}, (server) => {
				const problemWith = (topic: string) =>
					problemOf(server, () => server.platform.messaging.PublishAsync(topic, 1));
				expect(problemWith(string.rep("é", 80))).to.equal(undefined);
				expectText(problemWith(string.rep("a", 81)), "Topic");
				expectText(problemWith(""), "Topic");
			});
		});

		it("let a server publish 600 times a minute, and 240 more for each player", () => {
			withServer({ startTime: 0 }, (server, world) => {
				server.join(1);
				const refused = server.run(() => {
					let count = 0;
					for (let i = 0; i < 850; i++) {
						server.platform.task.spawn(() => {
							const [success] = pcall(() => server.platform.messaging.PublishAsync("news", i));
							if (!success) count += 1;
						});
					}
					return count;
				});
				expect(refused).to.equal(10);
				world.wait(60);
				expect(problemOf(server, () => server.platform.messaging.PublishAsync("news", 1))).to.equal(undefined);
			});
		});

		it("drop the messages over a topic's receive limit, counted by delivery or by message", () => {
			for (const receivedCountsDeliveries of [true, false]) {
				simulate({ switches: { receivedCountsDeliveries } }, (world) => {
					const [one, two] = [world.startServer(), world.startServer()];
					const [first, second] = [listen(one), listen(two)];
					one.run(() => {
						for (let i = 0; i < 300; i++) {
							one.platform.task.spawn(() => one.platform.messaging.PublishAsync("news", i));
						}
					});
					world.wait(5);
					// Two servers: 40 + 80 * 2 = 200.
					expect(first.size() + second.size()).to.equal(receivedCountsDeliveries ? 200 : 400);
				});
			}
		});

		it("allow 20 subscriptions, and 8 more for each player", () => {
			withServer({}, (server) => {
				const subscribe = () => server.platform.messaging.SubscribeAsync("news", () => {});
				const first = server.run(() => {
					for (let i = 1; i < 20; i++) subscribe();
					return subscribe();
				});
				expectText(problemOf(server, subscribe), "limit of subscriptions");
				first.Disconnect();
				expect(problemOf(server, subscribe)).to.equal(undefined);
				server.join(1);
				expect(problemOf(server, subscribe)).to.equal(undefined);
			});
		});

		it("drop the messages over the experience's receive limit", () => {
			withServer({}, (server, world) => {
				server.join(1);
				let heard = 0;
				server.run(() => {
					const { messaging, task: tasks } = server.platform;
					for (let topic = 1; topic <= 7; topic++) messaging.SubscribeAsync(`t${topic}`, () => (heard += 1));
					for (let i = 0; i < 700; i++) tasks.spawn(() => messaging.PublishAsync(`t${(i % 7) + 1}`, i));
				});
				world.wait(5);
				// One server: 400 + 200; each topic alone is under its own 120.
				expect(heard).to.equal(600);
			});
		});

		it("allow 240 subscribe requests a minute, including those that were disconnected since", () => {
			withServer({}, (server, world) => {
				const subscribe = () => server.platform.messaging.SubscribeAsync("news", () => {}).Disconnect();
				server.run(() => {
					for (let i = 0; i < 240; i++) server.platform.task.spawn(subscribe);
				});
				world.wait(1);
				expectText(problemOf(server, subscribe), "SubscribeAsync requests");
				world.wait(60);
				expect(problemOf(server, subscribe)).to.equal(undefined);
			});
		});

		it("can be turned off in the emulator", () => {
			withServer({ switches: { limits: false } }, (server, world) => {
				let heard = 0;
				server.run(() => {
					for (let i = 0; i < 30; i++) server.platform.messaging.SubscribeAsync("news", () => (heard += 1));
				});
				publish(server, 1);
				world.wait(1);
				expect(heard).to.equal(30);
			});
		});
	});

	describe("MessagingService in Studio", () => {
		it("needs a published place and access to API services, and an emulator setting can disable it", () => {
			const problemWith = (apiAccess: boolean, studioMessaging: boolean, published: boolean) => {
				let problem: string | undefined;
				simulate({ switches: { studioMessaging } }, (world) => {
					const server = world.startServer({ isStudio: true, apiAccess, published });
					problem = problemOf(server, () => server.platform.messaging.PublishAsync("news", 1));
				});
				return problem;
			};
			expect(problemWith(true, true, true)).to.equal(undefined);
			expectText(problemWith(false, true, true), "disconnected");
			expectText(problemWith(true, false, true), "disconnected");
			expectText(problemWith(true, true, false), "publish");
		});
	});

	describe("the trace of messages", () => {
		it("shows every publication and delivery with its server and outcome", () => {
			simulate({}, (world) => {
				const [one, two] = [world.startServer(), world.startServer()];
				listen(two);
				publish(one, 1);
				world.wait(1);
				expect(world.trace.count({ op: "PublishAsync", server: one, store: "news", outcome: "ok" })).to.equal(
					1,
				);
				expect(world.trace.count({ op: "Deliver", server: two, store: "news", outcome: "ok" })).to.equal(1);
				expect(world.trace.count({ op: "SubscribeAsync", server: two, outcome: "ok" })).to.equal(1);
			});
		});
	});
};
