import { BootedGame } from "../api/host";
import { addColonHints } from "../cloud/colonHints";
import { World } from "../cloud/world";
import { Calm, DataSource, Purchase, StoredData } from "./chaos";
import { isInternal } from "./internalNames";
import { dataIn, show, textOf } from "./stored";
import { Users } from "./users";

/** Implements `Calm`, the settled game that rules receive. */
export class CalmGame implements Calm {
	public constructor(
		private readonly world: World,
		private readonly users: Users,
		public readonly userIds: ReadonlyArray<number>,
		public readonly purchases: ReadonlyArray<Purchase>,
		private readonly gamePasses: BootedGame["gamePasses"],
	) {}

	public all<T>(source: DataSource<T>): ReadonlyArray<StoredData<T>>;
	public all(store: string): ReadonlyArray<StoredData<unknown>>;
	public all(source: DataSource<unknown> | string): ReadonlyArray<StoredData<unknown>> {
		const name = typeIs(source, "string") ? source : source.name;
		const store = this.world.store(name);
		const found = new Array<StoredData<unknown>>();
		for (const key of store.keys()) {
			if (isInternal(name, key)) continue;
			const data = typeIs(source, "string") ? dataIn(store.get(key)) : peekAt(source, key);
			if (data !== undefined) found.push({ key, data });
		}
		return found;
	}

	public heard(remote: string): ReturnType<Calm["heard"]> {
		return this.users.heard(remote).map(({ user, args }) => ({ userId: user.id, args }));
	}

	public ownsPass(userId: number, passId: number): boolean {
		if (!typeIs(userId, "number") || !typeIs(passId, "number"))
			error("calm.ownsPass takes a user id and the id of a gamepass, both as numbers. A key is no user id.", 0);
		return this.gamePasses?.get(userId)?.has(passId) === true;
	}

	public same(what: string, actual: unknown, expected: unknown): string | undefined {
		if (textOf(actual) === textOf(expected)) return undefined;
		const [is, should] = [show(actual), show(expected)];
		if (is !== should) return `${what}: ${is} instead of ${should}`;
		// The shortened values look equal, so print them in full.
		return `${what}: ${textOf(actual)} instead of ${textOf(expected)}`;
	}
}

function peekAt(source: DataSource<unknown>, key: string): unknown {
	const read = source.peek(key);
	if (!read.success)
		error(
			`calm.all cannot read ${source.name}/${key}. Check what the game stores there. The error was: ${read.error?.message}`,
			0,
		);
	return read.value;
}

addColonHints(CalmGame, "calm");
