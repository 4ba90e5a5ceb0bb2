import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { ProfileConstant } from "../../../src/dropIn/storeTypes";
import { ownedTasks } from "../../../src/platform/ownedTasks";
import { must, same } from "../assertions";
import { Lobby } from "../dropIn/lobby";

/** Plays `body` with the `task` library that Baton has on Roblox. */
function play(body: (lobby: Lobby, world: World) => void): void {
	simulate({ connect: ({ task: tasks }) => ({ task: ownedTasks(tasks) }) }, (world) => body(new Lobby(world), world));
}

const DURATIONS: ReadonlyArray<ProfileConstant> = [
	"AUTO_SAVE_PERIOD",
	"LOAD_REPEAT_PERIOD",
	"FIRST_LOAD_REPEAT",
	"SESSION_STEAL",
	"ASSUME_DEAD",
	"START_SESSION_TIMEOUT",
	"CRITICAL_STATE_ERROR_EXPIRE",
	"CRITICAL_STATE_EXPIRE",
	"SCAN_FRAME_SECONDS",
];

/** Plays a load, an outage and a handoff with the `constants` at `seconds`. Returns how many threads were resumed. */
function stepsWith(constants: ReadonlyArray<ProfileConstant>, seconds: number): number {
	let steps = 0;
	play((lobby, world) => {
		const other = new Lobby(world);
		for (const { library } of [lobby, other]) for (const name of constants) library.SetConstant(name, seconds);
		const profile = lobby.start();
		const outage = world.faults.add({ service: "DataStore", effect: "failBefore" });
		for (const key of $range(1, 5)) lobby.server.spawn(() => lobby.store.StartSessionAsync(`${key}`));
		profile.Data.coins = 5;
		world.wait(30);
		outage.remove();
		same(other.start().Data.coins, 5, "the coins after the handoff");
		world.wait(30);
		steps = lobby.server.runner.steps + other.server.runner.steps;
	});
	return steps;
}

export = () => {
	it("an infinite AUTO_SAVE_PERIOD means that a profile is never autosaved", () => {
		play((lobby, world) => {
			lobby.library.SetConstant("AUTO_SAVE_PERIOD", math.huge);
			const profile = lobby.start();
			let saves = 0;
			profile.OnAfterSave.Connect(() => saves++);
			const since = world.now();
			world.wait(60);
			same(world.trace.durableWrites({ store: "Players", since }), 0, "the writes in a minute");
			world.wait(900);
			same(saves, 0, "the saves");
			must(profile.IsActive(), "the session has ended");
		});
	});

	it("each infinite constant of the drop-in, and all together, cost no more than a very long one [long]", () => {
		for (const constants of [...DURATIONS.map((name) => [name]), DURATIONS]) {
			const [infinite, long] = [stepsWith(constants, math.huge), stepsWith(constants, 1e8)];
			must(infinite <= 1.1 * long, `${constants.join()}: ${infinite} threads were resumed, not ${long}`);
		}
	});

	it("Baton's infinite timers do not fire, and its other timers do", () => {
		play(({ server }, world) => {
			const { task: tasks } = server.platform;
			const fired = new Array<string>();
			for (const seconds of [math.huge, 5]) {
				tasks.delay(seconds, () => fired.push(`delay ${seconds}`));
				server.spawn(() => fired.push(`wait ${math.round(tasks.wait(seconds))}`));
			}
			world.wait(3600);
			same(fired.join(), "delay 5, wait 5", "the timers");
		});
	});
};
