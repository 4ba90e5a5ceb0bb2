import { Api } from "../../simulation/differential/apis";
import { compare, dropInOf, playDifferential } from "../../simulation/differential/differentialSeed";
import { Action, drawProgram, KEYS, Program } from "../../simulation/differential/program";
import { expectText, same } from "../assertions";
import { boot } from "../host";

const [key] = KEYS;
const ACTIONS: ReadonlyArray<Action> = [
	{ kind: "join", key, slot: 0, leaves: true },
	{ kind: "buy", key, variant: 0 },
	{ kind: "message", key, slot: 1 },
	{ kind: "earn", key, variant: 0 },
];

/** Ways to spoil a library, and the alarm that each must raise. */
const SPOILED: ReadonlyArray<
	readonly [alarm: string, spoil: (api: Api, pause: (seconds: number) => void) => Partial<Api>]
> = [
	["", () => ({})],
	["loads message twice", ({ send }) => ({ send: (to, id) => send(to, id) && send(to, id) })],
	["is confirmed before it is stored", () => ({ send: () => true })],
	[
		"join waits longer",
		({ open }, pause) => ({
			open: (of, cancel) => {
				if (cancel === undefined) pause(10);
				return open(of, cancel);
			},
		}),
	],
	[
		"join is rejected",
		({ open }) => ({ open: (of, cancel) => (cancel === undefined ? undefined : open(of, cancel)) }),
	],
	["nobody gets in", ({ open }) => ({ open: (of, cancel) => (cancel === undefined ? open(of, cancel) : undefined) })],
	[
		"buy does not return",
		({ open }, pause) => ({
			open: (of, cancel) => ({
				...open(of, cancel)!,
				confirm: () => {
					pause(1000);
					return false;
				},
			}),
		}),
	],
	[
		"buy is granted before it is stored",
		({ open }) => ({ open: (of, cancel) => ({ ...open(of, cancel)!, confirm: () => true }) }),
	],
];

/** The specs play the programs up to this seed, but for those with megabytes, which take minutes here. */
const SEEDS = 40;

function expectNoAlarm(seed: number): void {
	const { failure } = playDifferential(seed, boot);
	if (failure !== undefined)
		error(`${failure}\nAgain: npm run simulate -- --game differential --seed ${seed} --trace`);
}

export = () => {
	for (const seed of $range(1, SEEDS)) {
		if (drawProgram(seed).steps.some(({ kind }) => kind === "large")) continue;
		it(`the drop-in is no worse than the original library in random game ${seed} [long]`, () =>
			expectNoAlarm(seed));
	}

	for (const [alarm, spoil] of SPOILED) {
		it(`the comparison with the original library reports ${alarm === "" ? "nothing for a correct drop-in" : `"${alarm}" for a drop-in with that bug`} [long]`, () => {
			const steps = ACTIONS.map((action) => ({ ...action, id: action.kind, gap: 1 }));
			const traits = { profile: "live", cancels: false, hasStudio: false, hasOutside: false } as const;
			const program: Program = { ...traits, library: "ProfileStore", steps };
			const { alarms } = compare(program, 1, boot, (server) => {
				const api = dropInOf(program)(server);
				return { ...api, ...spoil(api, (seconds) => server.task.wait(seconds)) };
			});
			const said = alarms.map(({ name }) => name).join("; ");
			if (alarm === "") same(said, "", "the alarms");
			else expectText(said, alarm);
		});
	}
};
