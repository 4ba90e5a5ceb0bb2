import { restartServer } from "../../../kit/cloud/restart";
import { simulate, withServer } from "../../../kit/cloud/simulate";

// The lives of servers and threads.
export = () => {
	it("ServerRestartScheduled tells a server when it will be replaced, from 1 to 60 minutes before [docs: update-games]", () => {
		withServer({ startTime: 1000000 }, (server, world) => {
			world.wait(10);
			let told: number | undefined;
			server.platform.restartScheduled.Connect(({ UnixTimestampMillis }) => (told = UnixTimestampMillis));
			server.announceRestart(60);
			world.wait(0.1);
			expect(told).to.equal((1000000 + 10 + 60) * 1000);
			expect(server.alive).to.equal(true);
		});
	});

	it("a kicked player stays in Players for about a second [engine]", () => {
		withServer({}, (server, world) => {
			const player = server.join(7);
			server.run(() => player.Kick());
			world.wait(0.9);
			expect(server.players().includes(player)).to.equal(true);
			world.wait(0.2);
			expect(player.Parent).to.equal(undefined);
		});
	});

	it("a restart sends all players of a server to one new server [docs: update-games]", () => {
		simulate({}, (world) => {
			const old = world.startServer();
			for (let userId = 1; userId <= 3; userId++) old.join(userId);
			const closed = new Array<number>();
			old.platform.players.PlayerRemoving.Connect((player) => closed.push(player.UserId));
			old.platform.bindToClose(() => old.platform.task.wait(10));
			const joined = new Array<number>();
			const replacement = restartServer(old, (fresh) => {
				fresh.platform.players.PlayerAdded.Connect((player) => joined.push(player.UserId));
			});
			expect(closed.join(" ")).to.equal("1 2 3");
			expect(joined.join(" ")).to.equal("1 2 3");
			expect(replacement.players().size()).to.equal(3);
			expect(old.alive).to.equal(false);
			// They do not wait for the old server to have closed.
			expect(world.now() >= 10).to.equal(true);
			const arrival = world.trace.events.find(
				({ server, text }) => server === replacement.name && text === "join 1",
			);
			expect(arrival!.at < 5).to.equal(true);
		});
	});

	it("typeof recognizes enum items [docs: RobloxGlobals]", () => {
		expect(typeOf(Enum.SortDirection.Ascending)).to.equal("EnumItem");
		expect(Enum.SortDirection.Ascending.EnumType).to.equal(Enum.SortDirection);
	});

	it("a thread that waited is dead once it is cancelled [live]", () => {
		withServer({}, (server, world) => {
			const { task: tasks } = server.platform;
			let isDone = false;
			const waiting = tasks.spawn(() => {
				tasks.wait(1);
				isDone = true;
			});
			tasks.cancel(waiting);
			expect(coroutine.status(waiting)).to.equal("dead");
			world.wait(2);
			expect(isDone).to.equal(false);
		});
	});
};
