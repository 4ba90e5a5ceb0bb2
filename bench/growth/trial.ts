import type * as Baton from "../../src";
import type * as ProfileStore from "../../src/dropIn/profileStore";
import { Server } from "../../kit/cloud/server";

/** Loads a module of one copy of Baton, by its path below `src`. */
export type Build = (...path: Array<string>) => unknown;

export interface Pet {
	id: string;
	kind: string;
	level: number;
	genes?: buffer;
}

export interface Data {
	coins: number;
	pets: Array<Pet>;
}

export function listOf<T extends defined>(count: number, make: (index: number) => T): Array<T> {
	return table.create(count, 0).map((_, index) => make(index));
}

export function petsOf(count: number): Array<Pet> {
	return listOf(count, (index) => ({ id: `p${1000000 + index}`, kind: `Dragon ${index % 97}`, level: 1 }));
}

export function petsWithBuffers(count: number): Array<Pet> {
	return petsOf(count).map((pet) => ({ ...pet, genes: buffer.create(16) }));
}

/** Throws unless the values are equal, since an operation that did nothing would look fast. */
export function verify(what: string, actual: unknown, expected: unknown): void {
	if (actual !== expected) error(`${what}: expected ${expected}, but found ${actual}`, 2);
}

/** One run of an operation, on a server of its own. */
export class Trial {
	public readonly baton: typeof Baton;
	/** The server's CPU seconds during all calls of {@link time} and {@link timeOutside}. */
	public seconds = 0;

	public constructor(
		public readonly server: Server,
		public readonly build: Build,
		public readonly storeName = "Players",
	) {
		this.baton = build() as typeof Baton;
	}

	/** Runs `action` on the server, and times it. */
	public time<T>(action: () => T): T {
		return this.timeOutside(() => this.server.run(action));
	}

	/** Times the server's threads while `action` runs outside the server, as a shutdown must. */
	public timeOutside<T>(action: () => T): T {
		const before = this.server.runner.cpuSeconds;
		const result = action();
		this.seconds += this.server.runner.cpuSeconds - before;
		return result;
	}

	public driver(pets: Array<Pet> = []): Baton.DataDriver<Data> {
		const { platform } = this.server;
		return this.server.run(
			() => new this.baton.DataDriver<Data>({ name: this.storeName, defaults: { coins: 0, pets }, platform }),
		);
	}

	/** Loads the keys "0", "1" and so on. */
	public profiles(count: number, pets?: Array<Pet>): Array<Baton.Profile<Data>> {
		const driver = this.driver(pets);
		return this.together(count, (key) => driver.load(key).unwrap());
	}

	/** Loads the same keys as {@link profiles}, with `Baton.ProfileStore`. */
	public dropInProfiles(count: number, pets: Array<Pet>): Array<Baton.StoreProfile<Data>> {
		const { create } = this.build("dropIn", "profileStore") as typeof ProfileStore;
		const store = this.server.run(() => create(this.server.platform).New<Data>(this.storeName, { coins: 0, pets }));
		return this.together(count, (key) => store.StartSessionAsync(key));
	}

	/** Opens the key "0" without a lock. It is not fetched, so an edit does little but join the queue. */
	public lockless(): Baton.LocklessProfile<Data> {
		const driver = this.driver();
		return this.server.run(() => driver.lockless("0").unwrap());
	}

	/** Returns the sum of the stored coins of the first `count` keys. */
	public storedCoins(count = 1): number {
		const store = this.server.world.store(this.storeName);
		return listOf(count, (key) => store.get<{ Data: Data }>(`${key}`)!.Data.coins).reduce((a, b) => a + b);
	}

	/** Starts all loads at once. One after another, they would leave time for many slow scans. */
	private together<T extends defined>(count: number, load: (key: string) => T): Array<T> {
		const loaded = new Array<T>();
		for (const key of $range(0, count - 1)) this.server.spawn(() => loaded.push(load(`${key}`)));
		this.server.world.waitUntil(() => loaded.size() === count);
		return loaded;
	}
}
