import { CLOSE_SECONDS } from "../../../kit/cloud/server";
import { World } from "../../../kit/cloud/world";
import { KEPT_IDS } from "../../../src/record/transactionIds";
import { StoredRecord } from "../../../src/record/types";
import { FENCED_SEQ } from "../../../src/record/shape";
import { Oracle, Deposit, MADE_ANEW } from "../oracle/oracle";
import { GameSize } from "./gameSize";
import { checkOverlappingWrites } from "../oracle/overlappingWrites";
import { hasWarned } from "../judge/warnings";
import { awaitSweep, judgeClosed } from "../oracle/leftoverLogs";
import { Game, guildOf, keyOf, Lobby, tokenOf } from "./lobby";
import { RecordChecker } from "../oracle/recordChecker";
import { Workload } from "./workload";
import { awaitRecovery, endFaults, RECOVERY_SECONDS } from "../common/recoveryBound";

/** A server trusts a missing heartbeat only after it has sent its own for 13 s. */
const TRUST_SECONDS = 20;
/** How long a load waits for its last call. Its server never learns of a later response. */
const HEARD_SECONDS = 5;

/**
 * Ends all faults, and checks progress: every waiting join returns, all unsaved changes are stored, and every user can
 * join any server, sees all acknowledged changes, and leaves no lock behind.
 */
export function heal(world: World, rules: Game, workload: Workload, { users, guilds }: GameSize): void {
	const { oracle, lobbies } = rules;
	endFaults(world);
	const alive = lobbies.filter((lobby) => lobby.server.alive);
	for (const { server } of alive) {
		server.heal();
		if (server.runner.paused) server.resume();
		server.crashAtStep(math.huge);
	}
	awaitRecovery(world, () => alive.every((lobby) => !lobby.server.alive || lobby.unsettled().isEmpty()));
	for (const lobby of alive) {
		if (!lobby.server.alive) continue;
		for (const player of lobby.unsettled()) {
			oracle.broken(keyOf(player.UserId), `the join of ${player.Name} on ${lobby.server.name} is never answered`);
		}
	}
	for (const lobby of alive) {
		if (!lobby.server.alive) continue;
		lobby.releaseManual();
		for (const player of lobby.server.players()) lobby.leave(player);
	}
	const isSettled = () =>
		alive.every(({ server, commits }) => !server.alive || commits.open.isEmpty()) &&
		oracle.checkers.every(({ record }) => isLeft(record, oracle)) &&
		oracle.deposits.every((deposit, index) => isDone(deposit, index + 1, oracle));
	awaitRecovery(world, isSettled);
	// I13 with a time bound: every operation has returned.
	for (const { server, commits } of alive) {
		if (!server.alive) continue;
		for (const { id, keys } of commits.open) {
			oracle.broken(keys[0] ?? `operation ${id}`, `operation ${id} on ${server.name} is never answered`);
		}
	}
	for (const checker of oracle.checkers) judgeLeft(world, oracle, checker);
	// Wait a moment, since all records may already be unlocked in the frame in which the last player leaves.
	awaitRecovery(world, () => alive.every((lobby) => !lobby.server.alive || lobby.stillActive().isEmpty()), 1);
	for (const lobby of alive) {
		if (!lobby.server.alive) continue;
		for (const key of lobby.stillActive())
			oracle.broken(key, `a profile is active on ${lobby.server.name} after all have left`);
	}
	const fresh = workload.startLobby(true);
	if (rules.awaitsSweep === true) awaitSweep(oracle);
	const isFree = oracle.checkers.every(({ record }) => record?.Lock === undefined);
	world.wait(isFree ? 1 : TRUST_SECONDS);
	const open = workload.open();
	for (let userId = 1; userId <= users; userId++) {
		visit(world, rules, userId, rules.random.chance(0.5) ? fresh : open[rules.random.integer(0, open.size() - 1)]);
	}
	for (let id = 1; id <= guilds; id++) visitGuild(world, rules, guildOf(id), fresh);
	// I14: a game without faults leaves no journals or markers. But a reader's marker may be written after its commit
	// has ended. And a server that closes with no request budget leaves markers that no record points to, so markers are
	// not counted in a game in which any server was throttled.
	const wasDry =
		world.trace.calls.some(({ failure = "" }) => failure.find("Throttled", 1, true)[0] !== undefined) ||
		world.servers.some(
			(server) => server.closing && hasWarned(server, (server.endedAt ?? 0) - CLOSE_SECONDS, "added to queue"),
		);
	const hasResidue = (): boolean => {
		const { journals, markers } = oracle.evidence.count();
		const lasting = (oracle.counts.get(MADE_ANEW) ?? 0) + oracle.letters.kept.countAborted();
		return rules.isCalm && (journals > 0 || (!wasDry && markers > lasting));
	};
	// Wait for lockless edits that were queued until a guild's lock expired, and for a coordinator's next flush.
	awaitRecovery(world, () => isSettled() && !hasResidue());
	// A server that finds a message from a stopped server's transaction has to resolve it.
	awaitRecovery(world, () => !oracle.letters.hasBound());
	oracle.letters.judgeEnd();
	for (const checker of oracle.checkers) {
		if (checker.record?.Pending !== undefined) oracle.broken(checker.key, "a transaction is left on the record");
		if (checker.record?.Meta.PendingTransaction !== undefined)
			oracle.broken(checker.key, "a trade is left on the record");
	}
	judgeNames(oracle);
	const { journals, markers } = oracle.evidence.count();
	oracle.count("journals left", journals);
	oracle.count("markers left", markers);
	if (hasResidue()) oracle.broken("CK", `${journals} journals and ${markers} markers are left behind in calm`);
	checkOverlappingWrites(oracle);
	judgeClosed(oracle);
	oracle.edits.finish();
}

/** Checks rule 6.9: a record lists the id of each transaction that has changed it, until that list is full. */
function judgeNames(oracle: Oracle): void {
	for (const operation of oracle.operations.all) {
		const { name, keys, id } = operation;
		if (name === undefined || !oracle.operations.hasCommitted(operation)) continue;
		for (const key of keys) {
			const names = oracle.checker(key).record?.Meta.TransactionIds ?? [];
			if (names.size() < KEPT_IDS && !names.includes(name))
				oracle.broken(key, `it lacks the id of operation ${id}`);
		}
	}
}

/**
 * Checks that no running server still holds a lock after all players have left. It may hold one that it does not know
 * of, because the acquiring write was applied or acknowledged late.
 */
function judgeLeft(world: World, oracle: Oracle, { key, record, takenAt }: RecordChecker): void {
	const lock = record?.Lock;
	const holder = lock !== undefined ? oracle.serverOf(lock.JobId) : undefined;
	// A redo record's prepare takes a lock, but keeps its token (rule E19).
	if (lock === undefined || lock.Tx === true || lock.Seq === FENCED_SEQ || holder?.alive !== true) return;
	const wasTold = world.trace.calls.some(({ key: called, server, at, appliedAt = 0, answeredAt = 0, outcome }) => {
		const isTaking = called === key && server === holder.name && appliedAt === takenAt;
		return isTaking && outcome === "ok" && answeredAt >= appliedAt && answeredAt < at + HEARD_SECONDS;
	});
	if (wasTold) oracle.broken(key, `${holder.name} keeps a lock that it has no profile for`);
}

/** Returns true if a deposit is stored or was rejected, or if its server has stopped. */
function isDone({ key, server, isRefused }: Deposit, id: number, oracle: Oracle): boolean {
	return !server.alive || isRefused === true || oracle.checker(key).has(id);
}

/** Returns true if a record has no lock of a running server, and no unfinished commit. */
function isLeft(record: StoredRecord | undefined, oracle: Oracle): boolean {
	if (record === undefined) return true;
	const { Lock, Pending, Meta } = record;
	const isHeld = Lock !== undefined && oracle.serverOf(Lock.JobId)?.alive === true;
	return !isHeld && Pending === undefined && Meta.PendingTransaction === undefined;
}

/** Checks that the user can join, finds all their data and purchases, and leaves the record unlocked. Yields. */
function visit(world: World, rules: Game, userId: number, lobby: Lobby, triesLeft = 2): void {
	const { oracle } = rules;
	const key = keyOf(userId);
	const checker = oracle.checker(key);
	const lock = checker.record?.Lock;
	const holder = lock !== undefined ? oracle.serverOf(lock.JobId) : undefined;
	const owner = rules.lobbies.find((each) => each.server === holder);
	const speaks = lobby.handoff && owner?.handoff === true;
	// A stopped server's write that removes the lock's `Presence` flag may be applied during the join.
	const isWithdrawn = (): boolean =>
		checker.record?.Lock?.Token === lock?.Token && checker.record?.Lock?.Presence !== true;
	const goesByAge = (): boolean =>
		lock !== undefined && (!speaks || ((!owner.server.alive || owner.server.closing) && isWithdrawn()));
	let byAge = goesByAge();
	if (lock !== undefined)
		oracle.count(holder?.alive === true ? "left locks of the living" : "left locks of the dead");
	const started = world.now();
	// A stopped server's writes may be applied during the wait, and its lock's age counts from its last write.
	const since = (): number => (byAge ? math.max(started, checker.heldAt) : started);
	let token: string | undefined;
	lobby.join(userId);
	for (;;) {
		const [player] = lobby.playersOf(userId);
		const open = player !== undefined ? lobby.driver.profileOf(player) : undefined;
		token = open !== undefined ? tokenOf(open) : undefined;
		if (open !== undefined) break;
		byAge ||= goesByAge();
		const bound = byAge ? oracle.staleAfter(checker.record?.Lock ?? lock!) + RECOVERY_SECONDS : RECOVERY_SECONDS;
		if (world.now() - since() > bound) {
			oracle.broken(key, `a join on ${lobby.server.name} fails for ${bound} s after everything has healed`);
			break;
		}
		if (player === undefined) lobby.join(userId);
		world.wait(0.25);
	}
	const bought = oracle.operations.all.filter(({ kind, keys }) => kind === "purchase" && keys[0] === key);
	for (const operation of bought) lobby.server.spawn(() => lobby.commits.ask(operation));
	awaitRecovery(world, () => bought.every(({ told }) => told === "committed"));
	for (const { id, told } of bought) {
		if (told !== "committed") oracle.broken(key, `purchase ${id} is not granted after everything has healed`);
	}
	for (const player of lobby.playersOf(userId)) lobby.leave(player);
	const isOver = () => checker.record?.Lock?.Token !== token && lobby.driver.get(key) === undefined;
	awaitRecovery(world, () => isOver());
	const left = checker.record?.Lock;
	if (left !== undefined && left.Token !== token && triesLeft > 0) {
		// Another load's acquiring write was applied late. The next join has to clear that lock.
		oracle.count("late acquire cleared for the next join");
		return visit(world, rules, userId, lobby, triesLeft - 1);
	}
	if (left !== undefined) oracle.broken(key, "a lock is left behind after everything has healed");
	if (lobby.driver.get(key) !== undefined) oracle.broken(key, "a profile is left open after its player left");
}

/** Checks that a payment into the guild is stored, and that no session lock is left on its record. Yields. */
function visitGuild(world: World, rules: Game, key: string, lobby: Lobby, isFirst = true): void {
	const { oracle } = rules;
	const checker = oracle.checker(key);
	const lock = checker.record?.Lock;
	const bound = RECOVERY_SECONDS + (lock !== undefined ? oracle.staleAfter(lock) : 0);
	const started = world.now();
	lobby.lockless.pay(key);
	lobby.server.spawn(() => lobby.lockless.save(key, false));
	const isStored = () =>
		oracle.deposits.every(
			(deposit, index) => deposit.key !== key || checker.has(index + 1) || deposit.server !== lobby.server,
		);
	while (!isStored()) {
		if (world.now() - started > bound) {
			return oracle.broken(
				key,
				`a payment on ${lobby.server.name} is not stored ${bound} s after everything has healed`,
			);
		}
		world.wait(0.5);
	}
	const left = checker.record?.Lock;
	if (left === undefined) return;
	// A transaction's lock that was applied late has no owner, and expires.
	if (left.Tx === true) return oracle.count("tx lock left until it expires");
	if (isFirst) {
		// A session's acquiring write was applied late. The next payment has to wait until that lock expires.
		oracle.count("late acquire of a guild went by age");
		return visitGuild(world, rules, key, lobby, false);
	}
	oracle.broken(key, "a lock is left behind after everything has healed");
}
