type Leaf = string | number | boolean | undefined | buffer | thread | Callback;

/**
 * Classifies a list `T` of `V`, because a mapped type only suits tuples. It expands an array's items immediately, which
 * never ends for a recursive type. It also maps the methods of a branded array, such as `Array<V> & { _list?: [V] }`.
 */
export type ListKind<T, V> =
	{ [K in keyof T]: 0 } extends ReadonlyArray<unknown> ? (Array<V> extends T ? "array" : "tuple") : "branded";

/**
 * `T` with every field readonly, at any depth. This is the type of `profile.data`, which you change through `edit` or
 * `update`.
 */
export type DeepReadonly<T> = T extends Leaf
	? T
	: T extends ReadonlyMap<infer K, infer V>
		? ReadonlyMap<K, DeepReadonly<V>>
		: T extends ReadonlySet<infer V>
			? ReadonlySet<V>
			: T extends ReadonlyArray<infer V>
				? ListKind<T, V> extends "array"
					? ReadonlyArray<DeepReadonly<V>>
					: { readonly [K in keyof T]: DeepReadonly<T[K]> }
				: T extends object
					? { readonly [K in keyof T]: DeepReadonly<T[K]> }
					: T;
