import { TaskLibrary } from "../../../src/platform/platform";
import { Fact, Measuring } from "./fact";

/** Which of its threads still run after a script was destroyed. They are started inside this module's function. */
function survivors({ startScript }: Measuring, tasks: TaskLibrary): string {
	const heard = new Array<string>();
	let hasStarted = false;
	const doomed = startScript(() => {
		hasStarted = true;
		tasks.delay(2, () => heard.push("delay"));
		tasks.spawn(() => {
			tasks.wait(3);
			heard.push("spawn");
		});
		tasks.wait(4);
		heard.push("its own");
	});
	task.wait(1);
	doomed.destroy();
	if (!hasStarted) return "the script did not start";
	task.wait(5);
	return heard.isEmpty() ? "none" : heard.join();
}

/** The facts about scripts on which `ownedTasks` and the emulator rely. */
export const scriptFacts: ReadonlyArray<Fact> = [
	{
		what: "Threads that outlive a destroyed script, started with task",
		expected: "none",
		measure: (measuring) => survivors(measuring, task as unknown as TaskLibrary),
	},
	{
		what: "Threads that outlive a destroyed script, started by Baton",
		expected: "delay, spawn",
		measure: (measuring) => survivors(measuring, measuring.platform.task),
	},
];
