import { crashCases } from "./crash";
import { dropCases } from "./drop";
import { foundationCases } from "./foundation";
import { handoffCases } from "./handoff";
import { impatientCases } from "./impatient";
import { petCases } from "./petGame";
import { reachCases } from "./reach";
import { receiptCases } from "./receipt";
import { Scenario } from "./scenario";
import { tradeCases } from "./trade";
import { transactionCases } from "./transaction";

/** Every scenario, in the order in which `npm start` prints them. */
export const cases: ReadonlyArray<Scenario> = [
	...foundationCases,
	...handoffCases,
	...crashCases,
	...petCases,
	...tradeCases,
	...impatientCases,
	...transactionCases,
	...dropCases,
	...receiptCases,
	...reachCases,
];
