import { OpenProfile } from "../../../src/session/openProfile";
import { Profile } from "../../../src/session/profile";
import { BatonError } from "../../../src/errors";
import { receipts } from "../../../src/receipts/receipts";
import { trade } from "../../../src/transaction/trade";
import { TransactionOptions } from "../../../src/transaction/options";
import { Transactable } from "../../../src/transaction/context";
import { transaction } from "../../../src/transaction/transaction";
import { coreOf } from "../../specs/session/inside";
import { Answer, CommitSpan } from "../judge/commitSpans";
import { handedRound, Holdings } from "./holdings";
import type { Lobby } from "./lobby";
import { Operation } from "../oracle/commitChecker";
import { drawTransactionBurst, maybeTrip } from "./transactionBurst";

/** The error that a transaction's function throws on purpose. */
const THROWN = "the game's function fails";
/** The errors that a commit may return even without faults, because players join and leave. */
const EVEN_IN_CALM = ["busy", "released", "profile_closed", "lock_lost"];
const PRODUCT = 1;
/** How long the game waits for an undecided transaction to be settled. */
const PATIENCE_SECONDS = 200;

/** Returns true if the next load has to finish a trade of this profile. */
function isLeftToLoad(profile: Profile<Holdings>): boolean {
	const { why } = coreOf(profile).state as { readonly why?: BatonError };
	return why?.type === "unresolved_transaction";
}

/** Makes the trades, transactions and purchases of one server, and checks that their results are true. */
export class CommitActions {
	/** This server's operations whose calls have not returned. */
	public readonly open = new Set<Operation>();

	private readonly spans = new Map<Operation, CommitSpan>();
	private callback?: (receipt: ReceiptInfo) => Enum.ProductPurchaseDecision;

	public constructor(private readonly lobby: Lobby) {}

	/** Makes a trade between two users. Yields. */
	public trade(a: Profile<Holdings>, b: Profile<Holdings>): void {
		const { oracle, random } = this.lobby.rules;
		const operation = this.begin("trade");
		const answer = trade(
			a,
			b,
			(dataA, dataB) => {
				if (random.chance(0.05) || dataA.coins < 1) return false;
				operation.keys = [a.key, b.key];
				this.shown(operation);
				const [nextA, nextB] = handedRound([dataA, dataB], operation.id);
				return [nextA, nextB];
			},
			{ id: `T${operation.id}` },
		);
		this.answered(operation, answer);
		if (answer.success) {
			if (answer.value === false) return this.cancelled("trade", operation);
			if ([a, b].some((profile) => isLeftToLoad(profile))) oracle.count("trade committed, not settled");
			return this.tell("trade", operation, "committed");
		}
		const { error: cause } = answer;
		oracle.count(`trade ${cause.type}`);
		this.tell("trade", operation, cause.type === "undecided" ? "unknown" : "failed", cause);
	}

	/** Repeats an undecided trade with the same id. If it has committed, it must not be applied again. Yields. */
	public tradeAgain(operation: Operation, a: Profile<Holdings>, b: Profile<Holdings>): void {
		const { oracle } = this.lobby.rules;
		this.open.add(operation);
		let isMade = false;
		const answer = trade(
			a,
			b,
			(dataA, dataB) => {
				if (dataA.coins < 1) return false;
				isMade = true;
				this.shown(operation);
				const [nextA, nextB] = handedRound([dataA, dataB], operation.id);
				return [nextA, nextB];
			},
			{ id: `T${operation.id}` },
		);
		// A rejected repeat says nothing about the original commit, which may still be running.
		if (isMade || answer.success) this.answered(operation, answer);
		else this.open.delete(operation);
		if (!answer.success || answer.value === false) return;
		oracle.count(`trade ${isMade ? "made" : "known"} on the second asking`);
		oracle.operations.tell(operation, "committed");
	}

	/**
	 * Runs a transaction that changes the first `changes` profiles, and sends a message to each of `getters`. It may
	 * add a burst of other transactions, and a fault. Yields.
	 */
	public transact(
		profiles: ReadonlyArray<Transactable<Holdings>>,
		changes: number,
		options: TransactionOptions,
		getters: ReadonlyArray<string> = [],
	): void {
		const { server, rules } = this.lobby;
		const name = `rush ${rules.oracle.operations.all.size()}`;
		const random = rules.random.fork(name);
		const followers = drawTransactionBurst(random, name, { profiles, options }, this.lobby.openProfiles());
		if (!rules.isCalm && !followers.isEmpty())
			maybeTrip(random, rules.injections, server, [...followers[0].profiles, ...profiles]);
		for (const each of followers) {
			const follow = () => this.transactOnce(each.profiles, each.profiles.size(), each.options, getters);
			server.platform.task.delay(each.afterSeconds, follow);
		}
		this.transactOnce(profiles, changes, options, getters);
	}

	/** Runs one transaction, without a burst or an added fault. Yields. */
	public transactOnce(
		profiles: ReadonlyArray<Transactable<Holdings>>,
		changes: number,
		options: TransactionOptions,
		getters: ReadonlyArray<string> = [],
	): void {
		const { oracle, random } = this.lobby.rules;
		const letters = new Array<number>();
		let runs = 0;
		/** The operations whose results the function's last run saw before they were committed. */
		let staged = new Array<number>();
		const operation = this.begin("transaction");
		operation.name = options.id;
		const whim = random.fraction();
		const [isOk, answer] = pcall(() =>
			transaction(
				profiles,
				(ctx) => {
					runs += 1;
					if (runs === 2) oracle.count("transaction ran again after a shared commit failed");
					if (whim < 0.03) error(THROWN, 0);
					const all = profiles.map((profile) => ctx.get(profile));
					const isStaged = (id: number) => !oracle.operations.hasCommitted(oracle.operations.all[id - 1]);
					staged = all.reduce(
						(ids, data) => [...ids, ...data.operations.filter(isStaged)],
						new Array<number>(),
					);
					if (!staged.isEmpty()) oracle.count("transaction shared a commit");
					const [payer] = all;
					if (whim < 0.08 || payer.coins < changes - 1) return false;
					const changed = profiles.filter((_, index) => index < changes);
					operation.keys = changed.map(({ key }) => key);
					this.shown(
						operation,
						profiles.map(({ key }) => key),
						!getters.isEmpty(),
					);
					const handed = handedRound(
						all.filter((_, index) => index < changes),
						operation.id,
					);
					changed.forEach((profile, index) => ctx.set(profile, handed[index]));
					const { server, messages } = this.lobby;
					getters.forEach((key, index) => {
						letters[index] ??= oracle.letters.begin({ key, server, isPlain: false, operation }).id;
						ctx.send(messages.messageTo(key), key, letters[index]);
					});
				},
				{ ...options, rerun: whim < 0.8 },
			),
		);
		this.answered(operation, isOk ? answer : undefined);
		if (!isOk) {
			if (answer !== THROWN) error(answer, 0);
			return this.cancelled("transaction", operation);
		}
		if (answer.success) {
			// Rule 6.8: a result that depends on an earlier member of a shared commit holds only if that commits.
			const untrue = staged.find((id) => !oracle.operations.hasCommitted(oracle.operations.all[id - 1]));
			if (untrue !== undefined)
				oracle.broken(profiles[0].key, `operation ${operation.id} rests on ${untrue}, which is not committed`);
			if (answer.value === false) return this.cancelled("transaction", operation);
			return this.tell("transaction", operation, "committed");
		}
		const { error: cause } = answer;
		oracle.count(`transaction ${cause.type}`);
		this.tell("transaction", operation, cause.type === "undecided" ? "unknown" : "failed", cause);
		if (cause.type === "undecided") this.lobby.server.spawn(() => this.awaitSettled(profiles, operation));
		oracle.count(
			cause.cause !== undefined ? `transaction failed: ${cause.cause.type}` : `transaction failed: by another`,
		);
	}

	/** Makes a purchase for a user. Yields. */
	public buy(userId: number): void {
		const operation = this.begin("purchase");
		operation.keys = [`Player_${userId}`];
		this.ask(operation);
	}

	/** Calls `ProcessReceipt` for a purchase, as Roblox does until it is granted. Yields. */
	public ask(operation: Operation): void {
		const { oracle } = this.lobby.rules;
		const [key] = operation.keys;
		this.callback ??= receipts(this.lobby.driver, {
			[PRODUCT]: (data, { PurchaseId }) => {
				const id = tonumber(PurchaseId.sub(2))!;
				this.shown(oracle.operations.all[id - 1]);
				return { ...data, operations: [...data.operations, id] };
			},
		});
		this.open.add(operation);
		const decision = this.callback({
			PurchaseId: `P${operation.id}`,
			ProductId: PRODUCT,
			PlayerId: tonumber(key.match("%d+")[0])!,
		} as ReceiptInfo);
		this.answered(operation, decision === Enum.ProductPurchaseDecision.PurchaseGranted ? undefined : "put off");
		if (decision !== Enum.ProductPurchaseDecision.PurchaseGranted) return oracle.count("purchase not granted yet");
		oracle.count(operation.told === "committed" ? "purchase granted before" : "purchase granted");
		oracle.operations.tell(operation, "committed");
	}

	/** Returns the operations on a key whose outcome is live on this server, but not known to be stored. */
	public shownOn(key: string): ReadonlyArray<Operation> {
		return [...this.spans].mapFiltered(([operation, { keys, to }]) =>
			to === math.huge && keys.includes(key) ? operation : undefined,
		);
	}

	/** Returns `data` without the ids of the operations that are live here, but have not committed yet. */
	public withoutShown(key: string, data: Holdings): Holdings {
		const early = this.shownOn(key).filter((each) => !this.lobby.rules.oracle.operations.hasCommitted(each));
		return { ...data, operations: data.operations.filter((id) => !early.some((each) => each.id === id)) };
	}

	private begin(kind: Operation["kind"]): Operation {
		const { server, rules } = this.lobby;
		const operation = rules.oracle.operations.begin(kind, server, server.world.now());
		this.open.add(operation);
		return operation;
	}

	/** Call this when an operation's function is about to return an outcome for these keys. */
	private shown(operation: Operation, keys = operation.keys, sends = false): void {
		const { server, rules } = this.lobby;
		server.world.trace.note(
			server.name,
			`operation ${operation.id} (${operation.kind}) is shown: ${keys.join(", ")}`,
		);
		// A call that is repeated after `undecided` is another commit, which may outlast the first.
		const span = this.spans.get(operation);
		if (span === undefined || span.isAnswered === true)
			this.spans.set(operation, rules.oracle.edits.commits.begin(server, keys, sends));
	}

	private answered(operation: Operation, answer: Answer): void {
		this.open.delete(operation);
		this.lobby.rules.oracle.edits.commits.answered(this.spans.get(operation), answer);
	}

	/** Waits for a retry to settle an undecided transaction, so that its profiles accept edits. Counts the outcome. */
	private awaitSettled(profiles: ReadonlyArray<Transactable<Holdings>>, operation: Operation): void {
		const { oracle } = this.lobby.rules;
		const isStuck = () =>
			profiles.some(
				(profile) =>
					profile.active && profile instanceof OpenProfile && coreOf(profile).state.kind === "unsure",
			);
		if (!isStuck()) return;
		for (let waited = 0; waited < PATIENCE_SECONDS; waited++) {
			this.lobby.server.platform.task.wait(1);
			if (isStuck()) continue;
			if (profiles.some((profile) => !profile.active)) return;
			const ending = oracle.operations.hasCommitted(operation) ? "committed" : "aborted";
			return oracle.count(`unknown transaction settled by a retry: ${ending}`);
		}
	}

	private cancelled(what: string, operation: Operation): void {
		this.lobby.rules.oracle.count(`${what} cancelled`);
		this.lobby.rules.oracle.operations.tell(operation, "failed");
	}

	private tell(
		what: string,
		operation: Operation,
		told: "committed" | "failed" | "unknown",
		cause?: BatonError,
	): void {
		const { oracle } = this.lobby.rules;
		oracle.count(`${what} ${told}`);
		this.lobby.server.world.trace.note(
			this.lobby.server.name,
			`operation ${operation.id} (${what} of ${operation.keys.join(", ")}) ${told}${cause !== undefined ? `: ${cause}` : ""}`,
		);
		oracle.operations.tell(operation, told);
		// Even without faults, a reader on a closing server may abort the commit.
		const isOthers = cause?.type === "aborted" && cause.cause === undefined;
		if (cause !== undefined && !isOthers) this.lobby.expectCalm(operation.keys[0] ?? what, cause, EVEN_IN_CALM);
	}
}
