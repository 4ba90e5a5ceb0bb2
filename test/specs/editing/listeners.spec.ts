import { editing, Profile, stock } from "../../../src";
import { must, same } from "../assertions";
import { Data, flagged, forEachWay, pay, Ways, withScene } from "./scene";

let names = 0;

/** Calls that run a function without yielding. */
const WRAPPERS: Ways = {
	"no function": (_, change) => change(undefined!),
	edit: ({ bob }, change) => bob.edit(change),
	"a nested edit": ({ bob }, change) => bob.edit(() => bob.edit(change)),
};

/** Calls that run a function without yielding, and then undo its edits. */
const FAILING: Ways = {
	"an edit that throws": ({ bob }, change) => pcall(() => bob.edit((data) => [change(data), error("no luck")])),
	"a queued message": ({ lobby: { driver } }, change) => {
		const message = driver.message<undefined>(`M${++names}`, editing(change as () => void));
		driver.lockless("Guild").unwrap().queue(message, undefined);
	},
	"a take that declines": ({ bob, lobby }, change) => {
		const take = (data: Data) => [change(data), false][1];
		return stock(lobby.driver, `S${++names}`, { count: 1, take: take as Callback, give: () => {} }).run(
			bob,
			undefined,
		);
	},
};

export = () => {
	for (const isLockless of [false, true]) {
		it(`if an onChanged listener edits its ${isLockless ? "lockless" : "locked"} profile, all listeners get both events in order`, () => {
			withScene({}, (scene) => {
				const [first, second] = isLockless ? [scene.guild(), scene.guild()] : [scene.ann, scene.ann];
				const heard = new Array<string>();
				first.onChanged.connect(({ coins }) => {
					heard.push(`first ${coins}`);
					if (coins < 500) return;
					(first as Profile<Data>).increment("coins", -500);
					heard.push("returned");
				});
				second.onChanged.connect(({ coins }) => heard.push(`second ${coins}`));
				(first as Profile<Data>).set("coins", 520);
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

	it("once and disconnect also apply to onChanged events that are already queued", () => {
		withScene({}, ({ ann }) => {
			const heard = new Array<number>();
			ann.onChanged.once(() => ann.increment("coins", 1));
			ann.onChanged.once(({ coins }) => [heard.push(coins), last.disconnect()]);
			const last = ann.onChanged.connect(({ coins }) => heard.push(-coins));
			ann.increment("coins", 1);
			same(heard.join(), "51", "the events");
		});
	});

	it("a listener with a re-entrancy flag runs once per outside change, even if it edits inside another edit", () => {
		for (const ways of [WRAPPERS, FAILING])
			forEachWay(ways, {}, (scene, run) => {
				const { ann } = scene;
				scene.guild();
				ann.onChanged.once(() => ann.increment("coins", 1));
				let edits = 0;
				const second = ann.onChanged.connect(
					flagged(() => run(() => ann.increment("xp", 1).success && edits++)),
				);
				ann.increment("coins", 1);
				second.disconnect();
				same(edits, 2, "the listener's edits");
				same(ann.data.xp, ways === FAILING ? 0 : 2, "the edits that were kept");
			});
	});

	it("a listener with a re-entrancy flag receives a later listener's edit after it has returned", () => {
		withScene({}, ({ ann }) => {
			ann.onChangeOf(
				({ coins }) => coins,
				flagged((now, before) => ann.increment("xp", now - before)),
			);
			ann.onChanged.once(() => ann.increment("coins", 100));
			ann.increment("coins", 1);
			same(ann.data.xp, 101, "the earnings");
		});
	});

	it("a listener with a re-entrancy flag that edits twice receives all events in order, ending with the latest data", () => {
		withScene({}, ({ ann }) => {
			const heard = new Array<string>();
			const follow = flagged((coins: number) => [ann.set("xp", 1), ann.set("xp", coins)]);
			ann.onChanged.connect(({ coins, xp }) => [heard.push(`${coins} ${xp}`), follow(coins)]);
			ann.onChanged.once(() => ann.increment("coins", 100));
			ann.increment("coins", 1);
			same(heard.join(), "51 0, 51 1, 151 1, 151 51, 151 51, 151 1, 151 151", "the events");
		});
	});

	it("several listeners with re-entrancy flags that each edit on every change do not loop forever", () => {
		for (const count of $range(2, 5)) {
			withScene({}, ({ ann }) => {
				for (const _ of $range(1, count)) ann.onChanged.connect(flagged(() => ann.increment("xp", 1)));
				ann.increment("coins", 1);
				must(ann.data.xp <= 2 * count ** 2, `${count} listeners made ${ann.data.xp} edits`);
			});
		}
	});

	it("a listener that ignores its own edits by comparing the data runs exactly once per outside change", () => {
		withScene({}, ({ ann }) => {
			ann.onChanged.once(() => ann.increment("coins", 1));
			ann.onChanged.connect((now, before) => now.xp === before.xp && ann.increment("xp", 1));
			ann.increment("coins", 1);
			same(ann.data.xp, 2, "the edits");
		});
	});
};
