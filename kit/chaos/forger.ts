import { SeededRandom } from "../cloud/random";
import { Alteration, alterationsOf, Sender } from "./alterations";
import { idsBeside } from "./idsBeside";

/** A copy of a call's arguments in which one value is altered. */
export interface Forgery extends Alteration {
	/** The keys that lead to the altered value. */
	readonly path: string;
	readonly value: ReadonlyArray<defined>;
}

/** How many levels of tables are altered, counting the argument list. */
const MAX_DEPTH = 5;
/** How many entries of one table are altered, so that a large payload does not slow the search. */
const MAX_ENTRIES = 12;

/** Creates the forgeries of one game's remote calls. */
export class Forger {
	/** The last two distinct values that any player has sent, by path and type. */
	private readonly recent = new Map<string, readonly [latest: defined, previous?: defined]>();
	/** The last string that each user has sent at each path, by user id. */
	private readonly strings = new Map<number, Array<{ readonly path: string; readonly text: string }>>();

	public constructor(private readonly random: SeededRandom) {}

	/** Returns the forgeries of a call, in a repeatable order. Does not change `args`. */
	public forge(remote: string, args: ReadonlyArray<defined>, sender: Sender): Array<Forgery> {
		return this.copiesOf(args, remote, sender, 1);
	}

	private copiesOf(original: object, parent: string, sender: Sender, depth: number): Array<Forgery> {
		const entries = [...(original as ReadonlyMap<string | number, defined>)]
			.sort(([a], [b]) => tostring(a) < tostring(b))
			.filter((_, index) => index < MAX_ENTRIES);
		const copies = new Array<Forgery>();
		for (const [key, value] of entries) {
			const path = `${parent}/${key}`;
			const nested =
				typeIs(value, "table") && depth < MAX_DEPTH ? this.copiesOf(value, path, sender, depth + 1) : [];
			const sibling = entries.find(([, other]) => other !== value && typeOf(other) === typeOf(value))?.[1];
			const elsewhere = typeIs(value, "string") ? this.rememberString(path, value, sender) : undefined;
			const owned = this.otherId(path, value, sender);
			const related = { earlier: this.remember(path, value), elsewhere, owned, sibling };
			for (const altered of [...alterationsOf(value, related, sender), ...nested]) {
				const copy = table.clone(original) as Array<defined>;
				rawset(copy, key, altered.value);
				copies.push({ path, ...altered, value: copy });
			}
		}
		return copies;
	}

	/** Returns another id of the list in the sender's data that has `value`, if there is one. */
	private otherId(path: string, value: defined, { data }: Sender): defined | undefined {
		if (data === undefined || !(typeIs(value, "string") || typeIs(value, "number"))) return undefined;
		const ids = idsBeside(value, data);
		return ids[this.random.fork(`owned ${value} ${path}`).integer(0, ids.size() - 1)];
	}

	/** Records a string, and returns another that the user has sent. Strings of its length come first, as likely ids. */
	private rememberString(path: string, text: string, { player }: Sender): string | undefined {
		const sent = (this.strings.get(player.UserId) ?? []).filter((each) => each.path !== path);
		this.strings.set(player.UserId, [...sent, { path, text }]);
		const others = sent.map((each) => each.text).filter((other) => other !== text);
		const alike = others.filter((other) => other.size() === text.size());
		const choices = alike.isEmpty() ? others : alike;
		return choices[this.random.fork(`${text} ${path}`).integer(0, choices.size() - 1)];
	}

	/** Records a value, and returns a different one that was sent at the same path. */
	private remember(path: string, value: defined): defined | undefined {
		// An instance belongs to one server, so it must not be sent to another.
		if (!typeIs(value, "string") && !typeIs(value, "number")) return undefined;
		const key = `${path} ${typeOf(value)}`;
		const known = this.recent.get(key);
		if (known?.[0] === value) return known[1];
		this.recent.set(key, [value, known?.[0]]);
		return known?.[0];
	}
}
