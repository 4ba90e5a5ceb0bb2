import { stepTo, unstorable } from "../data/check/unstorable";
import { fold } from "../data/fold";
import { DataGate } from "../record/dataGate";
import { Err, err } from "../result";

// Profiles take the data for these types from `this`. With their own `T`, a generic profile would fit no other type.

/** The top-level fields that `T` always has: what `set` takes. */
export type FieldOf<T> = { [K in keyof T]-?: undefined extends T[K] ? never : K }[keyof T] & string;

/** Those that hold a number: what `increment` takes. */
export type NumberFieldOf<T> = { [K in keyof T]-?: T[K] extends number ? K : never }[keyof T] & string;

const UNKNOWN = `is not a top-level field. Check its spelling and "defaults"; for a nested or optional field, use edit`;

type Fields = Map<string, unknown>;

/** A change of one top-level field. Nothing here yields. */
export class FieldChange {
	/** Checks the arguments of the public call `what`. Throws at its caller. */
	public constructor(
		receiver: unknown,
		public readonly what: "profile.increment" | "profile.set",
		public readonly field: string,
		private readonly value: unknown,
	) {
		if (!typeIs(receiver, "table")) error(`Baton: call it with a colon, as in ${what.gsub("%.", ":")[0]}(...)`, 4);
		if (!typeIs(field, "string"))
			error(`Baton: ${what} needs the name of a top-level field, not ${typeOf(field)}. For others, use edit`, 4);
		if (what === "profile.increment" && !typeIs(value, "number"))
			error(`Baton: ${what} needs a number to add to "${field}", not ${typeOf(value)}`, 4);
		// The caller may go on changing its own.
		if (typeIs(value, "table")) this.value = fold(value, undefined, new Map());
		else if (typeIs(value, "buffer")) this.value = buffer.fromstring(buffer.tostring(value));
	}

	/** The reported error, if it does not fit the game's `data`. */
	public refusal(
		gate: Pick<DataGate<object>, "defaults" | "refusal" | "refusals">,
		key: string,
		data: object,
	): Err | undefined {
		const problem = this.problemWith(data as Fields, gate.defaults as Fields);
		if (problem === undefined) return undefined;
		const path = `data${stepTo(this.field)}`;
		return err(gate.refusals.report(gate.refusal(key, { text: `${path} ${problem}`, path }).error));
	}

	/** The data after it. Throws if a stored field that it adds to is no number. Pure. */
	public appliedTo<D>(data: D): D {
		const { field, value } = this;
		const old = (data as Fields).get(field);
		let made = value;
		if (this.what === "profile.increment") {
			if (old !== undefined && !typeIs(old, "number")) error(`data${stepTo(field)} is no number`, 0);
			made = this.valueAfter(old);
		} else if (typeIs(value, "table") && typeIs(old, "table")) made = fold(value, old, new Map());
		if (made === old) return data;
		return table.clone(data as Fields).set(field, made) as D;
	}

	/** The field's new value. For an increment, `old` must be a number or undefined. Pure. */
	public valueAfter(old: unknown): unknown {
		return this.what === "profile.increment"
			? ((old as number | undefined) ?? 0) + (this.value as number)
			: this.value;
	}

	private problemWith(data: Fields, defaults: Fields): string | undefined {
		const { what, field, value } = this;
		// A lockless profile that was never fetched would find that out only at its flush.
		if (typeIs(value, "number") && value - value !== 0) return unstorable(value);
		const own = data.get(field);
		const model = own ?? defaults.get(field);
		if (model === undefined) {
			// Data without defaults are a map, whose keys the game makes.
			return defaults.isEmpty() ? undefined : UNKNOWN;
		}
		if (type(model) === type(value)) return undefined;
		// A field may go back to the type of its default, where `false` stands for nothing. A map's key may go.
		const fallback = defaults.get(field);
		const fits = value === undefined ? defaults.isEmpty() : fallback === false || type(fallback) === type(value);
		if (what === "profile.set" && fits) return undefined;
		return what === "profile.set"
			? `is a ${typeOf(model)}, not ${typeOf(value)}. Convert the value, or use edit if the type is meant to change`
			: `is a ${typeOf(model)}, so nothing can be added to it`;
	}
}
