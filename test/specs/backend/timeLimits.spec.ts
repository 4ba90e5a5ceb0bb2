import { simulate } from "../../../kit/cloud/simulate";
import { answerWithin, withinSeconds } from "../../../src/util/threads/timeLimit";
import { Waiter } from "../../../src/util/waiter";
import { same } from "../assertions";

export = () => {
	describe("the timeout around each backend request", () => {
		it("lets each concurrent request end on its own: by returning, timing out or being cancelled", () => {
			simulate({}, (world) => {
				const server = world.startServer();
				const { platform } = server;
				const heard = new Array<string>();
				const call = (name: string, limit: number, takes: number) => {
					const ended = new Waiter<string | undefined>(platform);
					const slowly = () => {
						platform.task.wait(takes);
						return "answered";
					};
					server.spawn(() => {
						const answer = answerWithin(platform, limit, slowly, ended);
						heard.push(`${name} ${answer ?? "given up"} at ${math.round(world.now())}`);
					});
					return ended;
				};
				call("endless", math.huge, 30);
				call("long", 10, 20);
				call("quick", 10, 1);
				const [short, off] = [call("short", 5, 20), call("off", 10, 20)];
				world.wait(7);
				same(short.resolved, true, "its owner sees that it is over");
				server.run(() => off.resolve(undefined));
				world.wait(30);
				same(
					heard.join(", "),
					"quick answered at 1, short given up at 5, off given up at 7, long given up at 10, endless answered at 30",
					"the calls",
				);
			});
		});

		it("passes the request's result or error on to its caller", () => {
			simulate({}, (world) => {
				const server = world.startServer();
				server.run(() => {
					expect(withinSeconds(server.platform, 1, () => false)).to.equal(false);
					expect(pcall(() => withinSeconds(server.platform, 1, () => error("no", 0)))[1]).to.equal("no");
				});
			});
		});
	});
};
