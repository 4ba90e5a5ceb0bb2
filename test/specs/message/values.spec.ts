import { editing, receipts, transaction } from "../../../src";
import { expectText, same } from "../assertions";
import { Game, playWith } from "../game";

interface Item {
	id: string;
	affixes: Array<string>;
}

interface Bag {
	bag: Array<Item>;
	resets: number;
}

const defaults: Bag = { bag: [], resets: 0 };

function inGame(body: (lobby: Game<Bag>) => void): void {
	playWith<Bag>({ driver: { defaults } }, body);
}

export = () => {
	it("send, ctx.send and queue take a frozen item, and each run may change its own copy", () =>
		inGame((lobby) => {
			const { driver } = lobby;
			const deliver = driver.message(
				"deliver",
				editing((data, item: Item) => {
					item.affixes.push("gift");
					data.bag.push(item);
				}),
			);
			const { profile } = lobby.join();
			lobby.run(() => {
				profile.edit((data) => data.bag.push({ id: "axe", affixes: ["sharp"] }));
				const [item] = profile.data.bag;
				deliver.send("Chest", item).unwrap();
				transaction([profile], (ctx) => ctx.send(deliver, "Chest", ctx.get(profile).bag[0])).unwrap();
				lobby.server.task.wait(5);
				const chest = driver.lockless("Chest").unwrap();
				chest.queue(deliver, item);
				chest.save().unwrap();
				const items = [item, ...driver.peek("Chest").unwrap()!.bag];
				same(
					items.map(({ affixes }) => affixes.join("+")).join(" "),
					"sharp sharp+gift sharp+gift sharp+gift",
					"the affixes",
				);
			});
		}));

	it("send, ctx.send and queue need no value for a message without one", () =>
		inGame((lobby) => {
			const { driver } = lobby;
			const edited = driver.message(
				"edited",
				editing((data) => (data.resets += 1)),
			);
			const plain = driver.message("plain", (data) => ({ ...data, resets: data.resets + 1 }));
			const typed = driver.message<undefined>("typed", (data) => ({ ...data, resets: data.resets + 1 }));
			const { profile } = lobby.join();
			lobby.run(() => {
				for (const sent of [edited.send("Chest"), plain.send("Chest"), typed.send("Chest")]) sent.unwrap();
				transaction([profile], (ctx) => {
					ctx.send(edited, "Chest");
					ctx.send(plain, "Chest");
					ctx.send(typed, "Chest");
				}).unwrap();
				lobby.server.task.wait(5);
				const chest = driver.lockless("Chest").unwrap();
				chest.queue(edited);
				chest.queue(plain);
				chest.queue(typed);
				chest.save().unwrap();
				same(driver.peek("Chest").unwrap()!.resets, 9, "the resets");
			});
		}));

	it("a product that sends or changes a lockless key is told which recipe to follow", () =>
		inGame((lobby) => {
			const { driver } = lobby;
			const reset = driver.message<undefined>("reset", (data) => data);
			const { player } = lobby.join();
			lobby.run(() => {
				const guild = driver.lockless("Guild").unwrap();
				const process = receipts(driver, {
					1: editing(() => reset.send(8).success),
					2: editing(() => guild.increment("resets", 1).success),
				});
				for (const ProductId of [1, 2])
					process({ PlayerId: player.UserId, ProductId, PurchaseId: `p${ProductId}` } as ReceiptInfo);
			});
			expectText(lobby.server.warnings.join(), '"A Robux gift"', '"A product for a guild"');
		}));
};
