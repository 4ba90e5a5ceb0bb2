import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { Profile } from "../../../src";
import { must, same } from "../assertions";
import { KEY, recordWith, SETTLE_SECONDS, STORE } from "../game";
import { Build } from "../releases/builds";
import { crashAtEachWrite, DEFAULTS, Inventory, MixedGame, plus, withBuilds } from "../releases/mixedGame";

const PAYEE = "Player_8";

/** A pet takes 26 bytes. */
function withPets(count: number): Inventory {
	return { ...DEFAULTS, pets: table.create(count, 0).map(() => ({ name: "Cat", level: 1 })) };
}

function withPlot(megabytes: number): Inventory {
	return { ...DEFAULTS, flags: { plot: string.rep("x", megabytes * 1e6) } };
}

function sell(host: MixedGame, payer: Profile<Inventory>, payee: Profile<Inventory>) {
	return host.baton.trade(payer, payee, (mine, yours) => [plus(mine, -10), plus(yours, 10)]);
}

function hasUsedJournal(world: World): boolean {
	return world.trace.select({ store: STORE }).some(({ key, wrote }) => wrote && key!.sub(1, 7) !== "Player_");
}

/** Returns a function that gives the longest JSON text that the server has encoded since this call. */
function watchEncoding({ server }: MixedGame): () => number {
	const http = server.platform.http as unknown as { JSONEncode: (own: unknown, value: unknown) => string };
	const encode = http.JSONEncode;
	let longest = 0;
	http.JSONEncode = (own, value) => {
		const text = encode(own, value);
		longest = math.max(longest, text.size());
		return text;
	};
	return () => longest;
}

/** The payee's data on both sides of the limit. */
const SIDES: ReadonlyArray<[name: string, data: () => Inventory, isSmall: boolean]> = [
	["16 KB of text", () => withPlot(0.016), true],
	["101 KB of text", () => withPlot(0.101), false],
	["100 pets", () => withPets(100), true],
	["2,000 pets", () => withPets(2000), false],
];

const BUILDS: ReadonlyArray<readonly [Build, Build]> = [
	["today", "today"],
	["today", "released"],
	["released", "today"],
];

export = () => {
	for (const [name, data, isSmall] of SIDES) {
		describe(`a trade with ${name}`, () => {
			it(`uses a ${isSmall ? "journal" : "marker"}, and encodes no profile to choose`, () =>
				simulate({ profile: "near" }, (world) => {
					world.store(STORE).set(PAYEE, recordWith(data()));
					const host = new MixedGame(world, "today").attach();
					const [payer, payee] = [7, 8].map((user) => host.join(user).profile);
					// A session's first write measures its data, for the key's quota.
					host.change(payee, (mine) => plus(mine, 1));
					host.save(payee).unwrap();
					world.wait(SETTLE_SECONDS);
					const [longest, since] = [watchEncoding(host), world.now()];
					host.run(() => sell(host, payer, payee)).unwrap();
					same(hasUsedJournal(world), isSmall, "the use of a journal");
					const writes = world.trace.select({ service: "DataStore", since }).filter(({ wrote }) => wrote);
					same(writes.size(), isSmall ? 6 : 3, "the writes before the answer");
					must(world.now() - since < (isSmall ? 1.1 : 0.65), `it took ${world.now() - since} s`);
					must(longest() < 2000, `${longest()} bytes were encoded`);
				}));

			for (const builds of BUILDS) {
				it(`is whole after a crash at each write (${builds.join(", then ")}) [long]`, () =>
					crashAtEachWrite(
						builds,
						(host, payer) => {
							host.world.store(STORE).set(PAYEE, recordWith(data()));
							const payee = host.join(8).profile;
							return () => sell(host, payer, payee);
						},
						(host) => host.joinUntilIn(8).profile.data.coins,
					));
			}
		});
	}

	for (const [before, after, usesJournal] of [
		[3.9, 0.4, true],
		[3.9, 0.1, false],
		[3, 0.9, false],
	] as const) {
		for (const builds of BUILDS) {
			it(`a trade shrinks ${before} MB to ${after} MB (${builds.join(", then ")}) [long]`, () =>
				withBuilds(builds, (host, other, world) => {
					world.store(STORE).set(KEY, recordWith(withPlot(before)));
					world.wait(61);
					const [payer, payee] = [7, 8].map((user) => host.join(user).profile);
					world.wait(61);
					const traded = host.run(() =>
						host.baton.trade(payer, payee, (_, yours) => [plus(withPlot(after), -10), plus(yours, 10)]),
					);
					same(traded.unwrap(), "committed", "the result");
					same(hasUsedJournal(world), usesJournal, "the use of a journal");
					host.server.crash();
					const coins = [7, 8].map((user) => other.joinUntilIn(user, 900).profile.data.coins);
					same(coins.join(" "), "90 110", "the coins");
				}));
		}
	}
};
