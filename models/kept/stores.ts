import { type Letter, type On, ORIGINAL, type World, type Write } from "./state.ts";

export function counts(world: World, { tx, isBound }: Letter): boolean {
	return !isBound || world.markers[tx] === "committed";
}

/** Runs a write's transform on what is stored. */
export function land(on: On, world: World, write: Write): void {
	const { kind, tx } = write;
	const { kept } = world;
	const letter = world.inbox.find((each) => each.tx === tx);
	if (kind === "bind" && letter === undefined) world.inbox.push({ tx, isBound: true });
	if (kind === "free" && letter !== undefined) letter.isBound = false;
	if (kind === "withdraw" && letter?.isBound) world.inbox = world.inbox.filter((each) => each !== letter);
	if (kind === "send" && !world.knowsId) {
		world.arrived += 1;
		world.knowsId = true;
	}

	if (kind === "keep") world.kept ??= { isBound: true };
	if (kind === "freeKept" && kept !== undefined) kept.isBound = false;
	if (kind === "claim" && kept !== undefined && (kept.via === write.earlier || !on.claim)) kept.via = tx;
	if (kind === "drop") world.kept = undefined;

	if (kind === "commit") world.markers[tx] ??= "committed";
	if (kind === "abort") world.markers[tx] ??= "aborted";
	if (kind === "remove") world.markers[tx] = undefined;
	if (world.markers[ORIGINAL] === "committed") world.isCommitted = true;
}
