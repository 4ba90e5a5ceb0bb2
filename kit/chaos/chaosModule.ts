import { checkBoolean, checkNumber, checkOptions } from "../api/checks";
import { checkSupplied } from "../api/checkSupplied";
import { World } from "../cloud/world";
import { Chaos } from "./chaos";
import { GameServer } from "./gameServers";

/** How long the module "chaos" gets to load in the live version, or after a script has thrown at its start. */
const LOAD_SECONDS = 10;
const FIELDS: Record<keyof Chaos, true> = {
	actions: true,
	rules: true,
	dataOf: true,
	beforeScripts: true,
	products: true,
	players: true,
	expectedErrors: true,
	loadsPlayers: true,
	slowCalls: true,
	exploiters: true,
	forgedTriggers: true,
	services: true,
	classes: true,
	globals: true,
};

/** Loads a server's `chaos` module. Throws if it lacks `actions` or `rules`, or has an invalid option. Yields. */
export function loadModule(on: GameServer): Chaos {
	const chaos = on.chaos() as Partial<Chaos> | undefined;
	if (!typeIs(chaos, "table") || !typeIs(chaos.actions, "table") || !typeIs(chaos.rules, "table"))
		error(
			'The module must return a table with "actions" and "rules". In TypeScript, export it with "export =".',
			0,
		);
	checkOptions('The module "chaos"', chaos, FIELDS);
	const { api, earlyLoadProblem } = on.booted;
	for (const option of ["services", "classes"] as const)
		if (api !== undefined) checkSupplied(api, option, chaos[option]);
	if (chaos.players !== undefined) checkNumber('The module "chaos"', "players", chaos.players, "players = 5");
	for (const id of chaos.products ?? []) checkNumber('The module "chaos"', "a product", id, "products = { 1234 }");
	checkBoolean("loadsPlayers", chaos.loadsPlayers);
	checkBoolean("slowCalls", chaos.slowCalls);
	checkBoolean("exploiters", chaos.exploiters);
	checkBoolean("forgedTriggers", chaos.forgedTriggers);
	const { beforeScripts } = chaos;
	if (beforeScripts !== undefined && !typeIs(beforeScripts, "function"))
		error(`beforeScripts must be a function, not a ${typeOf(beforeScripts)}.`, 0);
	if (beforeScripts !== undefined && earlyLoadProblem !== undefined)
		error(
			`beforeScripts cannot run, because the module does not load before the game's scripts: ${earlyLoadProblem}\n` +
				"Require the modules that depend on those scripts inside an action or a rule.",
			0,
		);
	return chaos as Chaos;
}

/** Like {@link loadModule}, but from outside the server, and also throws after `LOAD_SECONDS`. Yields. */
export function loadInTime(world: World, on: GameServer): Chaos {
	let finish: (() => Chaos) | undefined;
	on.server.spawn(() => {
		const [isLoaded, loaded] = pcall(() => loadModule(on));
		finish = () => (isLoaded ? loaded : error(loaded, 0));
	});
	const deadline = world.now() + LOAD_SECONDS;
	while (finish === undefined && world.now() < deadline) world.wait(0.1);
	if (finish === undefined)
		error(`It has not returned after ${LOAD_SECONDS} s. Check that its game has all scripts and packages.`, 0);
	return finish();
}
