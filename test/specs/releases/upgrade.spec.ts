import { SeededRandom } from "../../../kit/cloud/random";
import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { Profile } from "../../../src/session/profile";
import { Generation, TAILS_NAME } from "../../../src/wal/generation";
import { must, same } from "../assertions";
import { SETTLE_SECONDS } from "../game";
import { Build } from "./builds";
import { DEFAULTS, Inventory, MixedGame, plus, sameData, withBuilds } from "./mixedGame";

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
	it("no coins or progress are lost as crashing servers alternate between the last release and the current one [long]", () => {
		for (const seed of $range(1, 6)) {
			simulate({ seed }, (world) => {
				const random = new SeededRandom(seed).fork("upgrade");
				const builds: Array<Build> = [
					"released",
					"today",
					"released",
					"today",
					"today",
					"released",
					"released",
				];
				builds.forEach((build, index) => playServer(world, build, random, index + 1));
			});
		}
	});

	it("the last release recovers scattered changes to array items from the current version's log", () => {
		withBuilds(["today", "released"], (fresh, old, world) => {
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
				return (world.services.memory.memory.inspect(TAILS_NAME, fresh.server.jobId)!.value as Generation).V;
			};
			same(levelUp(20), 1, "the form");
			fresh.server.crash();
			const { profile: back, seconds } = old.arrive(1);
			sameData(back?.data, profile.data);
			must(seconds < 15, `${seconds} s`);
		});
	});

	it("the last release recovers tables that were empty, or have been emptied, from the current version's log", () => {
		const full: Inventory = { coins: 1, pets: petsOf(3, 1), flags: { a: { b: 1 }, c: [1] } };
		const hollow: Inventory = { coins: 1, pets: [], flags: { a: {}, c: [] } };
		for (const [saved, played] of [
			[DEFAULTS, full],
			[full, DEFAULTS],
			[hollow, full],
			[full, hollow],
		]) {
			withBuilds(["today", "released"], (fresh, old, world) => {
				const { profile } = fresh.join();
				fresh.change(profile, () => saved);
				fresh.save(profile).unwrap();
				fresh.change(profile, () => played);
				world.wait(7);
				fresh.server.crash();
				sameData(old.join().profile.data, played);
				same(old.warned("[recovery_conflict]"), 0, "warnings");
			});
		}
	});
};
