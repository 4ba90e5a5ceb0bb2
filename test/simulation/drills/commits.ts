import { MARKER_STORE } from "../../../src/recovery/markerStore";
import { WALLETS } from "../oracle/oracle";
import { hasWarned } from "../judge/warnings";
import { guildOf, keyOf } from "../main/lobby";
import { JOURNALS } from "../common/faultPlan";
import { Drill, Stage } from "./stage";

const GUILD = guildOf(1);

/** Starts a trade or transaction between users 1 and 2 on the holder. Does not yield. */
function begin(stage: Stage, isTrade: boolean): void {
	const { holder } = stage;
	const [a, b] = [stage.profileOf(holder, 1)!, stage.profileOf(holder, 2)!];
	holder.server.spawn(() => (isTrade ? holder.commits.trade(a, b) : holder.commits.transact([a, b], 2, {})));
}

/** A commit's decision fails or gets no response, and then its players leave or their server shuts down. */
function undecided(stage: Stage): void {
	const { random, holder, other } = stage;
	const isTrade = random.chance(0.5);
	stage.fail(random.between(20, 80), {
		service: "DataStore",
		op: "UpdateAsync",
		server: holder.server,
		...(isTrade ? { keyPrefix: JOURNALS, nth: 2 } : { store: MARKER_STORE }),
		effect: stage.pick(["failBefore", "loseAnswer", "loseAnswer", "landLate"] as const),
		seconds: random.between(5, 60),
	});
	begin(stage, isTrade);
	stage.wait(0, 40);
	if (random.chance(0.3)) stage.close(holder);
	for (const user of [1, 2]) {
		stage.wait(0, 10);
		stage.move(user, stage.pick([holder, other]));
	}
	stage.wait(0, 40);
}

/** A server freezes during a commit, which another server resolves for its players. Then the first one resumes. */
function overruled(stage: Stage): void {
	const { random, holder, other } = stage;
	const isTrade = random.chance(0.7);
	const decision = isTrade ? { keyPrefix: JOURNALS, nth: 2 } : { store: MARKER_STORE };
	const late = { effect: "delay", stage: "arrive", seconds: random.between(5, 45) } as const;
	stage.fail(5, { service: "DataStore", server: holder.server, ...decision, ...late });
	begin(stage, isTrade);
	stage.wait(0.5, 3);
	holder.server.pause();
	for (const user of [1, 2]) other.join(user);
	stage.wait(10, 40);
	holder.server.resume();
	stage.wait(0, 20);
}

/** A trade cannot write one of its records, and aborts. Its players keep editing while it cleans up. */
function aborted(stage: Stage): void {
	const { world, random, holder } = stage;
	const { server } = holder;
	const effect = stage.pick(["failBefore", "loseAnswer", "hang"] as const);
	stage.fail(random.between(40, 90), { service: "DataStore", server, key: keyOf(2), effect });
	const since = world.now();
	begin(stage, true);
	const decisions = () =>
		world.trace
			.select({ server, op: "UpdateAsync", outcome: "ok", since })
			.filter(({ key }) => key!.sub(1, JOURNALS.size()) === JOURNALS);
	while (decisions().size() < 2 && world.now() - since < 60) world.wait(0.25);
	stage.keepEarning(holder);
	stage.wait(10, 40);
	if (hasWarned(server, since, "[edits_dropped]"))
		stage.oracle.broken(keyOf(1), "an aborted trade has dropped later edits");
}

/** A commit's last write to one record gets no response, and the server crashes before it learns the outcome. */
function unsettled(stage: Stage): void {
	const { holder } = stage;
	const { server } = holder;
	const kind = stage.pick(["purchase", "alone", "alone", "trade"] as const);
	holder.earn(holder.playersOf(2)[0]);
	stage.keepDoing(holder, 1, () => holder.earn(holder.playersOf(3)[0]));
	const write = {
		service: "DataStore",
		op: "UpdateAsync",
		server,
		key: keyOf(2),
		nth: kind === "trade" ? 2 : 1,
	} as const;
	stage.fail(30, { ...write, effect: "loseAnswer" });
	if (kind === "trade") begin(stage, true);
	else if (kind === "purchase") server.spawn(() => holder.commits.buy(2));
	else server.spawn(() => holder.commits.transactOnce([stage.profileOf(holder, 2)!], 1, {}));
	stage.wait(3, 12);
	server.crash();
}

/** A stuck commit gets a redo record. Then one more of its writes is applied, and the server crashes. */
function resumed(stage: Stage): void {
	const { world, random, holder } = stage;
	const { server } = holder;
	const seconds = random.between(6, 15);
	stage.fail(seconds, { service: "DataStore", server, store: WALLETS, effect: "failBefore" });
	begin(stage, random.chance(0.5));
	stage.keepEarning(holder);
	world.wait(seconds);
	const [since, key] = [world.now(), keyOf(random.integer(1, 2))];
	const isWritten = () => world.trace.select({ server, key, since }).some(({ wrote }) => wrote);
	while (!isWritten() && world.now() - since < 40) world.wait(0.05);
	stage.wait(0, 0.5);
	server.crash();
}

/** Messages arrive while a slow commit keeps all players' changes in the backlog, and then the server crashes. */
function heldLetters(stage: Stage): void {
	const { random, holder } = stage;
	const { server } = holder;
	stage.keepEarning(holder);
	stage.fail(10, { service: "DataStore", server, key: keyOf(1), effect: "delay", seconds: random.between(3, 8) });
	begin(stage, random.chance(0.5));
	const sender = stage.pick([holder, stage.other]);
	stage.keepDoing(sender, 1, () => sender.messages.send(keyOf(random.integer(3, 4)), 0));
	stage.wait(2, 6);
	server.crash();
}

/**
 * A server shuts down with an unsaved payment to a guild. It must not abort another server's slow transaction on that
 * guild.
 */
function passerBy(stage: Stage): void {
	const { world, random, holder, other, oracle } = stage;
	const seconds = random.between(2, 6);
	stage.fail(10, { service: "DataStore", store: MARKER_STORE, server: holder.server, effect: "delay", seconds });
	const parties = [stage.profileOf(holder, 1)!, holder.server.run(() => holder.lockless.profile(GUILD)!)];
	holder.server.spawn(() => holder.commits.transactOnce(parties, 2, {}));
	stage.wait(0.5, 3);
	other.server.run(() => other.lockless.pay(GUILD));
	stage.close(other);
	world.wait(30);
	if (oracle.counts.has("reader's abort beat a living coordinator"))
		oracle.broken(GUILD, "a closing server has aborted a young commit");
}

export const COMMIT_DRILLS: ReadonlyArray<Drill> = [
	{ name: "an undecided commit", play: undecided },
	{ name: "an overruled commit", play: overruled },
	{ name: "an aborted trade", play: aborted },
	{ name: "a crash before a commit's last answer", play: unsettled },
	{ name: "a crash as a stuck commit goes on", play: resumed },
	{ name: "letters behind a commit", play: heldLetters },
	{ name: "a closing server beside a commit", play: passerBy },
];
