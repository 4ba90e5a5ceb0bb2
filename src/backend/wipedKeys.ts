import { ok, Result } from "../result";
import { Backend, ReadRecord, Transform } from "./backend";

/** What early versions of ProfileService's `WipeProfileAsync` stored instead of removing a key. */
export const WIPED = "PROFILE_WIPED";

function unlessWiped(found: Result<ReadRecord | undefined>): Result<ReadRecord | undefined> {
	return found.success && found.value?.value === WIPED ? ok(undefined) : found;
}

/** Wraps the backend of a store that ProfileService may have written, so that its wiped keys are empty. */
export function withoutWipedKeys(inner: Backend): Backend {
	const own = {
		update<R>(key: string, transform: Transform<R>) {
			return inner.update<R>(key, (value, info) => transform(value === WIPED ? undefined : value, info));
		},
	};
	const memberOf = (_: unknown, name: unknown): unknown => {
		const member = (inner as unknown as Map<unknown, unknown>).get(name);
		if (!typeIs(member, "function")) return member;
		const isRead = name === "read" || name === "readAt";
		return (_self: unknown, ...args: Array<unknown>): unknown =>
			isRead ? unlessWiped(member(inner, ...args) as Result<ReadRecord | undefined>) : member(inner, ...args);
	};
	return setmetatable(own, { __index: memberOf }) as Backend;
}
