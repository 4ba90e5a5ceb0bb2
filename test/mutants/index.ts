import { builds } from "./builds";
import { dropIn } from "./dropIn";
import { edits } from "./edits";
import { escrow } from "./escrow";
import { leaving } from "./leaving";
import { lifetimeData } from "./lifetimeData";
import { lifetimes } from "./lifetimes";
import { underLoad } from "./load";
import { locks } from "./locks";
import { messages } from "./messages";
import { Load, RuleMutant } from "./mutant";
import { outages } from "./outages";
import { presence } from "./presence";
import { rejoining } from "./rejoining";
import { freezeHoles } from "./freezeHoles";
import { freezes } from "./freezes";
import { largeLogs } from "./largeLogs";
import { shareWith } from "./shareWith";
import { wal } from "./wal";
import { trades } from "./trades";
import { transactions } from "./transactions";
import { undone } from "./undone";
import { redoRecords } from "./redoRecords";
import { writes } from "./writes";

/** At least one for every numbered rule of the protocol, and one for each rule of tails that a spec can notice. */
export const ruleMutants: ReadonlyArray<RuleMutant> = [
	...writes,
	...locks,
	...presence,
	...rejoining,
	...trades,
	...transactions,
	...leaving,
	...wal,
	...largeLogs,
	...freezes,
	...freezeHoles,
	...outages,
	...underLoad,
	...builds,
	...messages,
	...shareWith,
	...edits,
	...undone,
	...redoRecords,
	...dropIn,
	...escrow,
	...lifetimes,
	...lifetimeData,
];

/** Breaks a place by the mutant of this name, before any other module of it is loaded. */
export function breakRule(name: string, load: Load): void {
	const mutant = ruleMutants.find((each) => each.name === name);
	if (mutant === undefined) error(`there is no mutant "${name}"`, 0);
	mutant.breaks(load);
}
