import { SeededRandom } from "../../../kit/cloud/random";
import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { Profile } from "../../../src/session/profile";
import { Generation, TAILS_NAME } from "../../../src/wal/generation";
import { must, same } from "../assertions";
import { SETTLE_SECONDS } from "../game";
import { ESCROW_RELEASES, RECENT_RELEASES } from "./builds";
import { Build, Inventory, MixedGame, plus, sameData, withBuilds } from "./mixedGame";

const USERS = [1, 2, 3, 4];

const petsOf = (count: number, level: number): Inventory["pets"] =>
	new Array<number>(count, 0).map((_, index) => ({ name: `a pet with a long name, number ${index}`, level }));

/** Players give, trade, pay a bank under ids and level up pets, with default options, until their server crashes or closes. */
function playServer(world: World, build: Build, random: SeededRandom, round: number): void {
	const host = new MixedGame(world, build).attach();
	const since = world.now();
	const profiles = USERS.map((user) => host.coming(user)).map(
		(each) => each.wait().profile ?? error(`${each.wait().cause}`),
	);
	must(world.now() - since < 20, `round ${round} on ${build}: the players have waited for ${world.now() - since} s`);
	const bank = host.bank();
	const coins = profiles.reduce((sum, { data }) => sum + data.coins, 0);
	same(coins + host.bankCoins(), 500, `all coins in round ${round}`);
	for (const { data } of profiles) same(data.pets[0]?.level ?? 0, round - 1, `the level in round ${round}`);
	world.wait(SETTLE_SECONDS);
	const pick = (): Profile<Inventory> => profiles[random.integer(0, USERS.size() - 1)];
	// With 200 pets the tails go to the spill.
	const pets = petsOf(random.chance(0.5) ? 20 : 200, round);
	for (const profile of profiles) host.change(profile, (data) => ({ ...data, pets }));
	const [giver, taker] = [pick(), pick()];
	host.run(() => {
		giver.update((data) => plus(data, -3));
		taker.update((data) => plus(data, 3));
	});
	world.wait(5);
	const [first, second] = profiles;
	const payers = [profiles[2], profiles[3]];
	host.start(() => host.baton.trade(first, second, (a, b) => [plus(a, -1), plus(b, 1)]));
	for (const payer of payers) {
		host.start(() =>
			host.driver.transaction([payer, bank], ([a, b]) => [plus(a, -2), plus(b, 2)], {
				id: `${round} ${payer.key}`,
			}),
		);
	}
	world.wait(random.between(0, 0.8));
	if (random.chance(0.8)) host.server.crash();
	else host.server.shutdown();
}

export = () => {
	for (const release of RECENT_RELEASES) {
		it(`no coins or progress are lost as crashing servers alternate between version ${release} and the current one [long]`, () => {
			for (const seed of $range(1, 6)) {
				simulate({ seed }, (world) => {
					const random = new SeededRandom(seed).fork("upgrade");
					const builds: Array<Build> = [release, "today", release, "today", "today", release, release];
					builds.forEach((build, index) => playServer(world, build, random, index + 1));
				});
			}
		});
	}

	it("version 47c3ce2 saves a crashed current server's changes, and a current server then finishes the cleanup [long]", () => {
		withBuilds(["today", "47c3ce2"], (fresh, old, world) => {
			fresh.change(fresh.join().profile, (data) => plus(data, 9));
			world.wait(5);
			fresh.server.crash();
			world.wait(1500);
			sameData([old.coins(), old.lock()], [109]);
			new MixedGame(world, "today").attach();
			world.wait(120);
			same(world.dataStores.orderedValues("CKServers", "global").has(fresh.server.jobId), false, "on the roster");
		});
	});

	for (const release of ESCROW_RELEASES) {
		it(`version ${release} recovers scattered changes to array items from the current version's log`, () => {
			withBuilds(["today", release], (fresh, old, world) => {
				const [{ profile }] = USERS.map((user) => fresh.join(user));
				fresh.change(profile, (data) => ({ ...data, pets: petsOf(60, 1) }));
				fresh.save(profile).unwrap();
				const levelUp = (count: number) => {
					fresh.change(profile, (data) => ({
						...data,
						pets: data.pets.map((pet, index) =>
							index % 3 === 0 && index < 3 * count ? { ...pet, level: 2 } : pet,
						),
					}));
					world.wait(4);
					return (world.services.memory.memory.inspect(TAILS_NAME, fresh.server.jobId)!.value as Generation)
						.V;
				};
				same(levelUp(20), 1, "the form");
				fresh.server.crash();
				const { profile: back, seconds } = old.arrive(1);
				sameData(back?.data, profile.data);
				must(seconds < 15, `${seconds} s`);
			});
		});
	}

	it("with tails: false, version 70559e7 can commit on a lockless key after a current server crashes at any write [long]", () => {
		for (const nth of $range(1, 14)) {
			simulate({}, (world) => {
				const fresh = new MixedGame(world, "today", { tails: false }).attach();
				const old = new MixedGame(world, "70559e7").attach();
				const [payers, bank] = [[1, 2, 3].map((user) => fresh.join(user).profile), fresh.bank()];
				const { server } = fresh;
				world.faults.add({ service: "DataStore", server, durableOnly: true, nth, effect: "crashAfter" });
				payers.forEach((payer, index) =>
					fresh.start(() =>
						fresh.driver.transaction([payer, bank], ([a, b]) => [plus(a, -2), plus(b, 2)], {
							id: `${index}`,
						}),
					),
				);
				world.wait(70);
				const [{ profile }, oldBank] = [old.join(), old.bank()];
				same(old.run(() => old.pay(profile, oldBank)).unwrap(), "committed", `after write ${nth}`);
			});
		}
	});
};
