import { Cloud, ServiceName } from "../../../kit/api";
import { CalmGame } from "../../../kit/chaos/calmGame";
import { ActingPlayer } from "../../../kit/chaos/chaosPlayer";
import { thrownBy } from "../assertions";

type Functions = Record<string, (...args: Array<unknown>) => unknown>;

function start() {
	const cloud = new Cloud({ services: "fast" });
	return { cloud, server: cloud.startServer({ scripts: false }) };
}

export = () => {
	describe("a misspelled name passed to the kit", () => {
		it("throws, and suggests the nearest valid one", () => {
			const { cloud, server } = start();
			const service = "Datastores" as ServiceName;
			const fault = (fields: object) => () => cloud.addFault({ service: "DataStore", effect: "hang", ...fields });
			const calls: Array<[call: () => unknown, meant: string]> = [
				[() => cloud.fail(service, 5), "DataStore"],
				[() => server.cutOff(service), "DataStore"],
				[() => server.reconnect(service), "DataStore"],
				[() => server.crashAtWrite(1, "befor" as never), "before"],
				[fault({ service }), "DataStore"],
				[fault({ effect: "loseAnswr" }), "loseAnswer"],
				[fault({ op: "Update" }), "UpdateAsync"],
				[fault({ stage: "response" }), "respond"],
				[fault({ keyprefix: "Player" }), "keyPrefix"],
				[() => new Cloud({ sed: 2 } as object), "seed"],
				[() => new Cloud({ services: "nera" as never }), "near"],
				[() => new Cloud({ switches: { limit: false } as object }), "limits"],
				[() => new Cloud({ switches: { handlerOrder: "oldest" as never } }), "oldestFirst"],
				[() => cloud.startServer({ projekt: "live" } as object), "project"],
				[() => cloud.startServer({ classes: { Playr: {} } }), "Player"],
				[() => cloud.startServer({ classes: { Player: { Accountage: 1 } } }), "AccountAge"],
				[() => cloud.startServer({ services: { BadgeServce: {} } }), "BadgeService"],
			];
			for (const [call, meant] of calls) thrownBy(call, `Did you mean "${meant}"?`);
			thrownBy(() => new Cloud({ switches: { limits: "false" as never } }), "takes a boolean");
			thrownBy(fault({ durableOnly: 1 }), "Set it to true or false");
			expect(cloud.servers.size()).to.equal(1);
		});

		it("is not suspected in a member that Roblox may have added", () => {
			const { game: place } = start().cloud.startServer({ scripts: false, services: { Lighting: { Moons: 2 } } });
			expect((place.GetService("Lighting") as unknown as { Moons: number }).Moons).to.equal(2);
		});
	});

	describe("calling a kit method with a dot instead of a colon", () => {
		it("is named in the error, at the spec's line", () => {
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
			for (const [variable, object, method, args] of calls) {
				const call = (): unknown => (object as Functions)[method](...args);
				thrownBy(call, "mistakes.spec:", `with a colon, not a dot: ${variable}:${method}(`);
			}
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

		it("causes an error at the spec's line", () => {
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
				[ann, "replica", ["Players", "Bob"]],
				[ann, "buy", ["Coins"]],
				[server, "join", ["Ann"]],
				[server, "crashAtWrite", ["before"]],
				[cloud, "wait", []],
				[cloud, "wait", ["5"]],
			];
			for (const [object, method, args] of calls)
				thrownBy(() => call(object, method, ...args), "mistakes.spec:", `${method} needs a number for`);
			thrownBy(
				() => call(cloud, "addFault", { service: "Http", effect: "hang", count: "2" }),
				"number for count",
			);
			thrownBy(() => new Cloud({ seed: "2" as never }), 'seed, but got the string "2"');
			expect(ann.isPlaying()).to.equal(true);
		});
	});

	it("Cloud:new throws, since it would ignore the options", () => {
		const { new: create } = Cloud as unknown as Functions;
		thrownBy(() => create(Cloud, { seed: 2 }), "with a dot, not a colon: Cloud.new(");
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
