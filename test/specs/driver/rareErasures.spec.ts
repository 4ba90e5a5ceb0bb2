import { simulate } from "../../../kit/cloud/simulate";
import { same } from "../assertions";
import { Game, recordOf, STORE, USER } from "../game";

export = () => {
	it("shutdown code erases three keys at once on a new server, even if it was bound before Baton's", () => {
		simulate({ profile: "live" }, (world) => {
			const keys = ["Arena_1", "Arena_2", "Arena_3"];
			for (const key of keys) world.store(STORE).set(key, recordOf(5));
			const server = world.startServer();
			const failures = new Array<string>();
			server.platform.bindToClose(() => {
				let left = keys.size();
				for (const key of keys) {
					server.task.spawn(() => {
						const erased = lobby.driver.erase(key);
						if (!erased.success) failures.push(erased.error.message);
						left -= 1;
					});
				}
				while (left > 0) server.task.wait();
			});
			const lobby = new Game(world, { on: server }).attach();
			server.shutdown();
			same(failures.join(), "", "the failures");
			same(world.store(STORE).keys().join(), "", "the remaining keys");
		});
	});

	it("erasing a key in Studio does not warn or fail if a tester's id follows a hyphen in it", () => {
		for (const [key, warnings] of [
			[`Slot-${USER}-1`, 0],
			[`${USER}-1`, 0],
			["Slot--2", 0],
			[`Slot-${USER}0-1`, 1],
			[`Slot-1${USER}`, 1],
			["Slot_2", 1],
		] as const) {
			simulate({}, (world) => {
				const studio = new Game(world, { server: { isStudio: true } }).attach();
				for (const user of [USER, -2]) studio.join(user);
				same(studio.run(() => studio.driver.erase(key)).success, warnings === 0, `the success for ${key}`);
				same(studio.warned("[studio_data_only]"), warnings, `the warnings for ${key}`);
			});
		}
	});
};
