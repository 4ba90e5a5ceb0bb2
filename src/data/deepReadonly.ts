type Leaf = string | number | boolean | undefined | buffer | thread | Callback;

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
			: T extends object
				? { readonly [K in keyof T]: DeepReadonly<T[K]> }
				: T;
