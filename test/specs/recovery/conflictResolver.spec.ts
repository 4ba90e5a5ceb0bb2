import { partsOf } from "../../../src/driver/dataDriver";
import { BatonError } from "../../../src/errors";
import { Obstacle } from "../../../src/record/admission";
import { TxOutcome } from "../../../src/record/shape";
import { StoredLock } from "../../../src/record/types";
import { ConflictResolver } from "../../../src/recovery/conflictResolver";
import { KeyMemory, AttemptFacts, Purpose } from "../../../src/recovery/request";
import { err, ok } from "../../../src/result";
import { KEY, play } from "../game";

const LOCK: StoredLock = { JobId: "other", Token: "token", Turn: 1, Seq: 0, Time: 0 };
const PENDING: Obstacle = { keep: "pending", pending: { Id: "tx", Data: {}, Migrations: [], JobId: "other" } };
const HELD: Obstacle = { keep: "held", lock: LOCK, needsStoreTime: false, needsPresence: false };
const LOST_TRADE: Obstacle = { keep: "pointer", pointer: { Key: "CKTxn_gone", Token: "trade" } };

interface Case {
	readonly purpose: Purpose;
	/** What each try meets, before the last one goes through. */
	readonly tries: ReadonlyArray<Obstacle | "no answer">;
	readonly marker?: TxOutcome;
	/** Each pause, then what the last try knew or the error, then the marker. */
	readonly expected: string;
}

const CASES: ReadonlyArray<readonly [name: string, Case]> = [
	["waits after a failed request", { purpose: "load", tries: ["no answer"], expected: "wait, through" }],
	["waits for a held lock", { purpose: "load", tries: [HELD], expected: "wait, through" }],
	[
		"retries at once to take an orphan lock, but waits if it finds that lock again",
		{
			purpose: "load",
			tries: [
				{ keep: "orphan", lock: LOCK },
				{ keep: "orphan", lock: LOCK },
			],
			expected: "at once, wait, through token",
		},
	],
	[
		"a load aborts an undecided transaction",
		{ purpose: "load", tries: [PENDING], expected: "at once, through aborted, marker aborted" },
	],
	[
		"a sweep aborts an undecided transaction",
		{ purpose: "sweep", tries: [PENDING], expected: "at once, through aborted, marker aborted" },
	],
	["a flush waits for an undecided transaction", { purpose: "flush", tries: [PENDING], expected: "wait, through" }],
	[
		"a peek treats an undecided transaction as aborted, without writing its marker",
		{ purpose: "peek", tries: [PENDING], expected: "at once, through aborted" },
	],
	[
		"a load follows a committed marker",
		{
			purpose: "load",
			tries: [PENDING],
			marker: "committed",
			expected: "at once, through committed, marker committed",
		},
	],
	[
		"a peek retries once if a trade's journal is missing",
		{ purpose: "peek", tries: [LOST_TRADE], expected: "at once, through" },
	],
	[
		"a peek returns unresolved_transaction if the journal is missing twice",
		{ purpose: "peek", tries: [LOST_TRADE, LOST_TRADE], expected: "at once, unresolved_transaction" },
	],
	[
		"fails on an invalid record",
		{ purpose: "load", tries: [{ keep: "invalid", reason: "a string" }], expected: "invalid_record" },
	],
];

export = () => {
	for (const [name, { purpose, tries, marker, expected }] of CASES) {
		it(name, () => {
			play((lobby) =>
				lobby.run(() => {
					const { context } = partsOf(lobby.driver);
					if (marker !== undefined) context.markers.decide("tx", marker).unwrap();
					const seen = new Array<string>();
					const left = [...tries];
					const resolver = new ConflictResolver(context, {
						key: KEY,
						purpose,
						memory: new KeyMemory(context),
						token: "",
						pause: (_, { atOnce }) => {
							seen.push(atOnce ? "at once" : "wait");
							return undefined;
						},
					});
					const result = resolver.run<AttemptFacts>((known) => {
						const met = left.shift();
						if (met === "no answer") return err(new BatonError("roblox", met));
						return ok(met !== undefined ? { obstacle: met } : { through: known });
					});
					const learned = result.success
						? (result.value.takeOrphan ?? result.value.decided?.[0]?.outcome)
						: undefined;
					seen.push(
						result.success ? `through${learned !== undefined ? ` ${learned}` : ""}` : result.error.type,
					);
					const stored = context.markers.read("tx").unwrap();
					if (stored !== undefined) seen.push(`marker ${stored}`);
					expect(seen.join(", ")).to.equal(expected);
				}),
			);
		});
	}
};
