import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import {
	Profile,
	Result,
	Transactable,
	TransactionContext,
	TransactionOptions,
	TransactionOutcome,
} from "../../../src";
import { SETTLE_SECONDS, Started } from "../game";
import { Build } from "../releases/builds";
import { Inventory, MixedGame, plus } from "../releases/mixedGame";

export interface Payment extends TransactionOptions {
	/** Runs after the coins are staged, with the bank's coins from before. */
	readonly after?: (coins: number, ctx: TransactionContext) => boolean | void;
	/** Further participants. */
	readonly others?: ReadonlyArray<Transactable<Inventory>>;
}

/** A server whose players pay 10 coins each into the key `Bank`. Every record begins with 100 coins. */
export class Payers extends MixedGame {
	public readonly purses = new Array<Profile<Inventory>>();
	private started = new Array<Started<string>>();

	public constructor(world: World, users: ReadonlyArray<number>, build: Build = "today") {
		super(world, build);
		this.attach();
		for (const user of users) this.purses.push(this.joinUntilIn(user).profile);
	}

	/** Starts a payment by the purse at `index`; without one, the bank alone gets the coins. Does not yield. */
	public deposit(index: number | undefined, payment: Payment = {}): Started<string> {
		const { after, others = [], id, ttlSeconds, rerun } = payment;
		const purses = index !== undefined ? [this.purses[index]] : [];
		const started = this.start(() => {
			const bank = this.driver.lockless("Bank").unwrap();
			const process = (ctx: TransactionContext) => {
				const { coins } = ctx.get(bank);
				for (const purse of purses) ctx.set(purse, plus(ctx.get(purse), -10));
				ctx.set(bank, plus(ctx.get(bank), 10));
				return after?.(coins, ctx);
			};
			const [isOk, result] = pcall(() =>
				this.baton.transaction([...purses, bank, ...others], process, { id, ttlSeconds, rerun }),
			);
			return isOk ? wordOf(result) : `threw ${result}`;
		});
		this.started.push(started);
		return started;
	}

	/**
	 * Yields until the payments since the last call have returned, and returns their results in the order of their
	 * starts.
	 */
	public answers(): string {
		const { started } = this;
		this.started = [];
		this.world.waitUntil(() => started.every(({ answer }) => answer !== undefined), 300);
		return started.map(({ answer }) => answer!).join(" ");
	}

	/** Returns the committed coins of each purse, then those of the bank. Yields. */
	public balances(): string {
		const keys = [...this.purses.map(({ key }) => key), "Bank"];
		return keys.map((key) => this.run(() => this.driver.peek(key)).unwrap()?.coins ?? 100).join(" ");
	}

	public commits(): number {
		return this.writes({ store: "CKMarkers", op: "UpdateAsync" });
	}
}

export function wordOf(result: Result<TransactionOutcome>): string {
	if (result.success) return result.value || "cancelled";
	const { type: kind, cause } = result.error;
	return kind === "aborted" ? `aborted:${cause?.type}` : kind;
}

/** Runs `body` with a server on which the users 1 to 3 play. */
export function withPayers(body: (host: Payers, world: World) => void): void {
	simulate({}, (world) => {
		const host = new Payers(world, [1, 2, 3]);
		world.wait(SETTLE_SECONDS);
		body(host, world);
	});
}
