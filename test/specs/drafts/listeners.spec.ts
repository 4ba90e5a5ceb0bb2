import { same } from "../assertions";
import { pay, withScene } from "./scene";

export = () => {
	for (const isLockless of [false, true]) {
		it(`a listener's edit of a ${isLockless ? "lockless" : "locked"} profile delivers both events in order`, () => {
			withScene({}, (scene) => {
				const [first, second] = isLockless ? [scene.guild(), scene.guild()] : [scene.ann, scene.ann];
				const heard = new Array<string>();
				first.onChanged.connect(({ coins }) => {
					heard.push(`first ${coins}`);
					if (coins < 500) return;
					first.edit((data) => (data.coins -= 500));
					heard.push("returned");
				});
				second.onChanged.connect(({ coins }) => heard.push(`second ${coins}`));
				first.edit((data) => (data.coins = 520));
				same(heard.join(), "first 520, second 520, first 20, second 20, returned", "the events");
			});
		});
	}

	it("a listener with a re-entrancy flag edits once for each change", () => {
		withScene({}, ({ ann }) => {
			let isEditing = false;
			ann.onChanged.connect(() => {
				if (isEditing) return;
				isEditing = true;
				ann.increment("xp", 1);
				isEditing = false;
			});
			for (const _ of $range(1, 2)) ann.increment("coins", 1);
			same(ann.data.xp, 2, "the edits");
		});
	});

	it("a listener's failed edit does not undo what later listeners do for the current event", () => {
		withScene({}, (scene) => {
			const { ann, bob, cat } = scene;
			bob.onChanged.once(() => ann.edit(() => pay(ann, bob, 100)));
			bob.onChangeOf(
				({ xp }) => xp,
				() => cat.increment("coins", 7),
			);
			bob.onChanged.connect(({ coins }) => coins > 100 && cat.increment("coins", 1000));
			bob.increment("xp", 1);
			scene.expectCoins("50, 50, 57");
		});
	});

	it("once and disconnect hold for events that are already queued", () => {
		withScene({}, ({ ann }) => {
			const heard = new Array<number>();
			ann.onChanged.once(() => ann.increment("coins", 1));
			ann.onChanged.once(({ coins }) => [heard.push(coins), last.disconnect()]);
			const last = ann.onChanged.connect(({ coins }) => heard.push(-coins));
			ann.increment("coins", 1);
			same(heard.join(), "51", "the events");
		});
	});
};
