import { crash, FATES, loseAnswer, outage, together } from "./crashes";
import { FOLLOWS, SIDES, sibling } from "./traders";
import { WRITES } from "./writes";

// Interrupts a trade at every write, and checks that both players get the same outcome.
export = () => {
	const elsewhere = FOLLOWS.filter((follow) => follow.needsHost !== true);
	for (const step of WRITES) {
		describe(`the server crashes right before ${step.title}`, () => {
			for (const follow of elsewhere) {
				it(`the trade is atomic when loading ${follow.title}`, () =>
					crash(step, "crashBefore", step.before, follow));
			}
		});
		describe(`the server crashes right after ${step.title}`, () => {
			for (const follow of elsewhere) {
				it(`the trade is atomic when loading ${follow.title}`, () =>
					crash(step, "crashAfter", step.after, follow));
			}
		});
		describe(`the response to ${step.title} is lost`, () => {
			for (const follow of FOLLOWS)
				it(`the trade is atomic when loading ${follow.title}`, () => loseAnswer(step, follow));
		});
		for (const effect of ["failBefore", "loseAnswer", "landLate"] as const) {
			describe(`rule 5.7: ${step.title} times out (${effect})`, () => {
				for (const follow of FOLLOWS)
					it(`the trade is atomic when loading ${follow.title}`, () => outage(step, effect, follow));
			});
		}
	}
	for (const [nth, title] of [
		[1, "prepares"],
		[2, "settles"],
	] as const) {
		for (const side of SIDES) {
			for (const fate of ["landed", "lost"] as const) {
				describe(`the server crashes with both ${title} in flight, ${side}'s ${fate}`, () => {
					for (const other of FATES) {
						for (const follow of elsewhere) {
							it(`${sibling(side)}'s ${other}: the trade is atomic when loading ${follow.title}`, () =>
								together(nth, { A: fate, B: fate, [sibling(side)]: other }, follow));
						}
					}
				});
			}
		}
	}
};
