import type { Scene } from "./scene";

/** The only click that such an example has is to leave and join again. */
const joinBonus: Scene = {
	click: ({ ann }) => {
		ann.leave();
		ann.join();
	},
	look: ({ ann, joins }) => [ann.coins - 10 * joins],
	wanted: [0],
};

/** Roblox asks for one purchase again and again. */
export const coinPack: Scene = {
	click: ({ server, ann }) => server.server.spawn(() => ann.buy(1234567, "pack")),
	mayWait: true,
	look: ({ ann }) => [ann.coins],
	wanted: [100],
};

const giveCoins: Scene = { ann: { coins: 100 }, look: ({ ann, bob }) => [ann.coins, bob.coins], wanted: [40, 60] };
const sendCoins: Scene = { look: ({ ann }) => [ann.coins], wanted: [500] };

/** By the names in `test/node/integration/docs/spending.ts`. */
export const DOC_SCENES: Readonly<Record<string, Scene>> = {
	readmeCoin: { look: ({ ann, clicks }) => [ann.coins - clicks], wanted: [0] },
	startedBonus: joinBonus,
	buyPet: {
		ann: { coins: 15 },
		click: ({ ann }) => ann.fire("BuyPet", "Rex"),
		look: ({ ann }) => [ann.coins, ann.pets.size()],
		wanted: [5, 1],
	},
	sellPet: {
		ann: { pets: ["Rex"] },
		bob: { coins: 100 },
		mayWait: true,
		look: ({ ann, bob }) => [ann.coins, ann.pets.size(), bob.coins, bob.pets.size()],
		wanted: [5, 0, 95, 1],
	},
	buyRex: { ann: { coins: 15 }, look: ({ ann }) => [ann.coins, ann.pets.size()], wanted: [5, 1] },
	earn: { look: ({ ann, clicks }) => [ann.coins - 10 * clicks], wanted: [0] },
	sellById: {
		ann: { pets: [{ id: "Rex" }, { id: "Max" }] },
		look: ({ ann }) => [ann.coins, ann.pets.size()],
		wanted: [10, 1],
	},
	faultyGift: giveCoins,
	guildBank: { ann: { coins: 50 }, mayWait: true, look: ({ ann, banked }) => [ann.coins, banked], wanted: [20, 30] },
	limitedDrop: {
		ann: { coins: 120 },
		mayWait: true,
		look: ({ ann }) => [ann.coins, math.sign(ann.crown ?? 0)],
		wanted: [70, 1],
	},
	market: {
		ann: { items: [{ id: "only", kind: "sword" }] },
		mayWait: true,
		look: ({ ann, listed }) => [ann.items.size(), listed],
		wanted: [0, 1],
	},
	fillBank: { look: ({ banked, clicks }) => [banked - 10 * clicks], wanted: [0] },
	payOnce: sendCoins,
	setCoins: sendCoins,
	buyListing: {
		ann: { coins: 100 },
		prepare: ({ server, bob, listItem, names: { listing } }) =>
			server.run(() => {
				listing.queue(listItem, { seller: bob.userId, price: 30, item: "sword" });
				listing.save().unwrap();
			}),
		mayWait: true,
		look: ({ ann, bob, listed }) => [ann.coins, ann.pets.size(), bob.coins, listed],
		wanted: [70, 1, 30, -1],
	},
	receipts: coinPack,
	deposit: { ann: { coins: 50 }, mayWait: true, look: ({ ann, banked }) => [ann.coins, banked], wanted: [20, 30] },
};
