import { coinPack } from "./docScenes";
import type { Found, Scene } from "./scene";
import { Stage } from "./stage";

const ARMED = { items: [{ id: "only", kind: "sword" }] };
const belongings = ({ ann, bob, listed }: Found) => [ann.coins, ann.items.size(), bob.coins, bob.items.size(), listed];

const COMMANDS: Readonly<Record<string, Scene>> = {
	"offer and accept": {
		ann: { coins: 100 },
		bob: ARMED,
		// The countdown ends among Ann's clicks, after the commit that they begin in.
		prepare: ({ ann, bob }) => {
			bob.fire("Command", "invite", ann.userId);
			ann.fire("Command", "accept", bob.userId);
			bob.fire("Command", "offer", ["only"], 0);
			ann.fire("Command", "offer", [], 30);
		},
		click: ({ ann, bob }) => {
			const views = ann.received("Offer").mapFiltered(([view]) => view as { version: number } | undefined);
			const version = views.pop()?.version;
			for (const each of [ann, bob]) if (each.isPlaying()) each.fire("Command", "confirm", version);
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
