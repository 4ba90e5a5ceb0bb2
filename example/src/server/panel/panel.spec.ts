import { Client, Cloud } from "@rbxts/baton-kit";

/** Presses the handoff button as the owner, and returns the panel's text once it has a result on the next server. */
function handOff(cloud: Cloud, whileTravelling?: () => void): string {
	const [first] = cloud.servers;
	const ann = first.join(1);
	cloud.wait(10);
	ann.fire("Command", "test", "handoff");
	cloud.waitUntil(() => !ann.isPlaying());
	whileTravelling?.();
	const panel = (): string => (ann.server === first ? "" : ((ann.received("Panel").pop()?.[0] as string) ?? ""));
	cloud.waitUntil(() => panel().find("Handoff: loaded")[0] !== undefined);
	return panel();
}

function expectText(text: string, pattern: string): void {
	if (text.find(pattern)[0] === undefined) error(`expected "${pattern}" in:\n${text}`, 2);
}

function answerTo(client: Client, test: unknown): string {
	client.fire("Command", "test", test);
	return client.receive("Command")[0] as string;
}

export = () => {
	let cloud: Cloud;
	const topics = new Set<string | undefined>();

	/** The panel must agree with what the emulated MessagingService was asked to publish. */
	const expectHandoff = (panel: string): void => {
		const [holder, requester] = cloud.servers.map((each) => `CKHandoff_${each.game.JobId}`);
		expectText(panel, `Request: sent to ${holder.gsub("%p", "%%%0")[0]} after %d%.%d s`);
		expectText(panel, "Reply: received after %d%.%d s");
		expectText(panel, "Handoff: loaded in [0-4]%.%d s\nCoins: 101 before, 101 after");
		expect(topics.has(holder) && topics.has(requester)).to.equal(true);
	};

	beforeEach(() => {
		cloud = new Cloud();
		topics.clear();
		// This fault hits no call. It only records them.
		const record = (topic?: string): boolean => {
			topics.add(topic);
			return false;
		};
		cloud.addFault({
			service: "Messaging",
			op: "PublishAsync",
			effect: "drop",
			decides: ({ store }) => record(store),
		});
		cloud.startServer();
	});

	it("hands the lock off with a request and a reply", () => {
		expectHandoff(handOff(cloud));
	});

	it("hands the lock off although Roblox closes the empty server", () => {
		expectHandoff(handOff(cloud, () => cloud.servers[0].close()));
	});

	it("reports no handoff while MessagingService is down", () => {
		cloud.fail("Messaging", 600);
		const panel = handOff(cloud);
		expectText(panel, "Coins: 101 before, 101 after.*Request: NOT SENT\nReply: NOT RECEIVED");
		expect(() => expectHandoff(panel)).to.throw();
	});

	it("opens the panel only to the owner and listed testers", () => {
		// On the emulated cloud, CreatorId is 1.
		const [ofUser] = cloud.servers;
		const ofGroup = cloud.startServer({
			classes: { DataModel: { CreatorType: Enum.CreatorType.Group } },
			services: { GroupService: { GetGroupInfoAsync: () => ({ Owner: { Id: 5 } }) } },
		});
		ofUser.require<{ TESTERS: Array<number> }>("ReplicatedStorage/Shared/settings").TESTERS.push(4);
		const players = [ofUser.join(3), ofGroup.join(1)];
		const testers = [ofUser.join(4), ofGroup.join(5)];
		cloud.wait(5);
		for (const player of players) {
			for (const test of ["hop", "handoff", "stall", "crash", "interruptTrade"])
				expectText(answerTo(player, test), "for testers");
			expect(player.received("Panel").size()).to.equal(0);
		}
		for (const tester of testers) {
			for (const bad of ["x", {}, true, 0.5, 0 / 0, math.huge]) expectText(answerTo(tester, bad), "no such test");
			expectText(tester.receive("Panel")[0] as string, "Session lock");
		}
	});
};
