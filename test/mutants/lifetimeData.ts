import { Break, NEEDS_A_LIFE, RuleMutant } from "./mutant";
import { onMaps, replace } from "./seam";

const HOUR = 3600;

/** Replaces an exported function of the module `path`, but only for the module `user`, which imports it. */
function onlyFor<M extends object, K extends keyof M>(
	user: string,
	path: string,
	name: K,
	make: (original: M[K]) => M[K],
): Break {
	return (load) => {
		const module = load(path) as M;
		const original = module[name];
		module[name] = make(original);
		load(user);
		module[name] = original;
	};
}

/** Faults that leave a player with the wrong data after a crash, a restore, an import or a `Steal`. */
export const lifetimeData: ReadonlyArray<RuleMutant> = [
	{
		name: "a log is read, and never applied",
		rules: ["T4.3"],
		isForLifetimes: true,
		breaks: (load) => {
			const tail = load("src/record/tail") as Writable<typeof import("../../src/record/tail")>;
			tail.applyTail = (record) => ({ record });
		},
	},
	{
		name: "a primary log expires after an hour",
		rules: ["T1.1"],
		scriptedOnly: NEEDS_A_LIFE,
		isForLifetimes: true,
		breaks: onMaps((map, _, name) => {
			if (name !== "CKTails") return;
			replace(
				map,
				"UpdateAsync",
				(update) => (owner, key, transform, seconds) => update(owner, key, transform, math.min(seconds, HOUR)),
			);
		}),
	},
	{
		name: "a restore ignores its time, and reads the newest version",
		rules: ["7.3"],
		scriptedOnly: NEEDS_A_LIFE,
		isForLifetimes: true,
		breaks: (load) => {
			const snapshot = load("src/repair/snapshot") as Writable<typeof import("../../src/repair/snapshot")>;
			const { snapshotAt } = snapshot;
			snapshot.snapshotAt = (context, key, _, abandons) =>
				snapshotAt(context, key, context.store.platform.time() + 60, abandons);
		},
	},
	{
		name: "a restore does not put back the messages that waited in its version",
		rules: ["9.14"],
		scriptedOnly: NEEDS_A_LIFE,
		isForLifetimes: true,
		breaks: (load) => {
			const snapshot = load("src/repair/snapshot") as Writable<typeof import("../../src/repair/snapshot")>;
			const { withInbox } = load("src/record/inbox/inbox") as typeof import("../../src/record/inbox/inbox");
			const { snapshotAt } = snapshot;
			snapshot.snapshotAt = (context, key, unixSeconds, abandons) => {
				const found = snapshotAt(context, key, unixSeconds, abandons);
				if (found.success && found.value !== undefined)
					(found.value as Writable<typeof found.value>).record = withInbox(found.value.record, []);
				return found;
			};
		},
	},
	{
		name: "a restore drops the inbox of a locked record",
		rules: ["9.14"],
		scriptedOnly: NEEDS_A_LIFE,
		isForLifetimes: true,
		breaks: onlyFor<typeof import("../../src/record/admission"), "admissionOf">(
			"src/repair/restore",
			"src/record/admission",
			"admissionOf",
			(admissionOf) => (value, updatedTime, rules, facts) => {
				const admission = admissionOf(value, updatedTime, rules, facts);
				// Only a restore's write accepts any format.
				if (admission.keep !== undefined || admission.took === undefined || facts.anyFormat !== true)
					return admission;
				const { record } = admission;
				return { ...admission, record: { ...record, Meta: { ...record.Meta, Inbox: undefined } } };
			},
		),
	},
	{
		name: "fromProfileStore forgets the purchases that the old game has granted",
		rules: ["S35"],
		scriptedOnly: NEEDS_A_LIFE,
		isForLifetimes: true,
		breaks: onlyFor<typeof import("../../src/importers/profilePurchases"), "profilePurchases">(
			"src/importers/fromProfileStore",
			"src/importers/profilePurchases",
			"profilePurchases",
			() => () => [],
		),
	},
	{
		name: "Steal stores the holder's logged data, and leaves the messages that it includes",
		rules: ["S28"],
		scriptedOnly: NEEDS_A_LIFE,
		isForLifetimes: true,
		breaks: onlyFor<typeof import("../../src/dropIn/core"), "withIdsAndInboxOf">(
			"src/dropIn/loads",
			"src/dropIn/core",
			"withIdsAndInboxOf",
			() => (_, stored) => stored,
		),
	},
	{
		name: "a record forgets the game's message ids after ten minutes",
		rules: ["9.6"],
		scriptedOnly: NEEDS_A_LIFE,
		isForLifetimes: true,
		breaks: (load) => {
			const ids = load("src/record/inbox/messageIds") as Writable<
				typeof import("../../src/record/inbox/messageIds")
			>;
			const { withIds, sentAt } = ids;
			ids.withIds = (known, more) => {
				const all = withIds(known, more);
				const newest = all.reduce((latest, id) => math.max(latest, sentAt(id)), 0);
				return all.filter((id) => more.includes(id) || sentAt(id) > newest - 600);
			};
		},
	},
	{
		name: "a gift does not name its sender",
		rules: ["9.14"],
		scriptedOnly: "it needs a restore of several players",
		breaks: (load) => {
			const ids = load("src/record/inbox/messageIds") as Writable<
				typeof import("../../src/record/inbox/messageIds")
			>;
			ids.withSender = (id) => id;
		},
	},
];
