import { playLife, RARE_STATES } from "../../simulation/lifetimes/lifeSeed";
import { boot } from "../host";

export = () => {
	it("random lives of a game keep every rule, and reach every rare state [long]", () => {
		const missed = new Set(RARE_STATES);
		for (let seed = 1; seed <= 20; seed++) {
			const { failure, counts } = playLife(seed, boot);
			if (failure !== undefined)
				error(`${failure}\nAgain: npm run simulate -- --lifetimes --seed ${seed} --trace`, 0);
			for (const [what, times] of counts) if (times > 0) missed.delete(what);
		}
		expect([...missed].join()).to.equal("");
	});

	it("a seed plays the same life again [long]", () => {
		expect(playLife(3, boot).trace() === playLife(3, boot).trace()).to.equal(true);
	});
};
