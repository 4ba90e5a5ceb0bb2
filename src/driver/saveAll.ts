import { BatonError } from "../errors";
import { err, ok, Result } from "../result";
import { runAll } from "../util/threads/parallel";
import { DriverParts } from "./driverParts";

/** Saves all changed profiles in parallel, and returns their number. Yields. */
export function saveAll<T extends object>({ context, slots, lockless }: DriverParts<T>): Result<number> {
	const { name, platform } = context.store;
	const failures = new Array<BatonError>();
	const locked = slots.sessions().mapFiltered(({ profile, writes }) => (writes.isDirty() ? profile : undefined));
	const shared = lockless.profiles().filter((profile) => profile.isDirty());
	const dirty = [...locked, ...shared].filter((profile) => profile.active);
	runAll(
		platform,
		dirty.map((profile) => () => {
			const saved = profile.save();
			if (!saved.success) failures.push(saved.error);
		}),
	);
	if (failures.isEmpty()) return ok(dirty.size());
	const [first] = failures;
	const message =
		`Baton: ${failures.size()} of ${dirty.size()} profiles of store "${name}" were not saved: ` + first.message;
	return err(new BatonError(first.type, message, { ...first, cause: first }));
}
