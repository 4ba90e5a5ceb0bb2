import { World } from "../cloud/world";

/** A warning of Baton. */
export interface Warning {
	/** The first sentence without keys, ids, numbers or cause, for grouping repeats. */
	readonly kind: string;
	/** The message without its traceback. */
	readonly text: string;
}

const PREFIX = "Baton: ";

function kindOf(text: string): string {
	const [plain] = text
		.sub(PREFIX.size() + 1)
		.gsub('%b""', "")[0]
		.gsub("[%x%-]*%d[%x%-]*", "0");
	return plain.gsub("[:%.] .*", "")[0];
}

/** The first warning of each kind that Baton has given in a game. */
export function warningsOf({ servers }: World): ReadonlyArray<Warning> {
	const found = new Array<Warning>();
	for (const { warnings } of servers) {
		for (const warning of warnings) {
			if (warning.sub(1, PREFIX.size()) !== PREFIX) continue;
			const [text] = warning.split("\n");
			const kind = kindOf(text);
			if (!found.some((each) => each.kind === kind)) found.push({ kind, text });
		}
	}
	return found;
}
