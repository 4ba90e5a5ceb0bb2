import { transaction } from "../../../src";
import { LocklessHandle } from "../../../src/lockless/locklessHandle";
import { same } from "../assertions";
import { ANN, BOB, CAT, GUILD, Pets, playPets } from "../commits/petShop";
import { BUG } from "./bug";
import { coreOf } from "./inside";

export = () => {
	it("an impossible change of state in a transaction warns once, and ends that session alone", () => {
		playPets((shop, _, world) => {
			world.expectThreadErrors.push(BUG, "an invariant is broken");
			const [ann, bob] = [shop.of(ANN), shop.of(BOB)];
			const core = coreOf(bob);
			const methods = core.commits as unknown as { setPhase?: () => void };
			methods.setPhase = () => {
				methods.setPhase = undefined;
				core.dispatch({ kind: "landed" });
			};
			shop.start(() => transaction([ann, bob], (ctx) => ctx.edit(bob, (data) => (data.coins += 1))));
			world.wait(30);
			shop.pay(ANN);
			const saved = shop.start(() => ann.save().success);
			world.wait(60);
			const out = [ANN, BOB, CAT].filter((user) => !shop.of(user).active).join();
			same(
				`${shop.warned(BUG)} [${out}] ${saved.answer}`,
				`1 [${BOB}] true`,
				"warnings, who is out, and Ann's save",
			);
		});
	});

	it("an impossible change of state in a lockless profile warns once, and closes it without a write", () => {
		playPets((shop, _, world) => {
			world.expectThreadErrors.push(BUG, "an invariant is broken");
			const guild = shop.guild();
			const { shared } = guild as unknown as LocklessHandle<Pets>;
			shop.start(() => {
				guild.increment("coins", 1);
				shared.reserve();
				(shared as unknown as { dispatch(event: object): void }).dispatch({ kind: "reserve" });
			});
			world.wait(90);
			expect(`${shop.warned(BUG)} ${guild.active} ${shop.coins(GUILD)} ${shop.of(ANN).active}`).to.equal(
				"1 false 0 true",
			);
		});
	});
};
