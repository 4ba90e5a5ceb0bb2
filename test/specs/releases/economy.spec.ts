import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { Escrow, Stock } from "../../../src";
import { ROSTER_NAME } from "../../../src/wal/roster";
import { must, same } from "../assertions";
import { ANN, BOB, CAT, PetShop, playPets } from "../commits/petShop";
import { SETTLE_SECONDS } from "../game";
import { ESCROW_RELEASES } from "./builds";
import { Build, Inventory, MixedGame, plus, sameData, withBuilds } from "./mixedGame";

const SWORDS = 6;

/** A game with a bank, and a limited sword that costs 10 coins. */
class Market extends MixedGame {
	public readonly deposit: Escrow<Inventory, number, true>;
	public readonly sword: Stock<Inventory, number>;
	private readonly banked: () => number;

	public constructor(world: World, build: Build) {
		super(world, build);
		const banks = this.run(() => this.newDriver({ name: "Banks", defaults: { coins: 0, pets: [], flags: {} } }));
		const paying = {
			take: (data: { coins: number }, coins: number) => {
				data.coins -= coins;
				return coins;
			},
			refund: (data: { coins: number }, coins: number) => {
				data.coins += coins;
			},
		};
		this.deposit = this.baton.escrow(this.driver, banks, "deposit", {
			...paying,
			decide: (bank, coins) => {
				bank.coins += coins;
				return true;
			},
			give: (data) => {
				data.flags.deposits = ((data.flags.deposits as number | undefined) ?? 0) + 1;
			},
		});
		this.sword = this.baton.stock(this.driver, "Sword", {
			...paying,
			count: SWORDS,
			shards: 2,
			give: (data, _, serial) => {
				data.pets.push({ name: "sword", level: serial });
			},
		});
		this.banked = () => banks.peek("Bank").unwrap()?.coins ?? 0;
		this.attach();
	}

	public inBank(): number {
		return this.run(this.banked);
	}
}

/**
 * Crashes the first server after each durable write of a request in turn. `outcome` tells what the second one finds once it
 * has settled the request: `refunded` up to some write, and `made` from then on.
 */
function crashAtEachWrite(
	[from, to]: readonly [Build, Build],
	request: (host: Market) => unknown,
	outcome: (host: Market, data: Inventory) => string,
	[refunded, made]: readonly [string, string],
): void {
	let outcomes = "";
	for (let [nth, hasCrashed] = [1, true]; hasCrashed; nth++) {
		simulate({}, (world) => {
			const [first, second] = [new Market(world, from), new Market(world, to)];
			const { server } = first;
			first.join();
			world.wait(SETTLE_SECONDS);
			world.faults.add({ service: "DataStore", server, durableOnly: true, nth, effect: "crashAfter" });
			first.start(() => request(first));
			world.wait(10);
			hasCrashed = !server.alive;
			if (!hasCrashed) server.crash();
			const { profile } = second.joinUntilIn();
			world.wait(30);
			const found = outcome(second, profile.data);
			outcomes += found === made ? "M" : found === refunded ? "R" : `(${found})`;
			second.release(profile).unwrap();
			same(second.record()!.Meta.Migrations.join(), "", `the mark of an open request, after write ${nth}`);
		});
	}
	must(outcomes.match("^R+MM+$")[0] !== undefined, `refunded and made, by write: ${outcomes}`);
}

export = () => {
	for (const release of ESCROW_RELEASES) {
		for (const builds of [[release, "today"] as const, ["today", release] as const]) {
			const [from, to] = builds;
			describe(`between Baton versions, from ${from} to ${to}`, () => {
				it("an escrow request is completed or refunded exactly once after a crash at any write [long]", () => {
					crashAtEachWrite(
						builds,
						(host) => host.deposit.run(host.driver.get(7)!, "Bank", 10),
						(host, { coins, flags }) => `${coins} ${host.inBank()} ${flags.deposits}`,
						["100 0 nil", "90 10 1"],
					);
				});

				it("a unit of a stock is sold or refunded once, wherever its server crashes [long]", () => {
					crashAtEachWrite(
						builds,
						(host) => host.sword.run(host.driver.get(7)!, 10),
						(host, { coins, pets }) =>
							`${coins} ${pets.size()} ${host.run(() => host.sword.left()).unwrap()}`,
						[`100 0 ${SWORDS}`, `90 1 ${SWORDS - 1}`],
					);
				});

				it("the next server completes an open escrow request of a player who changes servers", () => {
					simulate({}, (world) => {
						const [first, second] = [new Market(world, from), new Market(world, to)];
						const { player, profile } = first.join();
						world.wait(SETTLE_SECONDS);
						const { server } = first;
						world.faults.add({ service: "DataStore", store: "Banks", server, effect: "hang", lands: true });
						first.start(() => first.deposit.run(profile, "Bank", 10));
						world.wait(3);
						server.leave(player);
						const back = second.join().profile;
						world.wait(10);
						sameData([back.data.coins, back.data.flags.deposits, second.inBank()], [90, 1, 10]);
					});
				});

				it("a rejected message that was kept in its sender's record is delivered exactly once", () => {
					const releaseOf = (build: Build) => (build === "today" ? undefined : build);
					playPets(
						(unused, first, world) => {
							unused.desert();
							for (const user of [ANN, BOB, CAT]) first.join(user);
							first.setInbox(true);
							const commit = first.begin("send");
							first.give(BOB, CAT);
							same(first.answer(commit), "committed", "the answer");
							first.desert();
							same(first.kept(), 1, "the kept messages");
							first.setInbox(false);
							const second = new PetShop(world, {}, releaseOf(to));
							same(second.owners(), `${CAT}`, "who has the dragon");
							world.wait(100);
							same(`${second.tips()} ${second.kept()}`, "1 0", "tips and kept messages");
						},
						{ release: releaseOf(from) },
					);
				});

				it("a crashed server's changes are saved and its cleanup finishes, even if ListKeysAsync fails [long]", () => {
					withBuilds(builds, (first, second, world) => {
						world.faults.add({ service: "DataStore", op: "ListKeysAsync", effect: "failBefore" });
						const isListed = () =>
							world.dataStores.orderedValues(ROSTER_NAME, "global").has(first.server.jobId);
						first.change(first.join().profile, (data) => plus(data, 9));
						world.wait(10);
						first.server.crash();
						sameData([first.coins(), isListed()], [100, true]);
						world.wait(1800);
						sameData([second.coins(), isListed(), second.lock()], [109, false]);
					});
				});
			});
		}

		it(`concurrent escrows and stock sales on version ${release} and the current one conserve coins and serials`, () => {
			simulate({ switches: { strictConflicts: true } }, (world) => {
				const hosts = [new Market(world, release), new Market(world, "today")];
				const guests = [1, 2, 3, 4, 5, 6, 7, 8].map((user) => {
					const host = hosts[user % 2];
					return { host, profile: host.join(user).profile };
				});
				const started = guests.map(({ host, profile }) =>
					host.start(() => [
						host.deposit.run(profile, "Bank", 5).unwrap(),
						host.sword.run(profile, 10).unwrap(),
					]),
				);
				world.waitUntil(() => started.every(({ answer }) => answer !== undefined), 120);
				const serials = guests.mapFiltered(({ profile }) => profile.data.pets[0]?.level).sort();
				const coins = guests.reduce((sum, { profile }) => sum + profile.data.coins, 0);
				sameData(serials, [1, 2, 3, 4, 5, 6]);
				sameData([coins, hosts[0].inBank(), hosts[1].inBank()], [800 - 40 - 10 * SWORDS, 40, 40]);
			});
		});
	}
};
