import { BoundPosts } from "./boundPosts";
import { checkName, DEFAULT_SCOPE } from "./core";
import { Library } from "./library";
import { Loads } from "./loads";
import { StoreId } from "./rawStore";
import { Records } from "./records";
import { StoreDriver } from "./storeDriver";

/** The objects that one of the game's store objects and its profiles use. */
export interface StoreContext {
	readonly driver: StoreDriver;
	readonly loads: Loads;
	readonly records: Records;
	readonly posts: BoundPosts;
	readonly template: object;
	/** True once the game has called `Reconcile` on one of this store's profiles. */
	reconciles?: boolean;
}

/**
 * Returns a function that opens a library's stores. Stores with the same name share their sessions, but not their
 * template.
 */
export function storeOpener(library: Library): (id: StoreId, template: object) => StoreContext {
	const opened = new Map<string, Omit<StoreContext, "template">>();
	return (id, template) => {
		const { name, scope = DEFAULT_SCOPE, isMock } = id;
		const problem = checkName("the store name", name) ?? checkName("the scope", scope);
		if (problem !== undefined) error(`Baton: ${library.name}: ${problem}`, 3);
		if (!typeIs(template, "table")) error(`Baton: the template of store "${name}" must be a table`, 3);
		const place = [tostring(isMock), name, scope].join("\n");
		if (!opened.has(place)) {
			const driver = new StoreDriver(library, id);
			const records = new Records(driver);
			opened.set(place, { driver, loads: new Loads(driver), records, posts: new BoundPosts(driver, records) });
		}
		return { ...opened.get(place)!, template };
	};
}
