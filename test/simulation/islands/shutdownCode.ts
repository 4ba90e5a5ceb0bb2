import { SeededRandom } from "../../../kit/cloud/random";
import { Result } from "../../../src";
import { Findings } from "../common/sideGame";
import { GUILD, IslandServer, WINNER } from "./islandServer";

/** The seconds for which the drivers stay open for a game that keeps calling them, less one poll and one frame. */
const GRACE_SECONDS = 9.9;

export const SHUTDOWN_STATES = {
	sent: "shutdown code sent several messages",
	cut: "shutdown code outlasted the grace period",
	loaded: "shutdown code edited an island that it had loaded",
};

/** Sends in another thread, and polls for the result every `seconds`. Yields. */
function sendAndPoll(host: IslandServer, key: string, seconds: number): Result<unknown> {
	const { task: tasks } = host.server.platform;
	let sent: Result<unknown> | undefined;
	tasks.spawn(() => (sent = host.send(key)));
	while (sent === undefined) tasks.wait(seconds);
	return sent;
}

/**
 * A game's `BindToClose` callback: it pays refunds from a pot, ignores the results, and sometimes loads, reads,
 * polls, saves or pauses. It checks rule 7.4: the drivers stay open for it, and its edits and sends close together.
 * Yields.
 */
export function payRefunds(
	host: IslandServer,
	random: SeededRandom,
	findings: Findings,
	pot: string,
	recipients: ReadonlyArray<string>,
): void {
	const { world, platform } = host.server;
	const since = world.now();
	let hasPaused = false;
	for (const step of $range(1, random.integer(1, 30))) {
		if (random.chance(0.2)) host.read(pot);
		if (random.chance(0.2)) {
			host.open(WINNER);
			if (host.edit(WINNER)) findings.count(SHUTDOWN_STATES.loaded);
		}
		const seconds = world.now() - since;
		const [staysOpen, hasCommit] = [host.staysOpen(pot), host.openCommits > 0];
		const isTaken = host.edit(pot);
		const recipient = recipients[random.integer(0, recipients.size() - 1)];
		const sent = random.chance(0.3) ? sendAndPoll(host, recipient, random.between(0.1, 1)) : host.send(recipient);
		const isRefused = !sent.success && sent.error.type === "profile_closed";
		// A failing commit may close an island.
		if (staysOpen && isTaken === isRefused && !(hasCommit && pot !== GUILD))
			findings.broken(pot, isTaken ? "a send is refused after its edit" : "a send follows a rejected edit");
		if (isRefused && !hasPaused && seconds < GRACE_SECONDS)
			findings.broken(pot, `a send is refused ${seconds} s into the shutdown`);
		if (isRefused) return findings.count(SHUTDOWN_STATES.cut, hasPaused ? 0 : 1);
		if (step === 3) findings.count(SHUTDOWN_STATES.sent);
		if (random.chance(0.2)) host.save(pot);
		if (random.chance(0.05)) {
			hasPaused = true;
			platform.task.wait(random.between(0, 2));
		}
	}
}
