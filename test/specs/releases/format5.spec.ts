import { Journal, RobloxValue, Stored } from "../../../src";
import { same } from "../assertions";
import { playPets } from "../commits/petShop";
import { ENDS, finish, getStuck, state, WHOLE } from "../commits/stuckShop";
import { STORE } from "../game";
import { REDO_RELEASES } from "./builds";
import { Build, plus, withBuilds } from "./mixedGame";

const JOURNAL_PREFIX = "CKTxn_";

const PAIRS: ReadonlyArray<readonly [Build, Build]> = [
	...REDO_RELEASES.map((release) => [release, "today"] as const),
	...REDO_RELEASES.map((release) => ["today", release] as const),
];

export = () => {
	for (const builds of PAIRS) {
		const releaseOf = (build: Build) => (build === "today" ? undefined : build);

		describe(`version ${builds[1]} reads what version ${builds[0]} has stored`, () => {
			for (const kind of ["trade", "transaction", "purchase"] as const) {
				for (const ending of ENDS) {
					it(`the redo record of a stuck ${kind}, after a ${ending}`, () => {
						playPets(
							(shop, other) => {
								getStuck(shop, kind);
								finish(shop, ending);
								same(state(other, kind), WHOLE, "the data");
							},
							{ shopRelease: releaseOf(builds[0]), release: releaseOf(builds[1]) },
						);
					});
				}
			}

			for (const stage of ["Preparing", "Committed"] as const) {
				it(`a trade's journal whose first write was retried, after a crash in the state ${stage}`, () => {
					withBuilds(builds, (writer, reader, world) => {
						const [a, b] = [writer.join(7).profile, writer.join(8).profile];
						world.wait(10);
						const store = world.store(STORE);
						const isReached = () =>
							store.keys().some((key) => {
								const { Try, State } = store.get<Partial<Journal>>(key)!;
								return (
									Try === 2 &&
									State === stage &&
									writer.record()?.Meta.PendingTransaction !== undefined
								);
							});
						world.faults.add({
							service: "DataStore",
							keyPrefix: JOURNAL_PREFIX,
							count: 1,
							effect: "loseAnswer",
						});
						// A slow second prepare keeps the journal undecided for long enough to crash in that state.
						writer.fault({ key: "Player_8", effect: "delay", seconds: 3 });
						writer.start(() => writer.baton.trade(a, b, (x, y) => [plus(x, -10), plus(y, 10)]));
						world.waitUntil(isReached, 60);
						writer.server.crash();
						const coins = [7, 8].map((user) => reader.joinUntilIn(user, 900).profile.data.coins);
						same(coins.join(","), stage === "Committed" ? "90,110" : "100,100", "the coins");
					});
				});
			}

			it("vectors, CFrames, colors, DateTimes and enum items encoded by toStored", () => {
				const values: ReadonlyArray<RobloxValue> = [
					new Vector2(0.1, -2),
					new Vector3(1, 2.5, 1e20),
					new CFrame(1, 2, 3),
					CFrame.Angles(0.1, 0.2, 0.3),
					Color3.fromRGB(255, 128, 7),
					new Color3(0.5, 2, 0),
					new BrickColor("Bright red"),
					// eslint-disable-next-line no-restricted-globals -- this constructor does not read the clock
					DateTime.fromUnixTimestampMillis(1767225600123),
					Enum.Material.Wood,
				];
				withBuilds(builds, (writer, reader) => {
					const written = values.map((value) => writer.baton.toStored(value));
					writer.change(writer.join().profile, (data) => ({ ...data, flags: { written } }));
					writer.server.shutdown();
					const read = reader.join().profile.data.flags.written as ReadonlyArray<Stored<RobloxValue>>;
					values.forEach((value, index) => same(reader.baton.fromStored(read[index]), value, written[index]));
				});
			});
		});
	}
};
