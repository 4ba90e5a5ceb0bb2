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
	describe("a service name", () => {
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

	describe("a dot instead of a colon", () => {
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

	it("Cloud:new warns of the colon, since it ignores the options", () => {
		const { new: create } = Cloud as unknown as Functions;
		const lines = printedBy(() => create(Cloud, { seed: 2 }));
		expect(lines.size()).to.equal(1);
		expectText(lines[0], "mistakes.spec:", "with a dot, not a colon: Cloud.new(");
	});
};
