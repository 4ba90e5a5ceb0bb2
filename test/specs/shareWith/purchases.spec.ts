import { simulate } from "../../../kit/cloud/simulate";
import { DataDriver } from "../../../src/driver/dataDriver";
import { fromProfileStore } from "../../../src/importers/fromProfileStore";
import { receipts } from "../../../src/receipts/receipts";
import { same } from "../assertions";

interface Data {
	readonly coins: number;
}

const SHARED = { shareWith: "ProfileStore" } as const;
const dropsIds = { name: "drop ids", migrate: (data: unknown) => ({ coins: (data as Data).coins }) };
const elsewhere = fromProfileStore((data) => data as Data, {
	purchaseIds: (_, record) => (record as { MetaData: { Bought: Array<string> } }).MetaData.Bought,
});

const CASES = [
	["Data.PurchaseIdCache", { PurchaseIdCache: ["P"] }, {}, SHARED],
	[
		"a field that a migration removes",
		{ PurchaseIdCache: ["P"] },
		{},
		{ ...SHARED, migrations: [dropsIds], migrateShared: true },
	],
	["ProfileService's meta tag", {}, { MetaTags: { ProfilePurchaseIds: ["P"] } }, SHARED],
	["MetaData, for an import", {}, { Bought: ["P"] }, { importLegacy: elsewhere }],
] as const;

export = () => {
	for (const [place, inData, inMetaData, options] of CASES) {
		it(`a purchase whose id the old library recorded in ${place} is not granted again`, () =>
			simulate({}, (world) => {
				const MetaData = { SessionLoadCount: 1, ...inMetaData };
				world
					.store("Players")
					.set("Player_1", { Data: { coins: 100, ...inData }, MetaData, GlobalUpdates: [0, []] });
				for (const [id, coins] of [
					["Q", 200],
					["P", 200],
				] as const) {
					const server = world.startServer();
					const player = server.join(1);
					server.run(() => {
						const { platform } = server;
						const driver = new DataDriver<Data>({
							name: "Players",
							defaults: { coins: 0 },
							platform,
							key: ({ UserId }) => `Player_${UserId}`,
							...options,
						});
						driver.attach();
						const process = receipts(driver, { 5: (data) => ({ ...data, coins: data.coins + 100 }) });
						const decision = process({ PlayerId: 1, ProductId: 5, PurchaseId: id } as ReceiptInfo);
						same(decision, Enum.ProductPurchaseDecision.PurchaseGranted, id);
						same(driver.waitForProfile(player).unwrap().data.coins, coins, `coins after ${id}`);
					});
					server.shutdown();
				}
			}));
	}
};
