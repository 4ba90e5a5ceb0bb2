import { World } from "../../kit/cloud/world";
import { Host, openBaton, OpenHost } from "./host";
import { Ending, Promised, Scenario, defineScenario } from "./scenario";

/** The seconds that a new server runs before a case begins, so that it has written several heartbeats. */
export const SETTLE_SECONDS = 20;

/** Starts a server and lets it run for {@link SETTLE_SECONDS}. Yields. */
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

/** Converts `cases` to scenarios that run with Baton. */
export function batonCases(group: string, cases: ReadonlyArray<HostCase>): ReadonlyArray<Scenario> {
	return cases.map(({ id, title, promised, body }) =>
		defineScenario(id, group, title, promised, (world) => body(world, openBaton)),
	);
}
