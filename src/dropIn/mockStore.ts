import { copyOf } from "./copy";
import { KeyInfo, Platform, Store, TransformReturn } from "./core";

/** The `DataStore` methods that sessions use. */
export type KeyValueStore = Pick<Store, "GetAsync" | "UpdateAsync" | "RemoveAsync">;
export type MockEntry = LuaTuple<[value: unknown, info: KeyInfo | undefined]>;
export type RawTransform = (value: unknown, info: KeyInfo | undefined) => TransformReturn;

/**
 * The in-memory DataStore behind `Mock`. Unlike the memory backend, it returns a `KeyInfo`, and each call yields for a
 * frame.
 */
export class MockStore implements KeyValueStore {
	private readonly entries = new Map<string, { readonly value: unknown; readonly info: KeyInfo }>();
	private writes = 0;

	public constructor(private readonly platform: Platform) {}

	public GetAsync(key: string): MockEntry {
		this.platform.task.wait();
		const entry = this.entries.get(key);
		return $tuple(copyOf(entry?.value), entry?.info);
	}

	public UpdateAsync(key: string, transform: RawTransform): MockEntry {
		const [stored, before] = this.GetAsync(key);
		const [value, userIds = [], metadata = {}] = transform(stored, before);
		if (value === undefined) return $tuple(undefined, undefined);
		const now = math.floor(this.platform.time() * 1000);
		const tags = copyOf({ userIds, metadata });
		const info: KeyInfo = {
			CreatedTime: before?.CreatedTime ?? now,
			UpdatedTime: now,
			Version: string.format("%010d", ++this.writes),
			GetUserIds(): Array<number> {
				return copyOf(tags.userIds);
			},
			GetMetadata(): object {
				return copyOf(tags.metadata);
			},
		};
		this.entries.set(key, { value: copyOf(value), info });
		return $tuple(copyOf(value), info);
	}

	public RemoveAsync(key: string): MockEntry {
		const [value, info] = this.GetAsync(key);
		this.entries.delete(key);
		return $tuple(value, info);
	}
}
