import { must } from "../assertions";
import { Follow, FOLLOWS } from "./follows";
import { CASTS, House, Outcome, Parties, Party, withParties } from "./parties";
import { Step, stepsOf } from "./steps";

/** Read on fresh servers, then written there: one outcome, nothing left on the records, and the answer was true. */
function finish(parties: Parties, fresh: ReadonlyArray<House>, follow: Follow, expected: Outcome | undefined): void {
	const seen = follow.run(parties, fresh);
	must(expected === undefined || seen === expected, `it was read as ${seen}, not as ${expected}`);
	for (const party of parties.cast) if (party.isLockless) fresh[0].flush(party);
	parties.world.wait(0.1);
	for (const house of fresh) house.close();
	parties.checkAnswer(parties.audit(seen));
}

function crash(cast: ReadonlyArray<Party>, step: Step, effect: "crashBefore" | "crashAfter", follow: Follow): void {
	withParties(cast, (parties, fresh, world) => {
		parties.fault({ ...step.where, durableOnly: true, effect });
		parties.start();
		if (step.isLater === true) {
			must(parties.answered().success, "it was not committed");
			parties.saveLater();
		}
		world.waitUntil(() => !parties.host.server.alive, 60);
		must(step.isLater === true || parties.answer === undefined, "the transaction has answered");
		finish(parties, fresh, follow, effect === "crashBefore" ? step.before : step.after);
	});
}

/** The host lives, and every answer of the step is lost once. */
function loseAnswer(cast: ReadonlyArray<Party>, step: Step, follow: Follow): void {
	withParties(cast, (parties, fresh, world) => {
		const lost = parties.fault({ ...step.where, durableOnly: true, count: 1, effect: "loseAnswer" });
		parties.start();
		const answer = parties.answered();
		must(
			answer.success && answer.value === "committed",
			`it answered ${answer.success ? answer.value : answer.error}`,
		);
		parties.saveLater();
		world.waitUntil(() => lost.hits === 1, 60);
		world.wait(5);
		parties.host.close();
		finish(parties, fresh, follow, "committed");
		const left = parties.markers();
		must(left.isEmpty() || step.where.op === "RemoveAsync", `${left.size()} markers are left`);
	});
}

/** The host lives, and from the step on its record is not reached for longer than any bound. */
function outage(
	cast: ReadonlyArray<Party>,
	step: Step,
	effect: "failBefore" | "loseAnswer" | "landLate",
	follow: Follow,
): void {
	withParties(cast, (parties, fresh, world) => {
		const { store, key, nth, op } = step.where;
		const first = parties.fault({ ...step.where, durableOnly: true, count: 1, effect, seconds: 50 });
		parties.fault({
			store,
			key,
			op,
			durableOnly: true,
			nth: (nth ?? 1) + 1,
			effect: "failBefore",
			until: world.now() + 40,
		});
		parties.start();
		world.waitUntil(() => first.hits > 0 || parties.answer !== undefined, 60);
		parties.answered();
		parties.saveLater();
		world.wait(1);
		const { answer } = parties;
		if (step.before === "committed")
			must(answer!.success, `a decided one answered ${!answer!.success ? answer!.error : ""}`);
		world.wait(120);
		parties.host.close();
		finish(parties, fresh, follow, undefined);
	});
}

// Rules 6.1 to 6.7: every durable step, every cast, every reader; none left out.
export = () => {
	for (const [name, cast] of CASTS) {
		for (const step of stepsOf(cast)) {
			describe(`${name}: the server crashes right before ${step.title}`, () => {
				for (const follow of FOLLOWS)
					it(`the transaction is atomic when ${follow.title}`, () =>
						crash(cast, step, "crashBefore", follow));
			});
			describe(`${name}: the server crashes right after ${step.title}`, () => {
				for (const follow of FOLLOWS)
					it(`the transaction is atomic when ${follow.title}`, () => crash(cast, step, "crashAfter", follow));
			});
			describe(`${name}: the response to ${step.title} is lost`, () => {
				for (const follow of FOLLOWS)
					it(`the transaction is atomic when ${follow.title}`, () => loseAnswer(cast, step, follow));
			});
			for (const effect of ["failBefore", "loseAnswer", "landLate"] as const) {
				describe(`${name}: ${step.title} times out (${effect})`, () => {
					const [first] = FOLLOWS;
					it(`the transaction is atomic when ${first.title}`, () => outage(cast, step, effect, first));
				});
			}
		}
	}
};
