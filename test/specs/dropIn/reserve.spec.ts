import { MAX_DATA_BYTES } from "../../../src/dropIn/core";
import { GiftServer } from "../../simulation/cheater/giftServer";
import { same } from "../assertions";
import { ANN, BOB, playGifts, QUOTA_SECONDS } from "../wal/gifts";

/** Stores a text that leaves about `free` bytes of Ann's record, and then adds twenty items of 50 bytes. */
function fillRecord(home: GiftServer, free: number): void {
	home.edit(ANN, (data) => (data.signs.text = "x".rep(MAX_DATA_BYTES - free)));
	home.server.run(() => home.seatOf(ANN)!.save());
	home.server.world.wait(QUOTA_SECONDS);
	home.edit(ANN, (data) => {
		for (const item of $range(1, 20)) data.signs[`item${item}`] = "i".rep(40);
	});
}

export = () => {
	describe("rule S34: the last 64 KB of a record [long]", () => {
		it("stay free of a text that just fits, so that later items are saved and a gift is not copied", () => {
			playGifts("drop-in", ({ home, owners }) => {
				fillRecord(home, 700);
				home.give(ANN, BOB);
				for (const user of [ANN, BOB]) home.leave(user);
				same(owners(), "Bob", "the owners");
			});
		});

		it("take small items beside a text that ends just before them", () => {
			playGifts("drop-in", ({ home, away, world }) => {
				fillRecord(home, 66_200);
				home.leave(ANN);
				world.wait(QUOTA_SECONDS);
				const { signs } = away.join(ANN).data();
				same(signs.text.size(), MAX_DATA_BYTES - 66_200, "the text's size");
				same(signs.item20, "i".rep(40), "the last item");
			});
		});
	});
};
