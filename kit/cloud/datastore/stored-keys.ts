import { addColonHints } from "../colonHints";
import { DataStoreCloud, Shelf, WriteExtras } from "./cloud";
import { unpackStored } from "./json-copy";

/** What is known about a stored value. */
export interface StoredInfo {
	readonly version: string;
	/** Milliseconds on the store's clock. */
	readonly createdTime: number;
	readonly updatedTime: number;
	readonly userIds: ReadonlyArray<number>;
	readonly metadata: object;
	/** Bytes of JSON. */
	readonly bytes: number;
}

/** Direct access to a DataStore's contents from a spec. Calls take no time, and faults do not affect them. */
export class StoredKeys {
	private readonly shelf: Shelf;

	public constructor(
		private readonly cloud: DataStoreCloud,
		name: string,
		scope: string,
	) {
		this.shelf = cloud.shelf(name, scope);
	}

	/** A copy of the value, or undefined. */
	public get<T = unknown>(key: string): T | undefined {
		const version = this.shelf.keys.get(key)?.live();
		return version !== undefined ? (unpackStored(version.packed) as T) : undefined;
	}

	/** Stores a value, as an edit through Open Cloud does. */
	public set(key: string, value: unknown, extras: WriteExtras = {}): void {
		this.cloud.write(this.cloud.history(this.shelf, key), this.cloud.copier.pack(value), extras);
	}

	/** Stores an older version anew, as the Data Stores Manager of the Creator Dashboard does. */
	public revert(key: string, version: string): void {
		const history = this.cloud.history(this.shelf, key);
		const old = history.readable(this.cloud.now()).find(({ id }) => id === version);
		if (old === undefined || old.deleted)
			error(`${key} has no version ${version} to revert to. Pass a version that info returned.`, 3);
		this.cloud.write(history, old.packed, old);
	}

	public remove(key: string): void {
		this.cloud.remove(this.cloud.history(this.shelf, key));
	}

	public info(key: string): StoredInfo | undefined {
		const version = this.shelf.keys.get(key)?.live();
		if (version === undefined) return undefined;
		return {
			version: version.id,
			createdTime: version.createdTime,
			updatedTime: version.time,
			userIds: version.userIds,
			metadata: version.metadata,
			bytes: version.packed.bytes,
		};
	}

	/** The keys that hold something, in the order in which they were first used. */
	public keys(): Array<string> {
		return this.shelf.order.filter((key) => this.shelf.keys.get(key)?.live() !== undefined);
	}
}

addColonHints(StoredKeys, "store");
