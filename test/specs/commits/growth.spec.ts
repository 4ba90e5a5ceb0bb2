import { editing, LocklessProfile, trade, transaction } from "../../../src";
import { Transactable } from "../../../src/transaction/context";
import { ANN, answerOf, BOB, CAT, Pets, playPets } from "./petShop";

const PLOT = "x".rep(300000);

export = () => {
	for (const kind of ["trade", "transaction", "guild"] as const) {
		it(`rule E13: a commit (${kind}) that grows a record beyond its remaining write quota aborts without dropping edits`, () => {
			playPets((shop, other, world) => {
				const [ann, bob] = [shop.of(ANN), shop.of(BOB)];
				const builder = kind === "guild" ? shop.guild() : bob;
				const setPlot = shop.driver.message<string>("plot", (data, plot) => ({ ...data, plot }));
				const build = (plot: string) =>
					shop.run(() => {
						if (builder === bob) bob.edit((data) => (data.plot = plot));
						else (builder as LocklessProfile<Pets>).queue(setPlot, plot);
						builder.save().unwrap();
					});
				world.wait(70);
				// Flushes leave room for five copies, so a guild has to grow beyond its old size.
				const [max, grown] = kind === "guild" ? [8, PLOT.rep(4)] : [13, PLOT];
				for (let saves = 0; saves < max; saves++) build(`${PLOT}${saves}`);
				build("");
				const profiles: Array<Transactable<Pets>> = builder === bob ? [ann, bob] : [ann, bob, builder];
				const commit = shop.start(() =>
					answerOf(
						kind === "trade"
							? trade(
									ann,
									bob,
									editing((a, b) => {
										b.pets.push(a.pets.pop()!);
										b.plot = PLOT;
									}),
								)
							: transaction(profiles, (ctx) => {
									ctx.edit(ann, (data) => data.pets.clear());
									ctx.edit(bob, (data) => data.pets.push("dragon"));
									ctx.edit(builder, (data) => (data.plot = grown));
								}),
					),
				);
				world.wait(1);
				shop.give(BOB, CAT);
				shop.desert();
				expect(`${commit.answer} ${shop.warned("[edits_dropped]")}`).to.equal("aborted 0");
				expect(other.owners()).to.equal(`${ANN}`);
			});
		});
	}
};
