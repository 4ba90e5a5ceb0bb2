import { coinPack } from "./docScenes";
import type { Found, Scene } from "./scene";
import { Stage } from "./stage";

const ARMED = { items: [{ id: "only", kind: "sword" }] };
const belongings = ({ ann, bob, listed }: Found) => [ann.coins, ann.items.size(), bob.coins, bob.items.size(), listed];

const COMMANDS: Readonly<Record<string, Scene>> = {
	"offer and accept": {
		ann: { coins: 100 },
		bob: ARMED,
		click: ({ ann, bob }) => {
			if (bob.isPlaying()) bob.fire("Command", "offer", ann.userId, 30, "only");
			const offer = ann.received("Offer").pop()?.[0] as { id: number } | undefined;
			ann.fire("Command", "accept", offer?.id);
		},
		mayWait: true,
		look: belongings,
		wanted: [70, 1, 30, 0, 0],
	},
	shop: {
		ann: { coins: 70 },
		click: ({ ann }) => ann.fire("Command", "shop", "bow"),
		look: belongings,
		wanted: [20, 1, 0, 0, 0],
	},
	give: {
		ann: ARMED,
		click: ({ ann, bob }) => ann.fire("Command", "give", bob.userId),
		mayWait: true,
		look: belongings,
		wanted: [0, 0, 0, 1, 0],
	},
	donate: {
		ann: { coins: 100 },
		click: ({ ann }) => ann.fire("Command", "donate", "Foxes", 60),
		mayWait: true,
		look: ({ ann, banked }) => [ann.coins, banked],
		wanted: [40, 60],
	},
	sell: {
		ann: ARMED,
		click: ({ ann }) => ann.fire("Command", "sell", 30),
		mayWait: true,
		look: belongings,
		wanted: [0, 0, 0, 0, 1],
	},
	buy: {
		ann: { coins: 100 },
		prepare: ({ server, bob, names }) => {
			server.run(() => names.seller.update((data) => ({ ...data, ...ARMED })));
			bob.fire("Command", "sell", 30);
			// Until the stall's record shows the item as its data.
			server.cloud.wait(40);
		},
		click: ({ ann, bob }) => ann.fire("Command", "buy", bob.userId, 30),
		mayWait: true,
		look: belongings,
		wanted: [70, 1, 30, 0, -1],
	},
	pay: {
		prepare: ({ server, ann }) =>
			server
				.require<{ TESTERS: Array<number> }>("ServerScriptService/Game/example/shared/settings")
				.TESTERS.push(ann.userId),
		click: ({ ann }) => ann.fire("Command", "pay", ann.userId, 10),
		look: ({ ann, clicks }) => [ann.coins - 10 * clicks],
		wanted: [0],
	},
	"a coin pack": coinPack,
	"the first sword": {
		ann: ARMED,
		click: ({ ann }) => {
			ann.leave();
			ann.join();
		},
		look: belongings,
		wanted: [0, 1, 0, 0, 0],
	},
};

const LUAU_GIFT: Scene = {
	ann: { coins: 10_000 },
	click: ({ ann, bob }) => ann.fire("Give", bob.userId, 6000),
	mayWait: true,
	// In thousands, since everybody also earns a coin a second.
	look: ({ ann, bob }) => [ann, bob].map(({ coins }) => coins.idiv(1000)),
	wanted: [4, 6],
};

export = () => {
	for (const [name, scene] of pairs(COMMANDS)) {
		it(`example/ survives the impatient player: ${name}`, () => {
			expect(new Stage("ts", "example/server/main").play(scene).join("\n")).to.equal("");
		});
	}

	it("example/luau survives the impatient player", () => {
		expect(new Stage("luau", "example/luauMain").play(LUAU_GIFT).join("\n")).to.equal("");
	});
};
