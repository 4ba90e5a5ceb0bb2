import { World } from "../../../kit/cloud/world";
import { Data, idOfMessage, idsOf, template } from "../differential/apis";
import { Library, STORE } from "../fleet/games";
import { Judge } from "../judge/judge";
import { endFaults, REJOIN_SECONDS } from "../common/recoveryBound";
import { Findings } from "../common/sideGame";
import { GUILD, GUILDS, keyOfSide, PETS, Shop, Side } from "./shop";

export const SIDES: ReadonlyArray<Side> = ["coins", "pets"];
/** The longest that a write hangs, plus the pause before its retry. */
const SETTLE_SECONDS = 70;
/** How long a message may take to arrive: three autosaves of ProfileService. */
const MAIL_SECONDS = 100;

export interface TownOptions {
	readonly library: Library;
	/** False runs the driver with `tails: false`. */
	readonly hasTails: boolean;
}

/** A trade or transaction, and the result of its call. */
interface Deal {
	readonly id: string;
	readonly keys: ReadonlyArray<string>;
	told?: "committed" | "failed";
}

/** The servers of a mixed game, and its judge. */
export class Town {
	public readonly world: World;
	public readonly edits: Judge;
	public readonly shops = new Array<Shop>();
	private readonly users = new Set<number>();
	/** True if a deal has a message, which is applied only a few saves after its recipient has joined. */
	private awaitsMail = false;
	private readonly deals = new Array<Deal>();
	private ids = 0;

	public constructor(
		public readonly findings: Findings,
		public readonly options: TownOptions,
	) {
		this.world = findings.world;
		this.edits = new Judge(this.world, { stores: [STORE, PETS], idsOf, idOfMessage }, findings);
	}

	public newId(kind: string): string {
		return `${kind}${++this.ids}`;
	}

	public newDeal(keys: ReadonlyArray<string>): Deal {
		const deal = { id: this.newId("deal"), keys };
		this.deals.push(deal);
		return deal;
	}

	/** Checks that all deals so far have committed. They have no time limit, so only another server may abort one. */
	public expectCommitted(): void {
		for (const { id, keys, told } of this.deals)
			if (told !== "committed") this.findings.broken(keys[0], `${id} is not committed after its outage`);
	}

	/** Call this when a deal sends this user a message, so that the user joins at the end. */
	public expectMail(user: number): void {
		this.users.add(user);
		this.awaitsMail = true;
	}

	/** Pads the guild's record with this many bytes, which never change. */
	public fillGuild(bytes: number): void {
		const Data = { ...template(), ballast: "x".rep(bytes) };
		this.world.store(GUILDS).set(GUILD, { Data, Meta: { Turn: 1, Migrations: [] } });
	}

	/** Starts a server, and lets these users join. Yields until they can play, or for `seconds`. */
	public open(users: ReadonlyArray<number>, seconds = 20): Shop {
		const { world } = this;
		const server = world.startServer();
		const shop = server.run(() => new Shop(server, this));
		const deadline = world.now() + seconds;
		this.shops.push(shop);
		for (const user of users) this.users.add(user);
		while (world.now() < deadline && server.alive) {
			const waiting = users.filter((user) => SIDES.some((side) => !shop.has(user, side)));
			if (waiting.isEmpty()) break;
			for (const user of waiting) shop.join(user);
			world.wait(1);
		}
		return shop;
	}

	/** Ends the faults, shuts the servers down, joins all users to a new one, and checks what it loads. Yields. */
	public finish(): void {
		const { world, findings } = this;
		endFaults(world);
		for (const { server } of this.shops) if (server.alive) server.heal();
		world.wait(SETTLE_SECONDS);
		for (const { server } of this.shops) server.shutdown();
		const users = [...this.users].sort((a, b) => a < b);
		const last = this.open(users, REJOIN_SECONDS);
		if (this.awaitsMail) world.wait(MAIL_SECONDS);
		const kept = new Map([[GUILD, idsOf(last.server.run(() => last.guilds.peek(GUILD)).unwrap() as Data)]]);
		for (const user of users) {
			for (const side of SIDES) {
				const key = keyOfSide(user, side);
				if (last.has(user, side)) kept.set(key, [...last.idsOf(user, side)]);
				else findings.broken(key, "nobody gets in after everything has healed");
			}
		}
		for (const { id, keys, told } of this.deals) {
			const count = keys.filter((key) => kept.get(key)?.includes(id) === true).size();
			const isTrue = told === undefined || (told === "committed") === count > 0;
			if (count > 0 && count < keys.size()) findings.broken(keys[0], `half of ${id} is stored`);
			if (!isTrue) findings.broken(keys[0], `${id} was called ${told}, and ${count} records have it`);
		}
		this.edits.finish();
	}
}
