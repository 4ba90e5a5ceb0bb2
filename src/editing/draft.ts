import { ListKind } from "../data/deepReadonly";

type DraftFields<T> = { -readonly [K in keyof T]: Draft<T[K]> };

/** A deeply writable version of `T`. The function of `edit` receives the data with this type. */
export type Draft<T> = T extends string | number | boolean | undefined | buffer
	? T
	: T extends ReadonlyMap<infer K, infer V>
		? Map<K, Draft<V>>
		: T extends ReadonlySet<infer V>
			? Set<V>
			: T extends ReadonlyArray<infer V>
				? ListKind<T, V> extends "array"
					? Array<Draft<V>>
					: ListKind<T, V> extends "tuple"
						? DraftFields<T>
						: Array<Draft<V>> & DraftFields<Pick<T, Exclude<keyof T, keyof Array<V>>>>
				: T extends object
					? { -readonly [K in keyof T]: Draft<T[K]> }
					: T;
