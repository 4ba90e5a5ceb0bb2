import { World } from "../../kit/cloud/world";
import { Host, openBaton, OpenHost } from "./host";
import { Ending, Promised, Scenario, defineScenario } from "./scenario";

/** Long enough for servers to have proved themselves alive. */
export const SETTLE_SECONDS = 20;

/** A server that has run for a while. Yields. */
export function settled(world: World, open: OpenHost): Host {
	const host = open(world);
	world.wait(SETTLE_SECONDS);
	return host;
}

/** A case that can be played with any library that keeps players' data. */
export interface HostCase {
	readonly id: string;
	readonly title: string;
	/** What Baton promises. */
	readonly promised: Promised;
	readonly body: (world: World, open: OpenHost) => Ending;
}

/** The same cases, played with Baton. */
export function batonCases(group: string, cases: ReadonlyArray<HostCase>): ReadonlyArray<Scenario> {
	return cases.map(({ id, title, promised, body }) =>
		defineScenario(id, group, title, promised, (world) => body(world, openBaton)),
	);
}
