import { Cloud, ServiceName } from "../../../kit/api";
import { hostOfSpecs } from "../../../kit/api/host";
import { CalmGame } from "../../../kit/chaos/calmGame";
import { ActingPlayer } from "../../../kit/chaos/chaosPlayer";
import { expectText, thrownBy } from "../assertions";

type Functions = Record<string, (...args: Array<unknown>) => unknown>;

/** Returns what the kit prints during `body`. */
function printedBy(body: () => void): Array<string> {
	const host = hostOfSpecs() as { print: (text: string) => void };
	const [own, lines] = [host.print, new Array<string>()];
	host.print = (text) => lines.push(text);
	try {
		body();
	} finally {
		host.print = own;
	}
	return lines;
}

function start() {
	const cloud = new Cloud({ services: "fast" });
	return { cloud, server: cloud.startServer({ scripts: false }) };
}

export = () => {
	describe("a service name passed to the kit", () => {
		it("that is unknown warns once, with the spec's line and the valid names", () => {
			const { cloud, server } = start();
			const service = "DataStoreService" as ServiceName;
			const lines = printedBy(() => {
				cloud.fail(service, 5);
				cloud.fail(service, 5);
				cloud.addFault({ service, effect: "hang" });
				server.cutOff(service);
				server.reconnect(service);
				server.cutOff("Teleport" as ServiceName);
			});
			const calls = ["fail", "addFault", "cutOff", "reconnect", "cutOff"];
			expect(lines.size()).to.equal(calls.size());
			calls.forEach((call, index) => {
				const names = '"DataStore", "Messaging", "MemoryStore", "Http"';
				const ending = call === "fail" ? ', "Teleport".' : ".";
				expectText(lines[index], "mistakes.spec:", `${call} has no effect`, names + ending);
			});
			expectText(lines[0], '"DataStoreService"');
		});

		it("that is valid or omitted prints nothing", () => {
			const { cloud, server } = start();
			const lines = printedBy(() => {
				for (const service of ["DataStore", "Messaging", "MemoryStore", "Http"] as const) {
					cloud.fail(service, 5);
					cloud.addFault({ service, effect: "hang" });
					server.cutOff(service);
					server.reconnect(service);
				}
				cloud.fail("Teleport", 5);
				cloud.loseMessages(5);
				server.crashAtWrite();
				server.cutOff();
				server.reconnect();
			});
			expect(lines.join("\n")).to.equal("");
		});
	});

	describe("calling a kit method with a dot instead of a colon", () => {
		it("is named in the error, at the spec's line, and causes no other warning", () => {
			const { cloud, server } = start();
			const ann = server.join(1);
			const fault = cloud.addFault({ service: "Http", effect: "hang" });
			const calls: Array<[variable: string, object: object, method: string, args: Array<defined>]> = [
				["cloud", cloud, "startServer", []],
				["cloud", cloud, "wait", [5]],
				["cloud", cloud, "fail", ["DataStore", 5]],
				["cloud", cloud, "addFault", [{ service: "Http", effect: "hang" }]],
				["server", server, "join", [2, "Bob"]],
				["server", server, "cutOff", ["DataStore"]],
				["server", server, "run", [() => 1]],
				["client", ann, "fire", ["Buy", "sword"]],
				["client", ann, "hop", [server]],
				["store", cloud.store("Players"), "get", ["Player_1"]],
				["fault", fault, "remove", []],
				["player", ActingPlayer, "number", [1, 50]],
				["calm", CalmGame, "all", ["Players"]],
			];
			const lines = printedBy(() => {
				for (const [variable, object, method, args] of calls) {
					const call = (): unknown => (object as Functions)[method](...args);
					thrownBy(call, "mistakes.spec:", `with a colon, not a dot: ${variable}:${method}(`);
				}
			});
			expect(lines.join("\n")).to.equal("");
		});

		it("is not blamed for another error, and breaks no call that works", () => {
			const ann = start().server.join(1, "Ann");
			thrownBy(() => ann.join(), "mistakes.spec:", "Ann is still on S1. Call leave");
			expect((CalmGame as unknown as Functions).same("coins", 1, 2)).to.be.a("string");
		});
	});

	describe("a kit argument that should be a number but is not", () => {
		const call = (object: object, method: string, first?: unknown, second?: unknown, third?: unknown): unknown =>
			(object as Functions)[method](object, first, second, third);

		it("causes an error at the spec's line if the call cannot work", () => {
			const { cloud, server } = start();
			const ann = server.join(1);
			const calls: Array<[object: object, method: string, args: Array<defined>]> = [
				[cloud, "fail", ["DataStore"]],
				[cloud, "fail", ["Teleport", "long"]],
				[cloud, "loseMessages", []],
				[cloud, "wait", ["5s"]],
				[cloud, "waitUntil", [() => true, "5s"]],
				[server, "join", []],
				[ann, "hop", [server, "5s"]],
				[ann, "receive", ["Buy", "sword"]],
				[ann, "replica", ["Players", ann, "5s"]],
			];
			for (const [object, method, args] of calls)
				thrownBy(() => call(object, method, ...args), "mistakes.spec:", `${method} needs a number for`);
			expect(ann.isPlaying()).to.equal(true);
		});

		it("causes a warning at the spec's line if the call does not throw", () => {
			const { cloud, server } = start();
			const ann = server.join(1);
			const lines = printedBy(() => {
				call(server, "join", "Ann");
				call(cloud, "wait");
				// This game has no products and no replicas.
				pcall(() => call(ann, "buy", "Coins"));
				pcall(() => call(ann, "replica", "Players", "Bob", 0));
				call(server, "crashAtWrite", "before");
				call(cloud, "addFault", { service: "Http", effect: "hang", count: "2" });
				pcall(() => new Cloud({ seed: "2" as never }));
			});
			const calls = ["join", "wait", "buy", "replica", "crashAtWrite", "addFault", "Cloud"];
			expect(lines.size()).to.equal(calls.size());
			calls.forEach((name, index) => expectText(lines[index], "mistakes.spec:", `${name} needs a number for`));
			expectText(lines[0], 'userId, but got the string "Ann"', 'server:join(1, "Ann")');
		});

		it("still counts as seconds if it is a string of digits", () => {
			const { cloud } = start();
			const lines = printedBy(() => {
				call(cloud, "fail", "DataStore", "5");
				call(cloud, "wait", "5");
			});
			expect(lines.size()).to.equal(0);
			expect(cloud.now()).to.be.near(5, 0.1);
		});
	});

	it("Cloud:new warns of the colon, since it ignores the options", () => {
		const { new: create } = Cloud as unknown as Functions;
		const lines = printedBy(() => create(Cloud, { seed: 2 }));
		expect(lines.size()).to.equal(1);
		expectText(lines[0], "mistakes.spec:", "with a dot, not a colon: Cloud.new(");
	});

	it("the errors for the wrong class of remote and for a path with dots say how to fix the call", () => {
		const { server } = start();
		const storage = server.game.GetService("ReplicatedStorage");
		const create = (server.globals as unknown as { Instance: { new: Callback } }).Instance.new;
		server.run(() => ["RemoteFunction", "RemoteEvent"].forEach((kind) => create(kind, storage)));
		const ann = server.join(1);
		thrownBy(() => ann.fire("RemoteFunction"), "use invoke");
		thrownBy(() => ann.invoke("RemoteEvent"), "use fire");
		thrownBy(() => server.require("game.ServerScriptService.Shop"), '"ServerScriptService/Shop"');
	});
};
