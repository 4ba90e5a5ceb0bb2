import { editing } from "../../../src";
import { create } from "../../../src/dropIn/profileStore";
import { openUnownedDraft } from "../../../src/editing/unownedDraft";
import { expectText, same, thrownBy } from "../assertions";
import { COMMITS, Data, defaults, DELIVERIES, EDITS, forEachWay, Ways, withScene } from "./scene";

const UNPRINTABLE = setmetatable({}, { __tostring: () => error("no text") });

const OTHERS: Ways = {
	update: ({ ann }, change) => ann.update(change as Callback),
	product: (scene, change) => scene.buy(change),
	take: (scene, change) => scene.sell(change),
	"a queued message": (scene, change) =>
		scene.guild().queue(scene.lobby.driver.message<undefined>("fail", editing(change as () => void)), undefined),
	fill: ({ lobby }, change) => lobby.newDriver({ name: "Filled", defaults, fill: change }).load("a"),
	TradeAsync: ({ lobby }, change) => {
		const store = create(lobby.server.platform).New("Tables", {});
		return store.TradeAsync([store.StartSessionAsync("a")], change as Callback);
	},
};

export = () => {
	it("all players' edits are still saved after a function throws an error that cannot be printed", () => {
		forEachWay({ ...EDITS, ...COMMITS, ...DELIVERIES, ...OTHERS }, {}, (scene, run) => {
			let hasRun = false;
			pcall(run, () => [(hasRun = true), error(UNPRINTABLE)]);
			same(hasRun, true, "the function's call");
			for (const profile of [scene.ann, scene.bob]) {
				profile.increment("coins", 50).unwrap();
				profile.save().unwrap();
				same(scene.lobby.coins(profile.key), 100, "the record");
			}
		});
	});

	it("an error whose __tostring throws reaches the caller of an edit or commit unchanged", () => {
		forEachWay({ ...EDITS, ...COMMITS }, {}, (_, run) => {
			same(pcall(run, () => error(UNPRINTABLE))[1] === UNPRINTABLE, true, "the error's identity");
		});
	});

	it("an error whose __tostring throws still causes a warning in a product, message or give", () => {
		forEachWay({ ...DELIVERIES, product: OTHERS.product }, {}, (scene, run) => {
			run(() => error(UNPRINTABLE));
			expectText(scene.lobby.server.warnings.join(), "an error whose __tostring fails");
		});
	});

	it("a draft that is still open after the outermost edit is closed and reported as an internal error", () => {
		let isClosed = false;
		const [, problem] = pcall(withScene, {}, ({ ann }) => {
			openUnownedDraft({}, { onClose: () => (isClosed = true) });
			ann.edit(() => {});
		});
		expectText(tostring(problem), "outlived the outermost run");
		same(isClosed, true, "the close");
	});

	it("the error for an array method on frozen data includes the calling script's location", () => {
		withScene({ starter: { pets: [{ name: "cat" }] } }, ({ ann }) => {
			const sell = () => ann.update((data) => ((data as Data).pets.shift() && data)!);
			thrownBy(sell, "readonly table", "errors.spec:");
			thrownBy(() => ann.edit(sell), "readonly table", "errors.spec:");
		});
	});
};
