import { namesOf, nearest } from "./checks";
import { RobloxApi, Supplied } from "./host";

/** An unknown member that is this many letters or fewer from a known one counts as misspelled. */
const MISSPELLED_LETTERS = 2;

/**
 * Throws if the option `services` or `classes` names a class that Roblox lacks, or misspells a member. Other unknown
 * members are allowed, since Roblox may be newer than the kit.
 */
export function checkSupplied(api: RobloxApi, option: "services" | "classes", supplied: Supplied = {}): void {
	for (const className of namesOf(supplied)) {
		const members = api.membersOf(className);
		if (members === undefined) {
			const meant = nearest(className, api.classNames());
			error(`The option ${option} names "${className}", which is not a class. Did you mean "${meant}"?`, 0);
		}
		for (const name of namesOf(supplied[className])) {
			const meant = members.includes(name) ? undefined : nearest(name, members, MISSPELLED_LETTERS);
			if (meant !== undefined) error(`${className} has no member "${name}". Did you mean "${meant}"?`, 0);
		}
	}
}
