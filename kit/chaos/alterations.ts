/** A value that a modified client sends in place of the original. */
export interface Alteration {
	/** The name that the trace shows. */
	readonly kind: string;
	readonly value: unknown;
	/**
	 * - `plausible`: a correct handler may accept it, which can disturb the later steps of the action.
	 * - `deceptive`: it is wrong, but passes type checks and lookups.
	 * - `malformed`: it has the wrong type, or names nothing that exists.
	 */
	readonly category: "plausible" | "deceptive" | "malformed";
}

/** What a modified client knows about the players. */
export interface Sender {
	readonly player: Player;
	/** The other players on the sender's server. */
	readonly others: ReadonlyArray<Player>;
	/** The user ids that the action has picked. Other numbers may equal a user id only by coincidence. */
	readonly targets: ReadonlySet<number>;
	/** What `dataOf` returns for the sender. */
	readonly data?: object;
}

/** Values of the same type that can take a value's place. */
interface Related {
	/** What another call had there, such as another player's item id. */
	readonly earlier?: defined;
	/** What the sender has passed to another remote or argument, such as the id of an item that is in use. */
	readonly elsewhere?: defined;
	/** Another id in the same list of the sender's data, such as an item that an honest client never offers. */
	readonly owned?: defined;
	/** Another argument of the call, or another entry of the same table. */
	readonly sibling?: defined;
}

/** Twice the `maxBytes` of the example game. A string near the DataStore's limit would slow the search. */
const LONG_STRING_BYTES = 200_000;
let longString: string | undefined;

const malformed = (kind: string, value: unknown): Alteration => ({ kind, value, category: "malformed" });
const deceptive = (kind: string, value: unknown): Alteration => ({ kind, value, category: "deceptive" });
const plausible = (kind: string, value: unknown): Alteration => ({ kind, value, category: "plausible" });

/** If `value` identifies a player by instance, user id or name, returns other players in the same form. */
function ofPlayer(value: defined, { player, others, targets }: Sender): Array<Alteration> {
	const idOf = (each: Player): defined =>
		typeIs(value, "number") ? each.UserId : typeIs(value, "string") ? each.Name : each;
	const isOwn = idOf(player) === value;
	if (!isOwn && !targets.has(value as number) && !others.some((each) => idOf(each) === value)) return [];
	const other = others.find((each) => idOf(each) !== value);
	// A number that the action has not picked as a user id may be a valid amount.
	const classify = typeIs(value, "number") && !targets.has(value) ? plausible : deceptive;
	return [
		...(isOwn ? [] : [classify("the sender", idOf(player))]),
		...(other === undefined ? [] : [plausible("another player", idOf(other))]),
	];
}

function ofNumber(value: number, { targets }: Sender): Array<Alteration> {
	// Halves add up without rounding errors, which would break a rule about a total.
	const common = [
		deceptive("a fraction", value + 0.5),
		deceptive("NaN", 0 / 0),
		malformed("a number as a string", tostring(value)),
	];
	// A correct game may send a gift to any user id, but the rules would miss one whose receiver never joins.
	if (targets.has(value)) return common;
	return [
		...common,
		// A mere change of sign would cancel out against the original.
		deceptive("a negative number", -100 * math.max(1, math.abs(value))),
		// Not infinite or huge, because a handler that loops up to the number would hang the search.
		plausible("a large number", value + 1000),
		plausible("zero", 0),
		plausible("minus one", -1),
		plausible("the next number", value + 1),
	];
}

function ofString(value: string): Array<Alteration> {
	longString ??= "x".rep(LONG_STRING_BYTES);
	return [
		malformed("invalid UTF-8", `${value}${string.char(255)}`),
		malformed("another letter case", value === value.upper() ? value.lower() : value.upper()),
		malformed("a trailing space", `${value} `),
		plausible("an empty string", ""),
		plausible("a long string", longString),
	];
}

/** Returns a table that reads like `instance` and its children, except that every number among them is zero. */
function imitationOf(instance: Instance): object {
	const fields: Record<string, unknown> = {};
	for (const child of instance.GetChildren()) {
		if (!child.IsA("ValueBase")) continue;
		const { Name, ClassName, Value } = child;
		fields[Name] = { Name, ClassName, Value: typeIs(Value, "number") ? 0 : Value };
	}
	if (instance.IsA("Player")) fields.UserId = instance.UserId;
	if (instance.IsA("ValueBase")) fields.Value = typeIs(instance.Value, "number") ? 0 : instance.Value;
	return { ...fields, Name: instance.Name, ClassName: instance.ClassName, Parent: instance.Parent };
}

function ofInstance(value: Instance): Array<Alteration> {
	const siblings = value.IsA("Player") ? [] : (value.Parent?.GetChildren() ?? []);
	const imitation = malformed("a table that imitates an instance", imitationOf(value));
	if (siblings.size() < 2) return [imitation];
	return [imitation, plausible("another instance", siblings[(siblings.indexOf(value) + 1) % siblings.size()])];
}

function ofTable(list: ReadonlyArray<defined>): Array<Alteration> {
	const empty = plausible("an empty table", {});
	if (list.isEmpty()) return next(list)[0] === undefined ? [] : [empty];
	return [empty, deceptive("an entry twice", [...list, list[0]])];
}

function ofType(value: defined, sender: Sender): Array<Alteration> {
	if (typeIs(value, "number")) return ofNumber(value, sender);
	if (typeIs(value, "string")) return ofString(value);
	if (typeIs(value, "boolean")) return [plausible("the opposite", !value)];
	if (typeIs(value, "Instance")) return ofInstance(value);
	if (typeIs(value, "Vector3")) return [deceptive("NaN", value.mul(0 / 0))];
	return typeIs(value, "table") ? ofTable(value as ReadonlyArray<defined>) : [];
}

/** Lists what a modified client may send instead of `value`. */
export function alterationsOf(
	value: defined,
	{ earlier, elsewhere, owned, sibling }: Related,
	sender: Sender,
): Array<Alteration> {
	const reused = [
		plausible("a value of an earlier call", earlier),
		plausible("a value sent elsewhere", elsewhere),
		plausible("another of the sender's ids", owned),
		plausible("one value twice", sibling),
	];
	return [
		...ofType(value, sender),
		...ofPlayer(value, sender),
		...reused.filter((each) => each.value !== undefined && !sender.targets.has(value as number)),
		plausible("a missing value", undefined),
		// No DataStore can store an instance.
		malformed("another type", typeIs(value, "Instance") ? true : sender.player),
	].filter((alteration) => alteration.value !== value);
}
