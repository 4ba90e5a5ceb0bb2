import { crashCases } from "./crash";
import { dropCases } from "./drop";
import { foundationCases } from "./foundation";
import { handoffCases } from "./handoff";
import { impatientCases } from "./impatient";
import { petCases } from "./petGame";
import { reachCases } from "./reach";
import { receiptCases } from "./receipt";
import { StoryCase } from "./story";
import { tradeCases } from "./trade";
import { transactionCases } from "./transaction";

/** Every case of the story, in the order of telling. */
export const cases: ReadonlyArray<StoryCase> = [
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
