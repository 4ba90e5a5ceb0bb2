import { World } from "../../../kit/cloud/world";
import { Oracle, Violation } from "../oracle/oracle";
import { EvenRandom } from "./evenRandom";
import { heal } from "../main/finalChecks";
import { Injections } from "../../../kit/chaos/injections";
import { CALM, Game, Lobby } from "../main/lobby";
import { Order, orderText } from "./order";
import { OrderGate } from "./orderGate";
import { SmallCase } from "./smallCases";
import { failureText } from "../oracle/failureText";
import { Workload } from "../main/workload";

/** The result of playing one order. */
export interface OrderReport {
	/** The number of options at each decision. */
	readonly options: ReadonlyArray<number>;
	/** Why the order failed, with a timeline. Undefined if no rule was broken. */
	readonly failure?: string;
	readonly violations: ReadonlyArray<Violation>;
	/** Returns the trace of all service calls as text. */
	readonly trace: () => string;
}

/** The time for all calls of a case to return. It is longer than a join's wait and a write that hangs. */
const CASE_SECONDS = 90;

/**
 * Plays a small case in one order, and then ends the faults. It checks every stored value and every result by the rules
 * of the random search. The same order makes the same calls.
 */
export function playOrder(small: SmallCase, order: Order): OrderReport {
	const world = new World({ seed: 1, profile: "fast" });
	const oracle = new Oracle(world);
	const random = new EvenRandom(1);
	const lobbies = new Array<Lobby>();
	const rules: Writable<Game> = {
		oracle,
		random,
		injections: new Injections(world, new Set()),
		...CALM,
		lobbies,
	};
	const { users, guilds } = small;
	const size = { users, guilds, servers: 2, seconds: 0, pace: 1 };
	const gate = new OrderGate(world, order, () => {
		rules.isCalm = false;
	});
	const [isOk, cause] = pcall(() =>
		world.run(() => {
			const workload = new Workload(world, rules, size);
			const [first, second] = [workload.startLobby(true), workload.startLobby(true)];
			// After this wait, both servers have sent heartbeats for long enough to trust a missing one.
			world.wait(20);
			small.prepare(first, second);
			world.moments.gate = gate;
			const running = new Map<Lobby, number>();
			small.play(first, second, (lobby, action) => {
				running.set(lobby, (running.get(lobby) ?? 0) + 1);
				lobby.server.spawn(() => {
					action();
					running.set(lobby, running.get(lobby)! - 1);
				});
			});
			const isOver = (lobby: Lobby): boolean =>
				!lobby.server.alive || ((running.get(lobby) ?? 0) === 0 && lobby.unsettled().isEmpty());
			const deadline = world.now() + CASE_SECONDS;
			while (!(gate.isIdle() && lobbies.every(isOver)) && world.now() < deadline) world.wait(0.05);
			gate.open();
			heal(world, rules, workload, size);
		}),
	);
	const { violations } = oracle;
	const report = { options: gate.options, violations, trace: () => world.trace.toText() };
	if (isOk && violations.isEmpty()) return report;
	const title = `${small.name}, order ${orderText(order)}`;
	return { ...report, failure: failureText(title, world, oracle, isOk ? undefined : cause) };
}
