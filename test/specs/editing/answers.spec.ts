import { SeededRandom } from "../../../kit/cloud/random";
import { simulate } from "../../../kit/cloud/simulate";
import { same, textOf } from "../assertions";
import { Data, Deeds, Kind, KINDS, Meaning, Stage } from "./answerKinds";

type Answer = (stage: Stage, data: Data) => unknown;

const copy: Answer = (_, data) => ({ ...data, isCopy: true });

const ANSWERS: ReadonlyArray<[name: string, meaning: Meaning, answer: Answer]> = [
	["true", "yes", () => true],
	["a resolved Promise of true", "yes", () => Promise.resolve(true)],
	["nothing", "nothing", () => {}],
	["nil, nil", "nothing", () => $tuple(undefined, undefined)],
	["a number", "number", () => 5],
	["false", "no", () => false],
	["nil with a reason", "no", () => $tuple(undefined, "not enough")],
	["NotProcessedYet", "no", () => Enum.ProductPurchaseDecision.NotProcessedYet],
	["{ success = false }", "no", () => ({ success: false })],
	["a resolved Promise of false", "no", () => Promise.resolve(false)],
	["a string", "text", () => "not enough"],
	["a table", "text", () => ({ reason: "not enough" })],
	["a changed copy", "copy", copy],
	["a throw", "failure", () => error("broken")],
	["a yield", "failure", (stage) => stage.game.server.task.wait(1)],
	["a pending Promise", "failure", () => new Promise(() => {})],
	["a rejected Promise", "failure", () => Promise.reject("broken")],
];

/** The games for each kind of function and each answer. */
const SEEDS = 5;

function drawDeeds(random: SeededRandom, { can }: Kind): Deeds {
	const draw = (deed: keyof Deeds): boolean => random.chance(0.5) && can.includes(deed);
	return {
		writes: random.chance(0.6),
		other: random.chance(0.4),
		rejected: random.chance(0.15),
		helper: draw("helper"),
		partner: draw("partner"),
		offline: draw("offline"),
	};
}

/** Returns what `Stage.stored` must find if these deeds have taken effect once. */
function effectOf({ writes, helper, partner, other }: Deeds): string {
	return [writes, helper, partner, other].map((deed) => (deed ? 1 : 0)).join();
}

function playOne(kind: Kind, meaning: Meaning, answer: Answer, deeds: Deeds, isFixed: boolean): void {
	simulate({}, (world) => {
		const stage = new Stage(world, deeds, answer);
		const told = kind.call(stage);
		same(told, kind.told(meaning, deeds), "what the caller is told");
		// A product that returns true instead of its data has no writes.
		if (told === "applied" && kind.returnsData && meaning !== "copy") deeds.writes = false;
		const isRetried = isFixed && kind.retry !== undefined;
		if (isRetried && told !== "applied") {
			stage.answer = kind.returnsData ? copy : () => {};
			deeds.rejected = false;
		}
		for (const _ of $range(1, 2)) kind.retry?.(stage);
		const wanted = told === "applied" || isRetried ? effectOf(deeds) : "0, 0, 0, 0";
		same(stage.stored(kind.key), wanted, "what is stored");
	});
}

export = () => {
	for (const [what, kind] of pairs(KINDS)) {
		it(`rule E31: with any answer, the change of ${what} is whole or absent, as reported, and is paid once`, () => {
			for (const [name, meaning, answer] of ANSWERS) {
				const random = new SeededRandom(1).fork(`${what} ${name}`);
				for (const seed of $range(1, SEEDS)) {
					const deeds = drawDeeds(random, kind);
					const given = textOf(deeds);
					const [isOk, problem] = pcall(playOne, kind, meaning, answer, deeds, seed % 2 === 0);
					if (!isOk) error(`for ${name} and ${given}: ${problem}`, 0);
				}
			}
		});
	}
};
