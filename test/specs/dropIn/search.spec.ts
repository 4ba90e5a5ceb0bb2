import { Api } from "../../simulation/differential/apis";
import { compare, dropInOf, playDifferential } from "../../simulation/differential/differentialSeed";
import { Action, drawProgram, KEYS, Program } from "../../simulation/differential/program";
import { expectText, same } from "../assertions";
import { boot } from "../sharing/scene";

const [key] = KEYS;
const ACTIONS: ReadonlyArray<Action> = [
	{ kind: "join", key, slot: 0, leaves: true },
	{ kind: "buy", key, variant: 0 },
	{ kind: "message", key, slot: 1 },
	{ kind: "earn", key, variant: 0 },
	{ kind: "leave", key },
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
		"buy is granted before it is stored",
		({ open }) => ({ open: (of, cancel) => ({ ...open(of, cancel)!, confirm: () => true }) }),
	],
];

/** `npm test` plays the programs up to this seed, but for those with megabytes, which take minutes here. */
const SEEDS = 40;

/** Seeds whose alarm was false, and why. The search allows each of these cases since. */
const FALSE_ALARMS: ReadonlyArray<readonly [seeds: ReadonlyArray<number>, why: string]> = [
	[[5], "an admin who adds again after a lost answer doubles on any library; the fault missed the original's write"],
	[[54], "a gift is parted, with a warning, if MemoryStore fails between the joins of its two players"],
	[[75, 78], "with fast services only ProfileService's pause between writes keeps what a listener writes late"],
	[[113], "a crash cuts an unconfirmed save short, which the original had made one round trip sooner"],
	[[1041], "the original's player never got in, so the crash left no lock there"],
	[[1063, 1258], "an offline edit writes over a message or edit of the same second, on any library"],
	[[1102, 1428], "an offline edit writes over what a session has changed during its read, on any library"],
	[
		[3006, 3184, 3318, 3430, 6535],
		"a fault that the original's save escapes by a moment hits the drop-in's second write",
	],
	[[3052, 3391], "without tails, an autosave parts a gift on any library, and the drop-in's come sooner"],
	[[3964, 3997], "Studio takes a crashed live server's lock, and warns that it cannot read the tail"],
	[[4191], "the original had turned the player away before, so its next join met no session"],
	[[4991], "a Save stores a price without its house on any library; the crash came before the original's write"],
	[[5061, 5213, 5276], "the original's offline edit has wiped the lock of a later session, which then crashed"],
	[[5463], "without messages, ProfileStore's holder heard of the join only by a save that was under way"],
	[[5690], "an offline edit warns that it cannot read a tail, and writes over that half of a gift"],
	[[6043], "with an OnSave listener a Save parts a gift on any library; the original's failed on broken text"],
	[[8033], "the save for a message stores a price without its house on any library; the original's came just before"],
	[[8176], "a join that a slow store has put off moves a second write into a fault that the original escapes"],
	[[21799], "a crash 0.1 s after a leave cuts the release off, so the next join waits as after any crash"],
	[[25607], "only the original's offline edit came before the player, and wiped a lock that was stuck"],
	[
		[26191],
		"an autosave fails on both libraries, and the tail has the price that it would have stored without its house",
	],
	[[27383], "without tails, an offline edit reads 0.3 s after a leave, before the release's second write"],
	[[1279], "without messages a holder on ProfileService's API hears of a join at its next autosave"],
];

/** Seeds that have found a fault, and what has to hold. */
const FAULTS: ReadonlyArray<readonly [seeds: ReadonlyArray<number>, what: string]> = [
	[[1312, 1328], "a holder that no message reaches is asked through MemoryStore"],
	[[2015, 2089], "a play test makes no autosaves of its own, which could part a gift"],
	[[3181], "a server that could not subscribe tries again soon"],
	[[3426], "ProfileService's API gives a silent holder a minute"],
	[[3594], "a Save is tried at once, also after failures"],
	[[8171], "the save for a message is tried at once, and no pause between tries is longer than the original's"],
	[[9454], "without scans between saves, a global update waits for an autosave, as with ProfileService"],
	[[20083, 20187], "a slow store's answers are waited for, where new tries would take as long"],
	[[21065], "an offline edit spares a session that has begun between its read and its write"],
	[[26833], "late changes that the next try has stored need no further write"],
	[[2289], "a load that has got its lock does not take it once more by a late try"],
];

function expectNoAlarm(seed: number): void {
	const { failure } = playDifferential(seed, boot!);
	if (failure !== undefined)
		error(`${failure}\nAgain: npm run simulate -- --game differential --seed ${seed} --trace`);
}

export = () => {
	if (boot === undefined) return;

	for (const seed of $range(1, SEEDS)) {
		if (drawProgram(seed).steps.some(({ kind }) => kind === "large")) continue;
		it(`the drop-in is no worse than its original in program ${seed} [long]`, () => expectNoAlarm(seed));
	}

	for (const [seeds, why] of [...FAULTS, ...FALSE_ALARMS]) it(`${why} [long]`, () => seeds.forEach(expectNoAlarm));

	for (const [alarm, spoil] of SPOILED) {
		it(`the differential judge says "${alarm}" of a library that does so [long]`, () => {
			const steps = ACTIONS.map((action) => ({ ...action, id: action.kind, gap: 1 }));
			const traits = { profile: "live", cancels: false, hasStudio: false, hasOutside: false } as const;
			const program: Program = { ...traits, library: "ProfileStore", steps };
			const { alarms } = compare(program, 1, boot!, (server) => {
				const api = dropInOf(program)(server);
				return { ...api, ...spoil(api, (seconds) => server.task.wait(seconds)) };
			});
			const said = alarms.map(({ name }) => name).join("; ");
			if (alarm === "") same(said, "", "the alarms");
			else expectText(said, alarm);
		});
	}
};
