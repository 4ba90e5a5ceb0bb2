import { measureCrowd } from "../../../bench/sharedKey";
import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { LINES_MAP } from "../../../src/lockless/lockQueue";
import { must, textOf } from "../assertions";
import { Payers } from "./payers";

/** Four servers begin to pay a second apart, and the first one's marker takes 4 s. */
function withLine(before: (world: World) => void, body: (hosts: ReadonlyArray<Payers>, order: Array<number>) => void) {
	simulate({}, (world) => {
		const hosts = [1, 2, 3, 4].map((user) => new Payers(world, [user]));
		const order = new Array<number>();
		before(world);
		hosts[0].fault({ store: "CKMarkers", effect: "delay", stage: "arrive", seconds: 4, count: 1 });
		hosts.forEach((host, index) => {
			host.deposit(0, { after: () => order.push(index) > 0 });
			world.wait(1);
		});
		body(hosts, order);
	});
}

export = () => {
	it("20 players of one server all commit to one lockless key, 95 % within 5 s", () => {
		const figures = measureCrowd({ servers: 1, players: 20 }, 2);
		must(figures.committed === 20 && figures.p95 <= 5, textOf(figures));
	});

	it("200 players on 10 servers commit within 25 s [long]", () => {
		const figures = measureCrowd({ servers: 10, players: 20 }, 2);
		must(figures.committed === 200 && figures.longest <= 25, textOf(figures));
	});

	it("10 servers that commit continuously take turns, and none gets busy [long]", () => {
		const figures = measureCrowd({ servers: 10, players: 1, seconds: 120 }, 2);
		must(figures.failed === 0 && figures.longest <= 30 && figures.updates <= 8, textOf(figures));
	});

	it("back-to-back transactions on a key do not starve another server's flush and transaction", () => {
		simulate({ profile: "live" }, (world) => {
			const [hog, other] = [1, 2].map((user) => new Payers(world, [user]));
			const [mine, theirs] = [hog.bank(), other.bank()];
			hog.start(() => {
				for (let count = 0; count < 30; count++) hog.pay(hog.purses[0], mine).unwrap();
			});
			world.wait(10);
			const since = world.now();
			other.run(() => theirs.increment("coins", 1)).unwrap();
			other.save(theirs).unwrap();
			other.deposit(0);
			expect(other.answers()).to.equal("committed");
			must(world.now() - since < 15, `it took ${world.now() - since} s`);
		});
	});

	it("servers get the key in arrival order, and one that crashes in the queue is skipped", () => {
		withLine(
			() => {},
			([, crashing, third, fourth], order) => {
				crashing.server.crash();
				const since = third.world.now();
				expect(`${third.answers()} ${fourth.answers()}`).to.equal("committed committed");
				expect(order.join(" ")).to.equal("0 2 3");
				must(third.world.now() - since < 8, "they waited too long");
			},
		);
	});

	it("one server warns when 50 servers contend for a key [long]", () => {
		simulate({}, (world) => {
			const hosts = table.create(50, 0).map(() => new Payers(world, []));
			hosts[0].fault({ key: "Bank", op: "UpdateAsync", nth: 2, effect: "delay", stage: "arrive", seconds: 5 });
			for (const host of hosts) {
				host.deposit(undefined);
				world.wait(0.06);
			}
			world.wait(1);
			expect(hosts.filter((host) => host.warned("50 servers write") > 0).size()).to.equal(1);
		});
	});

	for (const effect of ["failBefore", "loseAnswer", "hang"] as const) {
		it(`all transactions commit if the MemoryStore queue fails (${effect})`, () => {
			withLine(
				(world) => world.faults.add({ service: "MemoryStore", store: LINES_MAP, effect }),
				(hosts) => {
					for (const host of hosts) expect(host.answers()).to.equal("committed");
					expect(hosts[0].bankCoins()).to.equal(140);
				},
			);
		});
	}
};
