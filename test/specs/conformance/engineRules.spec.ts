import { Server } from "../../../kit/cloud/server";
import { withServer } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { expectText, thrownBy } from "../assertions";

type Scene = (server: Server, note: (text: string) => void, world: World) => void;

/** Plays a scene for a second, and returns its notes. */
function notesOf(engineRules: boolean, scene: Scene): string {
	const notes = new Array<string>();
	withServer({ switches: { engineRules } }, (server, world) => {
		server.spawn(() => scene(server, (text) => notes.push(text), world));
		world.wait(1);
	});
	return notes.join(",");
}

export = () => {
	it("all timers of a frame run in the order of scheduling, before the threads that they defer [engine]", () => {
		const scene: Scene = ({ task: tasks }, note) => {
			tasks.delay(0.01, () => {
				note("delay");
				tasks.defer(note, "deferred");
			});
			tasks.wait();
			note("wait");
		};
		expect(notesOf(true, scene)).to.equal("delay,wait,deferred");
		expect(notesOf(false, scene)).to.equal("delay,deferred,wait");
	});

	it("an infinite timer fires in the next frame, and so does one of NaN seconds [engine]", () => {
		const lasting =
			(seconds: number): Scene =>
			({ task: tasks }, note, world) => {
				const noteFrame = () => note(`${math.round(world.now() * 60)}`);
				tasks.delay(seconds, noteFrame);
				tasks.wait(seconds);
				noteFrame();
			};
		expect(notesOf(true, lasting(math.huge))).to.equal("1,1");
		expect(notesOf(true, lasting(0 / 0))).to.equal("1,1");
		expect(notesOf(true, lasting(1e9))).to.equal("");
		expect(notesOf(false, lasting(math.huge))).to.equal("");
	});

	it("task rejects a thread that is deferred, delayed or waiting, and still resumes it once [engine]", () => {
		const scene: Scene = ({ task: tasks }, note) => {
			const threads = [
				["deferred", tasks.defer(note, "deferred")],
				["delayed", tasks.delay(0.1, note, "delayed")],
				["waiting", tasks.spawn(() => note(tasks.wait(0.5) > 0.4 ? "waiting" : "early"))],
			] as const;
			for (const [state, thread] of threads) {
				const rest = `on a thread that is already '${state}'`;
				thrownBy(() => tasks.spawn(thread), `task.spawn ${rest}`);
				thrownBy(() => tasks.defer(thread), `task.defer ${rest}`);
				thrownBy(() => tasks.delay(0, thread), `task.delay ${rest}`);
			}
			tasks.defer(coroutine.running());
			thrownBy(() => tasks.wait(), "task.wait on a thread that is already 'deferred'");
		};
		expect(notesOf(true, scene)).to.equal("deferred,delayed,waiting");
	});

	it("spawn ignores a finished thread without arguments, and logs an error for a running one [engine]", () => {
		const scene: Scene = ({ task: tasks }, note, world) => {
			const finished = tasks.spawn(() => {});
			if (pcall(() => tasks.spawn(finished))[0]) note("ignored");
			thrownBy(() => tasks.spawn(finished, 1), "coroutine");
			tasks.spawn(coroutine.running());
			if (world.switches.engineRules) expectText(world.takeThreadErrors(), "cannot resume non-suspended");
		};
		expect(notesOf(true, scene)).to.equal("ignored");
		expect(notesOf(false, scene)).to.equal("");
	});

	it("a deferred Once disconnects at the fire, and runs unless it is disconnected again [engine]", () => {
		const scene: Scene = (server, note) => {
			const { PlayerAdded } = server.platform.players as Players;
			const kept = PlayerAdded.Once(() => note("ran"));
			const dropped = PlayerAdded.Once(() => note("dropped"));
			server.join(1);
			note(`${kept.Connected}`);
			dropped.Disconnect();
			server.join(2);
		};
		expect(notesOf(true, scene)).to.equal("false,ran");
		expect(notesOf(false, scene)).to.equal("true,ran");
	});
};
