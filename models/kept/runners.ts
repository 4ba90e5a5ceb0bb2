import type { Move } from "../engine/model.ts";
import { isSame } from "../engine/values.ts";
import { type On, ORIGINAL, type Runner, type World, type Write } from "./state.ts";
import { land } from "./stores.ts";

/** Returns the next write of the game's transaction. Later edits depend on it, so it never gives up a write. */
function afterOriginal(world: World, runner: Runner): Write["kind"] | undefined {
	const { kind } = runner.write;
	if (kind === "bind" || kind === "keep") return "commit";
	if (kind === "commit" && world.markers[ORIGINAL] === "committed") return runner.isKept ? "freeKept" : "free";
	return kind === "free" || kind === "freeKept" ? "remove" : undefined;
}

/** Returns a forwarder's next write: abort the earlier attempt, bind, claim, commit, free, drop, remove the marker. */
function afterForwarding(on: On, world: World, runner: Runner): Write["kind"] | undefined {
	const { kind, tx } = runner.write;
	const isCommitted = world.markers[tx] === "committed";
	if (kind === "send" || (kind === "abort" && isCommitted)) runner.keepsMarker = true;
	const following: Partial<Record<Write["kind"], Write["kind"]>> = {
		send: "drop",
		abort: isCommitted ? "drop" : "bind",
		bind: "claim",
		claim: world.kept?.via === tx ? "commit" : "withdraw",
		commit: isCommitted ? "free" : "withdraw",
		free: "drop",
		drop: runner.keepsMarker ? undefined : "remove",
		withdraw: on.abortStays ? undefined : "remove",
	};
	return following[kind];
}

/** Returns a forwarder's next write after it gives up on one that got no response. */
function afterGivingUp(on: On, runner: Runner): Write["kind"] | undefined {
	const { kind } = runner.write;
	if (kind === "bind" || kind === "claim") return "withdraw";
	if (kind === "drop" && !on.dropped && !runner.keepsMarker) return "remove";
	if (kind !== "free") return undefined;
	if (on.freed) runner.keepsMarker = true;
	return "drop";
}

function goOn(world: World, runner: Runner, kind: Write["kind"] | undefined): void {
	const { tx, earlier } = runner;
	runner.isUnsure = undefined;
	if (kind === "keep") runner.isKept = true;
	if (kind === undefined) world.runners = world.runners.filter((each) => each !== runner);
	else runner.write = kind === "claim" ? { kind, tx, earlier } : { kind, tx };
}

/** Starts a forwarder for the message in the sender's record. Several servers may do so at once. */
export function startForwarding(on: On, world: World): void {
	const tx = world.markers.push(undefined) - 1;
	const earlier = world.kept!.via;
	const first: Write = earlier !== undefined && on.earlier ? { kind: "abort", tx: earlier } : { kind: "bind", tx };
	world.runners.push({ tx, earlier, write: on.transaction ? first : { kind: "send", tx } });
}

/** The moves of one runner. A crash is not a separate move, since a runner may simply stop. */
export function runnerMoves(on: On, world: World, move: Move<World>, place: number): void {
	const { tx, write, isUnsure } = world.runners[place]!;
	const isOriginal = tx === ORIGINAL;
	const step = (what: string, change: (next: World, runner: Runner) => void): void =>
		move(`${isOriginal ? "the game" : `forwarder ${tx}`}: ${write.kind} ${write.tx} ${what}`, (next) =>
			change(next, next.runners[place]!),
		);

	step("is answered", (next, runner) => {
		land(on, next, write);
		if (on.stale && (write.kind === "bind" || write.kind === "keep")) {
			next.late = next.late.filter((each) => !isSame(each, write));
		}
		goOn(next, runner, isOriginal ? afterOriginal(next, runner) : afterForwarding(on, next, runner));
	});
	if (world.budget.lose > 0) {
		step("lands, unanswered", (next, runner) => {
			next.budget.lose -= 1;
			land(on, next, write);
			runner.isUnsure = true;
		});
	}
	if (world.budget.late > 0) {
		step("is unanswered, and may land late", (next, runner) => {
			next.budget.late -= 1;
			next.late.push(write);
			runner.isUnsure = true;
		});
	}
	if (isUnsure && !isOriginal) step("is given up", (next, runner) => goOn(next, runner, afterGivingUp(on, runner)));
	if (isOriginal && write.kind === "bind" && !(isUnsure && on.certain)) {
		step("is refused", (next, runner) => goOn(next, runner, "keep"));
	}
}
