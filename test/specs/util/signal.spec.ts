import { Signal } from "../../../src/util/signal";
import { simulate, withServer } from "../../../kit/cloud/simulate";

// The library's own events.
export = () => {
	describe("a signal", () => {
		it("calls its handlers in the order of connecting, with all arguments", () => {
			withServer({}, (server) => {
				const signal = new Signal<[number, string]>(server.platform.task);
				const heard = new Array<string>();
				signal.connect((count, text) => heard.push(`first ${count} ${text}`));
				signal.connect((count, text) => heard.push(`second ${count} ${text}`));
				server.run(() => signal.fire(1, "a"));
				expect(heard.join(", ")).to.equal("first 1 a, second 1 a");
			});
		});

		it("does not call a disconnected handler, even during the current fire", () => {
			withServer({}, (server) => {
				const signal = new Signal<[]>(server.platform.task);
				const heard = new Array<string>();
				signal.connect(() => {
					heard.push("first");
					second.disconnect();
				});
				const second = signal.connect(() => heard.push("second"));
				expect(second.connected).to.equal(true);
				server.run(() => {
					signal.fire();
					signal.fire();
				});
				expect(heard.join(" ")).to.equal("first first");
				expect(second.connected).to.equal(false);
				second.disconnect();
			});
		});

		it("does not call a handler that is connected during a fire until the next fire", () => {
			withServer({}, (server) => {
				const signal = new Signal<[]>(server.platform.task);
				let late = 0;
				signal.once(() => signal.connect(() => (late += 1)));
				server.run(() => signal.fire());
				expect(late).to.equal(0);
				server.run(() => signal.fire());
				expect(late).to.equal(1);
			});
		});

		it("calls a once handler a single time, even if that handler fires the signal", () => {
			withServer({}, (server) => {
				const signal = new Signal<[]>(server.platform.task);
				let calls = 0;
				signal.once(() => {
					calls += 1;
					signal.fire();
				});
				server.run(() => signal.fire());
				expect(calls).to.equal(1);
			});
		});

		it("is not blocked by a handler that yields or throws", () => {
			simulate({}, (world) => {
				world.expectThreadErrors.push("broken handler");
				const server = world.startServer();
				const signal = new Signal<[]>(server.platform.task);
				let reached = false;
				signal.connect(() => server.platform.task.wait(60));
				signal.connect(() => error("broken handler"));
				signal.connect(() => (reached = true));
				server.run(() => signal.fire());
				expect(reached).to.equal(true);
				expect(world.now() < 1).to.equal(true);
			});
		});

		it("can disconnect all handlers at once", () => {
			withServer({}, (server) => {
				const signal = new Signal<[]>(server.platform.task);
				let calls = 0;
				const connection = signal.connect(() => (calls += 1));
				signal.disconnectAll();
				server.run(() => signal.fire());
				expect(calls).to.equal(0);
				expect(connection.connected).to.equal(false);
			});
		});
	});
};
