import { checkDot } from "../util/callStyle";

// Clients load this module too. Its strings are stored in records, so their format must not change.

/** The types that {@link toStored} accepts, in addition to `UDim` and `UDim2`. */
export type RobloxValue = Vector2 | Vector3 | CFrame | Color3 | BrickColor | DateTime | EnumItem;

/** A string that {@link toStored} created from a `T`. */
export type Stored<T> = string & { readonly _nominal_stored: T };

const KINDS = "a Vector2, Vector3, CFrame, Color3, BrickColor, UDim, UDim2, DateTime or enum item";
const NO_ROTATION = " 1 0 0 0 1 0 0 0 1";
/** A 32-bit float preserves any 6-digit decimal, and `%g` drops trailing zeros, so fewer need not be tried. */
const FEWEST_DIGITS = 6;

const scratch = buffer.create(4);

/** Returns the shortest decimal that parses back to `value` as a 32-bit float, which is what Roblox keeps. */
function shortest(value: number): string {
	if (value === 0) return "0";
	for (let digits = FEWEST_DIGITS; digits <= 9; digits++) {
		const text = `%.${digits}g`.format(value);
		buffer.writef32(scratch, 0, tonumber(text)!);
		if (buffer.readf32(scratch, 0) === value) return text;
	}
	return tostring(value);
}

/** Throws at the caller of `toStored`. */
function withNumbers(kind: string, ...numbers: Array<number>): string {
	if (numbers.some((each) => each - each !== 0))
		error(`Baton: toStored got a ${kind} with NaN or infinity; check values that a client sends`, 4);
	return `${kind} ${numbers.map(shortest).join(" ")}`;
}

function textOf(value: unknown): string {
	if (typeIs(value, "Vector3")) return withNumbers("Vector3", value.X, value.Y, value.Z);
	if (typeIs(value, "Vector2")) return withNumbers("Vector2", value.X, value.Y);
	// Offsets are 32-bit integers, which a 32-bit float cannot always hold, so they follow the scales.
	if (typeIs(value, "UDim")) return `${withNumbers("UDim", value.Scale)} ${value.Offset}`;
	if (typeIs(value, "UDim2"))
		return `${withNumbers("UDim2", value.X.Scale, value.Y.Scale)} ${value.X.Offset} ${value.Y.Offset}`;
	if (typeIs(value, "BrickColor")) return `BrickColor ${value.Number}`;
	if (typeIs(value, "DateTime")) return "DateTime %d".format(value.UnixTimestampMillis);
	if (typeIs(value, "EnumItem")) return tostring(value);
	if (typeIs(value, "CFrame")) {
		const text = withNumbers("CFrame", ...value.GetComponents());
		return text.sub(-NO_ROTATION.size()) === NO_ROTATION ? text.sub(1, -NO_ROTATION.size() - 1) : text;
	}
	if (!typeIs(value, "Color3")) error(`Baton: toStored takes ${KINDS}, not ${typeOf(value)}`, 3);
	const exact = withNumbers("Color3", value.R, value.G, value.B);
	// Hex cannot represent components outside 0 to 1.
	if (math.min(value.R, value.G, value.B) < 0 || math.max(value.R, value.G, value.B) > 1) return exact;
	const hex = value.ToHex();
	return Color3.fromHex(hex) === value ? `Color3 #${hex}` : exact;
}

/**
 * Encodes a Vector2, Vector3, CFrame, Color3, BrickColor, UDim, UDim2, DateTime or enum item as a string that can be
 * saved. {@link fromStored} decodes it to an equal value. Does not yield. Throws for any other value, and for one that
 * contains NaN or infinity.
 */
export function toStored<T extends RobloxValue | UDim | UDim2>(value: T): Stored<T> {
	checkDot(value, "Baton.toStored");
	return textOf(value) as Stored<T>;
}

/** Parses a string from `toStored`, or returns undefined. Roblox throws for an unknown enum item or invalid date. */
function valueOf(text: string): RobloxValue | UDim | UDim2 | undefined {
	const [group, item] = text.match("^Enum%.([%w_]+)%.([%w_]+)$");
	if (group !== undefined && item !== undefined) {
		const found = (Enum as unknown as Record<string, Record<string, unknown>>)[group][item];
		return typeIs(found, "EnumItem") ? found : undefined;
	}
	const [hex] = text.match("^Color3 #(%x%x%x%x%x%x)$");
	if (hex !== undefined) return Color3.fromHex(hex as string);
	const words = text.split(" ");
	const kind = words.shift();
	const numbers = words.mapFiltered((word) => tonumber(word));
	if (numbers.size() !== words.size() || numbers.some((each) => each - each !== 0)) return undefined;
	const [a, b, c, d] = numbers;
	switch (`${kind} ${numbers.size()}`) {
		case "Vector2 2":
			return new Vector2(a, b);
		case "Vector3 3":
			return new Vector3(a, b, c);
		case "Color3 3":
			return new Color3(a, b, c);
		case "UDim 2":
			return new UDim(a, b);
		case "UDim2 4":
			return new UDim2(a, c, b, d);
		case "CFrame 3":
		case "CFrame 12":
			return new CFrame(...(numbers as [number, number, number]));
		case "BrickColor 1":
			return new BrickColor(a as 1);
		case "DateTime 1":
			// eslint-disable-next-line no-restricted-globals -- it reads no clock
			return DateTime.fromUnixTimestampMillis(a);
	}
}

/**
 * Decodes a string from {@link toStored}. Does not yield. Throws for any other string, and for an enum item that Roblox
 * has removed, or renamed without keeping its former name.
 */
export function fromStored<T extends RobloxValue | UDim | UDim2>(stored: Stored<T>): T {
	checkDot(stored, "Baton.fromStored");
	if (!typeIs(stored, "string"))
		error(`Baton: fromStored takes a string that toStored made, not ${typeOf(stored)}`, 2);
	const [isOk, value] = pcall(valueOf, stored);
	if (isOk && value !== undefined) return value as T;
	error(
		`Baton: fromStored cannot read ${"%q".format(stored.sub(1, 60))}. It takes ` +
			`a string that toStored made from ${KINDS} that Roblox has`,
		2,
	);
}
