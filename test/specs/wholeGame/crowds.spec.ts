import { httpBackend } from "../../../src";
import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { same } from "../assertions";
import { RecordServer } from "../backend/recordServer";
import { recordWith, SETTLE_SECONDS, STORE } from "../game";
import { Plot, Town } from "../wal/town";

const URL = "https://data.example.com/v1";
const HTTP = { backend: httpBackend({ url: URL }) };

/** Throws if a server exceeds its 500 web requests a minute. */
function overHttp(players: number, body: (town: Town, world: World) => void): void {
	simulate({ profile: "live" }, (world) => {
		world.services.web.serve(URL, new RecordServer().handle);
		const town = new Town(world, players, HTTP);
		world.wait(3 * SETTLE_SECONDS);
		body(town, world);
		same(world.trace.count({ service: "Http", outcome: "failed" }), 0, "the number of refused requests");
	});
}

export = () => {
	it("with httpBackend, 70 players of a crashed server rejoin within 14 s", () => {
		overHttp(70, (town, world) => {
			town.build(5);
			town.beat();
			const since = world.now();
			expect(town.crashed(HTTP).wealth()).to.equal("5");
			expect(world.now() - since <= 14).to.equal(true);
		});
	});

	it("with httpBackend, 70 players of a closing server rejoin within 5 s", () => {
		overHttp(70, (town, world) => {
			town.build(5);
			const since = world.now();
			town.start(() => town.server.shutdown());
			expect(new Town(world, 70, HTTP).wealth()).to.equal("5");
			expect(world.now() - since).to.be.near(0, 5);
		});
	});

	it("with httpBackend, early saves that shrink the log leave enough requests for joins [long]", () => {
		overHttp(50, (town, world) => {
			for (let coins = 1; coins <= 25; coins++) {
				town.build(coins, 6000);
				world.wait(3);
			}
			expect(town.arrive(99).seconds < 2).to.equal(true);
		});
	});

	it("the log keeps up on a new server whose players edit right after their large records are migrated [long]", () => {
		for (const joinsAt of [0, 2.7])
			simulate({ profile: "live" }, (world) => {
				const migrate = (data: unknown) => ({ ...(data as Plot), coins: 2 });
				const town = new Town(world, 0, { migrations: [{ name: "double", migrate }] });
				world.wait(joinsAt);
				for (const user of $range(1, 30)) {
					const isNew = user % 10 === 0;
					if (!isNew)
						world
							.store(STORE)
							.set(`Player_${user}`, recordWith({ coins: 1, building: string.rep("b", 100000) }));
					town.start(() => {
						const profile = town.driver.waitForProfile(town.server.join(user)).unwrap();
						town.profiles.push(profile);
						profile.edit((data) => (data.coins = 3)).unwrap();
						if (isNew) profile.save().unwrap();
					});
				}
				world.wait(6);
				expect(town.server.warnings.join()).to.equal("");
				expect(town.crashed({ migrations: [{ name: "double", migrate }] }).wealth()).to.equal("3");
			});
	});
};
