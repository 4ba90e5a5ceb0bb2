import { withServer } from "../../../kit/cloud/simulate";
import { ownedTasks } from "../../../src/platform/ownedTasks";
import { thrownBy } from "../assertions";

/** What still happens of all that a script has started before it was destroyed. */
function survivors(isOwned: boolean) {
	const heard = new Array<string>();
	withServer({}, (server, world) => {
		const { players, messaging, bindToClose } = server.platform;
		const tasks = isOwned ? ownedTasks(server.task) : server.task;
		const tool = server.startScript(() => {
			tasks.delay(6, () => heard.push("delay"));
			tasks.defer(() => server.task.delay(7, () => heard.push("defer")));
			coroutine.wrap(() => tasks.delay(8, () => heard.push("coroutine")))();
			tasks.spawn(() => {
				players.PlayerAdded.Connect(() => heard.push("signal"));
				bindToClose(() => heard.push("close"));
				messaging.SubscribeAsync("topic", () => heard.push("message"));
				tasks.wait(9);
				heard.push("spawn");
			});
			tasks.wait(10);
			heard.push("itself");
		});
		world.wait(2);
		tool.destroy();
		server.join(1);
		server.run(() => messaging.PublishAsync("topic", 1));
		world.wait(20);
		server.shutdown();
	});
	return heard.join(" ");
}

export = () => {
	it("destroying a script ends its threads, timers and connections", () => {
		expect(survivors(false)).to.equal("");
	});

	describe("the task library whose threads belong to Baton's module", () => {
		it("starts threads that outlive the calling script", () => {
			expect(survivors(true)).to.equal("signal message delay defer coroutine spawn close");
		});

		it("spawns at once with all arguments, even in nested calls, and returns threads that can be cancelled", () => {
			withServer({}, (server, world) => {
				const tasks = ownedTasks(server.task);
				const heard = new Array<string>();
				const hear = (a?: number, b?: number, c?: number) => {
					heard.push(`${a} ${b} ${c}`);
					tasks.wait(1);
					heard.push("late");
				};
				tasks.spawn(() => tasks.cancel(tasks.spawn(hear, 1, undefined, 3)));
				tasks.cancel(tasks.delay(1, hear));
				expect(heard.join()).to.equal("1 nil 3");
				world.wait(5);
				expect(heard.size()).to.equal(1);
			});
		});

		it("rethrows the engine's errors to the caller, and keeps working", () => {
			withServer({}, (server, world) => {
				const tasks = ownedTasks(server.task);
				thrownBy(() => tasks.delay("soon" as never, () => {}), "number");
				let hasRun = false;
				server.startScript(() => tasks.delay(1, () => (hasRun = true))).destroy();
				world.wait(2);
				expect(hasRun).to.equal(true);
			});
		});
	});
};
