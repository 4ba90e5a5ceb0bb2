import { holds, same } from "../assertions";
import { Market, play, Profile } from "./market";

/** Takes `Data.session` out for each save and puts it back afterwards, as the wrapper PlayerState does. */
function pairListeners({ Data, OnSave, OnAfterSave }: Profile): void {
	let kept: unknown;
	rawset(Data, "session", {});
	OnSave.Connect(() => {
		kept = rawget(Data, "session");
		rawset(Data, "session", undefined);
	});
	OnAfterSave.Connect(() => rawset(Data, "session", kept));
}

const isWarned = ({ lobby }: Market): boolean =>
	lobby.server.warnings.some((text) => holds(text, "Data.session") && holds(text, "[on_save_unpaired]"));

export = () => {
	it("Baton warns with on_save_unpaired if a scan fires an OnSave that removes a field for OnAfterSave to restore", () =>
		play((market) => {
			pairListeners(market.bob);
			market.lobby.library.SetConstant("ON_SAVE_BEFORE_SCAN", 1);
			market.world.wait(10);
			same(isWarned(market), true, "the warning");
		}));

	it("a field that OnSave removes and OnAfterSave restores causes on_save_unpaired in a trade, but not in a save", () =>
		play((market) => {
			const { lobby, bob, world } = market;
			pairListeners(bob);
			for (const _ of $range(1, 2)) {
				lobby.save(bob);
				world.wait(5);
			}
			same(rawget(bob.Data, "session") !== undefined && !isWarned(market), true, "the field, without a warning");
			lobby.server.run(() => market.trade());
			same(isWarned(market), true, "the warning");
		}));

	it("OnSave and OnAfterSave listeners that remove no field cause no warning", () =>
		play(({ lobby, bob, world, trade }) => {
			bob.OnSave.Connect(() => (bob.Data.coins += 0));
			bob.OnAfterSave.Connect(() => {});
			lobby.library.SetConstant("ON_SAVE_BEFORE_SCAN", 1);
			lobby.server.run(() => trade());
			world.wait(10);
			same(lobby.server.warnings.join(), "", "the warnings");
		}));
};
