import { World } from "../../../kit/cloud/world";
import { DriverOptions } from "../../../src";
import { create } from "../../../src/dropIn/profileStore";
import { SharedRecord } from "../../../src/shareWith/format";
import { same } from "../assertions";
import { canonical } from "../dropIn/programs";
import { Game, KEY, STORE } from "../game";
import { Build, releasedDropIn } from "../releases/builds";

export type Data = Record<string, unknown>;

export const [GAP, NAN] = ["\x01Baton:gap", "\x01Baton:nan"];
/** Texts and a field name that Baton uses itself. */
export const clashing = (): Data => ({ names: ["Rex", GAP, `${GAP}'`, GAP], title: NAN, CKCarried: { level: 3 } });

export function dropIn(world: World, build?: Build, template: Data = {}) {
	const server = world.startServer();
	const module = build === "released" ? releasedDropIn("profileStore") : { create };
	const store = server.run(() => module.create(server.platform).New<Data>(STORE, template));
	return { server, store, start: () => server.run(() => store.StartSessionAsync(KEY)) };
}

export function driver(world: World, options: Partial<DriverOptions<Data>> = {}, build?: Build): Game<Data> {
	return new Game<Data>(world, { build, driver: { defaults: {}, shareWith: "ProfileStore", ...options } }).attach();
}

export function recordIn(world: World, key = KEY): SharedRecord {
	return world.store(STORE).get<SharedRecord>(key)!;
}

export function sameAs(found: unknown, wanted: unknown, what: string): void {
	same(canonical(found), canonical(wanted), what);
}

/** The ways to write `fields` into the data in a new session. Each returns the data that its load found. */
export const WRITERS = {
	"drop-in": (world: World, fields: Data, build?: Build) => {
		const { server, start } = dropIn(world, build);
		const profile = start();
		const found = canonical(profile.Data);
		for (const [name, value] of pairs(fields)) profile.Data[name] = value;
		return { server, found, leave: () => server.run(() => profile.EndSession()) };
	},
	driver: (world: World, fields: Data, build?: Build) => {
		const lobby = driver(world, {}, build);
		const { profile } = lobby.join();
		const found = canonical(profile.data);
		lobby.run(() => profile.update((data) => ({ ...data, ...fields }))).unwrap();
		return { server: lobby.server, found, leave: () => lobby.release(profile) };
	},
};
