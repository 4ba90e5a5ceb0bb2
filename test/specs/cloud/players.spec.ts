import { simulate, withServer } from "../../../kit/cloud/simulate";

export = () => {
	describe("players of a server", () => {
		it("a join fires PlayerAdded and shows in GetPlayers, and PlayerRemoving fires before the player is gone", () => {
			withServer({ switches: { deferredSignals: false } }, (server) => {
				const { players } = server.platform;
				const seen = new Array<string>();
				players.PlayerAdded.Connect((player) =>
					seen.push(`added ${player.UserId} of ${players.GetPlayers().size()}`),
				);
				players.PlayerRemoving.Connect((player) =>
					seen.push(`removing ${player.UserId} of ${players.GetPlayers().size()}`),
				);
				const player = server.join(7);
				expect(player.IsDescendantOf(players as unknown as Instance)).to.equal(true);
				server.leave(player);
				server.leave(player);
				expect(seen.join(", ")).to.equal("added 7 of 1, removing 7 of 1");
				expect(players.GetPlayers().size()).to.equal(0);
				expect(player.Parent).to.equal(undefined);
			});
		});

		it("a user who rejoins is a new Player, even while the old one's PlayerRemoving handler yields", () => {
			withServer({}, (server, world) => {
				let saved = false;
				server.platform.players.PlayerRemoving.Connect(() => {
					server.platform.task.wait(5);
					saved = true;
				});
				const first = server.join(7);
				server.leave(first);
				const second = server.join(7);
				expect(saved).to.equal(false);
				expect(first === second).to.equal(false);
				expect(first.Parent).to.equal(undefined);
				expect(second.Parent).to.be.ok();
				world.wait(6);
				expect(saved).to.equal(true);
			});
		});

		it("Kick records its message and disconnects a second later, so the code after it still runs", () => {
			withServer({}, (server, world) => {
				let removed = 0;
				server.platform.players.PlayerRemoving.Connect(() => (removed += 1));
				const player = server.join(7);
				server.run(() => {
					player.Kick("Please rejoin.");
					expect(player.Parent).to.be.ok();
				});
				expect(removed).to.equal(0);
				world.wait(1.1);
				player.Kick("again");
				world.wait(0.1);
				expect(removed).to.equal(1);
				expect(server.kicks.size()).to.equal(1);
				expect(server.kicks[0].message).to.equal("Please rejoin.");
				expect(server.kicks[0].userId).to.equal(7);
				expect(server.players().size()).to.equal(0);
			});
		});

		it("a kicked player who rejoins the same server at once replaces their old Player", () => {
			withServer({}, (server, world) => {
				const kicked = server.join(7);
				kicked.Kick();
				const back = server.join(7);
				expect(kicked.Parent).to.equal(undefined);
				world.wait(2);
				expect(server.players().size()).to.equal(1);
				expect(server.players()[0]).to.equal(back);
			});
		});

		it("a player who joined before a handler was connected is found only by GetPlayers", () => {
			withServer({}, (server) => {
				server.join(7);
				let added = 0;
				server.platform.players.PlayerAdded.Connect(() => (added += 1));
				expect(added).to.equal(0);
				expect(server.platform.players.GetPlayers().size()).to.equal(1);
			});
		});

		it("a user can join another server before the first one has removed them", () => {
			simulate({}, (world) => {
				const first = world.startServer();
				const second = world.startServer();
				const before = first.join(7);
				const after = second.join(7);
				expect(before.UserId).to.equal(after.UserId);
				first.leave(before);
				expect(second.players().size()).to.equal(1);
			});
		});
	});
};
