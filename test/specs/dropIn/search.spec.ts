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

/** Seeds that would raise a false alarm but for an excuse or a replay, and why. */
const FALSE_ALARMS: ReadonlyArray<readonly [seeds: ReadonlyArray<number>, why: string]> = [
	[[54], "edits are lost, with a warning, if MemoryStore fails when the next server needs their tails"],
	[[3964, 3997], "Studio takes a crashed live server's lock, and warns that it cannot read the tail"],
	[[5690], "an offline edit warns that it cannot read a tail, and writes over it"],
	[[68050630], "the same, and a slow release stores that tail after the read"],
	[[1102, 1258, 27383], "an offline edit writes over what is stored after its read, on any library"],
	[[68300555], "the same for the effect of a message that is delivered after that read"],
	[[1041], "the original's player never got in, so the crash left no lock there"],
	[[4191], "the original had turned the player away before, so its next join met no session"],
	[[5061, 5213, 5276], "the original's offline edit has wiped the lock of a later session, which then crashed"],
	[[70123710], "the retry of the original's offline edit has wiped the lock of a later session"],
	[[25607], "only the original's offline edit came before the player, and wiped a lock that was stuck"],
	[[21799], "a crash 0.1 s after a leave cuts the release off, so the next join waits as after any crash"],
	[[67502745, 67502845, 67503066], "an edit that is too large for the tails waits for its failing save"],
	[[69704940, 69721243], "the same if the save gets through before the warning is due"],
	[[69706483, 69706772], "only the original's call has escaped an outage of its key"],
	[[69705827], "a join takes four calls of 15 s, where the original's takes two"],
	[[69705528], "a second edit that is too large for the tails waits for the minute since the first one's save"],
	[[69913180], "a load that the original had given up has unlocked its own server's session before the crash"],
	[[67503609], "a closing server's release waits for the key's quota, so the next join waits as after a crash"],
	[[69010429], "the same if the quota refuses that release, and the join polls its large record rarely"],
	[[69602201], "the original's abandoned load has ended a session whose server then crashes"],
	[[69610160], "a hop waits behind the saves of 1.5 MB that the original has lost in a crash"],
	[[69632841], "two servers begin to load a key in the same frame, and the abandoned load writes last"],
	[[69642888], "an offline edit's read of MemoryStore lags behind a leaver's last generation"],
	[[69650383], "a listener hears that its lock is gone, and changes Data three frames later"],
	[[68302031], "a server closes while its join waits for an autosave"],
	[[3006], "a receipt waits for a retry after a fault of the data store"],
	[[26191], "a receipt of ProfileService waits for an autosave, which comes at another moment"],
	[[8176], "a receipt waits out a fault that the original escapes only by luck, as a replay shows"],
	[[71320135], "a receipt's autosave falls into a minute of timeouts, which begins after the original's save"],
	[[70520755], "a load fails for 15 s, and then asks for the record after a newer one"],
	[[67500285], "a receipt is not confirmed, since Data grows beyond 4 MB a moment later"],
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

	for (const [seeds, why] of FALSE_ALARMS) it(`${why} [long]`, () => seeds.forEach(expectNoAlarm));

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
