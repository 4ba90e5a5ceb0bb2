import { Cloud } from "../../../kit/api";
import { expectText, thrownBy } from "../assertions";

/** A server with a driver of its own copy of Baton. */
function start() {
	const cloud = new Cloud({ services: "fast" });
	const server = cloud.startServer({ scripts: false });
	const baton = server.require<typeof import("../../../src")>("ServerScriptService/Baton/src");
	const driver = server.run(() => new baton.DataDriver({ name: "PlayerData", defaults: { coins: 5, deaths: 0 } }));
	server.run(() => driver.attach());
	const earn = (userId: number, coins: number): void => {
		server.run(() => driver.get(userId)!.edit((data) => (data.coins += coins)));
		cloud.wait(0.1);
	};
	return { cloud, server, baton, driver, earn };
}

export = () => {
	describe("client.replica", () => {
		it("shows that replicate passes the Player to its function only with withPlayer", () => {
			const { server, baton, driver } = start();
			server.run(() => {
				baton.replicate(driver, (_, player) => ({ user: player.UserId }), { withPlayer: true });
				baton.replicate(driver, (_, user = 0) => ({ user }), { name: "Without" });
			});
			const ann = server.join(4);
			expect(ann.replica("PlayerData").user).to.equal(4);
			expect(ann.replica("Without").user).to.equal(0);
		});

		it("returns what replicate sends, follows its changes, and starts again with each join", () => {
			const { cloud, server, baton, driver, earn } = start();
			server.run(() => baton.replicate(driver, ({ coins, deaths }) => ({ coins, ratio: 0 / deaths })));
			const [ann, bob] = [server.join(1), server.join(2)];
			const { coins, ratio } = ann.replica<{ coins: number; ratio: number }>("PlayerData");
			expect(coins).to.equal(5);
			expect(ratio !== ratio).to.equal(true);
			earn(1, 2);
			const before = cloud.now();
			expect(ann.replica("PlayerData").coins).to.equal(7);
			expect(cloud.now()).to.equal(before);
			expect(bob.replica("PlayerData").coins).to.equal(5);
			earn(1, 1);
			ann.hop(server);
			expect(ann.replica("PlayerData").coins).to.equal(8);
		});

		it("returns any player's data from a view for everybody", () => {
			const { cloud, server, baton, driver, earn } = start();
			server.run(() => {
				baton.replicate(driver, ({ coins }) => ({ coins }), { name: "Purses", to: "everybody" });
				baton.replicate(driver, ({ deaths }) => ({ deaths }));
			});
			const [ann, bob] = [server.join(1), server.join(2)];
			expect(ann.replica("Purses", bob).coins).to.equal(5);
			earn(2, 2);
			expect(`${ann.replica("Purses", bob).coins} ${ann.replica("Purses").coins}`).to.equal("7 5");
			bob.hop(server);
			expect(ann.replica("Purses", bob).coins).to.equal(7);
			thrownBy(() => ann.replica("PlayerData", bob), "its owner only");
			thrownBy(
				() => ann.replica("Purses", cloud.startServer({ scripts: false }).join(3)),
				"is not on the server",
			);
		});

		it("explains in its error why no replica has arrived", () => {
			const { cloud, server, baton, driver } = start();
			cloud.expectWarning("pick failed");
			server.run(() => baton.replicate(driver, () => error("no luck")));
			const ann = server.join(1, "Ann");
			thrownBy(() => ann.replica("Other", 2), 'Ann has no replica "Other" after 2 s', "has not called replicate");
			thrownBy(() => ann.replica("PlayerData", 2), "the function passed to replicate throws");
		});
	});

	it("leaderstats are current in onChanged, and come back after the game has renamed or removed them", () => {
		const { cloud, server, baton, driver, earn } = start();
		server.run(() => baton.leaderstats(driver, { Coins: ({ coins }) => coins }));
		const { player } = server.join(1);
		cloud.wait(2);
		const folder = () => player.FindFirstChild("leaderstats")!;
		const stat = () => folder().FindFirstChild("Coins") as NumberValue;
		const seen = new Array<number>();
		driver.get(1)!.onChanged.connect(() => seen.push(stat().Value));
		const mishaps = [() => {}, () => (folder().Name = "old"), () => stat().Destroy(), () => (stat().Name = "old")];
		for (const mishap of mishaps) {
			mishap();
			earn(1, 1);
		}
		expect(seen.join()).to.equal("6, 7, 8, 9");
	});

	describe("leaderstats, if the game has created its own value,", () => {
		/** Shows the coins to a player who has an instance of that class and name already. */
		function showIn(className: keyof CreatableInstances, stat: (coins: number) => number | string) {
			const { cloud, server, baton, driver, earn } = start();
			const folder = new server.globals.Instance("Folder", server.join(1).player);
			folder.Name = "leaderstats";
			const own = new server.globals.Instance(className, folder);
			own.Name = "Coins";
			server.run(() => baton.leaderstats(driver, { Coins: ({ coins }) => stat(coins) }));
			cloud.wait(2);
			earn(1, 2);
			const shown = folder.FindFirstChild("Coins") as ValueBase;
			return { isOwn: shown === own, shown, warnings: server.server.warnings };
		}

		for (const [className, value] of [
			["IntValue", 7],
			["StringValue", "7"],
		] as const) {
			it(`reuses the game's ${className}`, () => {
				const { isOwn, shown, warnings } = showIn(className, (coins) => coins);
				expect(isOwn).to.equal(true);
				expect(shown.Value).to.equal(value);
				expect(shown.FindFirstChild("Priority")).to.be.ok();
				expect(warnings.size()).to.equal(0);
			});
		}

		it("warns once if it must replace the game's value, but not for one that Baton created", () => {
			const { isOwn, shown, warnings } = showIn("IntValue", (coins) => (coins < 7 ? "few" : coins));
			expect(isOwn).to.equal(false);
			expect(shown.Value).to.equal(7);
			expect(warnings.size()).to.equal(1);
			expectText(warnings[0], "[leaderstat_replaced]", 'the IntValue "Coins"');
		});
	});
};
