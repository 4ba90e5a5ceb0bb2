import { Fault, FaultEffect } from "../../../kit/cloud/faults";
import { SeededRandom } from "../../../kit/cloud/random";
import { ShutdownOrder } from "../../../kit/cloud/server";
import { MARKER_STORE } from "../../../src/recovery/markerStore";
import { keyOf } from "../main/lobby";
import { JOURNALS } from "../common/faultPlan";
import { Ledger } from "./ledger";
import { PetShop } from "./petShop";
import { ABSENT, GUILD, PLAYERS } from "./purse";

const CLICK_SECONDS = 0.1;
const COMMITS = [
	"trade",
	"trade",
	"transaction",
	"deposit",
	"withdrawal",
	"rush",
	"parcel",
	"parcel",
	"purchase",
] as const;
const EDITS = ["pet", "pet", "gift", "gift", "gift", "gift", "donation", "save", "look"] as const;
const EFFECTS: ReadonlyArray<FaultEffect> = [
	"failBefore",
	"failBefore",
	"loseAnswer",
	"landLate",
	"delay",
	"hang",
	"throttle",
];
const ORDERS: ReadonlyArray<ShutdownOrder> = ["removingFirst", "closeFirst", "closeOnly", "interleaved"];

type Button = (typeof COMMITS)[number] | (typeof EDITS)[number];

/** Players who click ten times a second while a commit is being stored, and may leave at any time. */
export class Crowd {
	public readonly shops = new Array<PetShop>();
	private readonly hasFaults: boolean;
	private readonly hasCrashes: boolean;
	/** The server of the next burst. */
	private home?: PetShop;

	public constructor(
		private readonly ledger: Ledger,
		private readonly random: SeededRandom,
	) {
		this.hasFaults = random.chance(0.4);
		this.hasCrashes = random.chance(0.4) || ledger.hasHandlers;
	}

	public open(knowsJunk = false): PetShop {
		const server = this.ledger.world.startServer();
		const shop = server.run(() => new PetShop(server, this.ledger, knowsJunk));
		this.shops.push(shop);
		return shop;
	}

	/** Plays one commit, and everything that its players and a bystander do meanwhile. Yields. */
	public burst(): void {
		const { random } = this;
		const { world } = this.ledger;
		const shop = this.gather();
		const left = [...PLAYERS];
		const [a, b, c] = PLAYERS.map(() => left.remove(random.integer(0, left.size() - 1))!);
		const commit = this.any(COMMITS);
		const clicks = random.integer(3, 16);
		const held = new Array<() => void>();
		for (let count = random.integer(1, 3); count > 0; count--) {
			const button = random.chance(0.8) ? this.any(EDITS) : this.any(["trade", "transaction", "parcel"] as const);
			const who = this.any([a, a, b, b, c]);
			const whom = this.any(PLAYERS.filter((each) => each !== who));
			held.push(() => this.press(shop, button, who, whom));
		}
		if (random.chance(0.25)) held.push(() => shop.click(() => shop.payAll()));
		const isStuck = this.hasFaults && random.chance(0.6);
		const faultAt = isStuck ? math.floor(clicks * random.fraction() ** 2) : -1;
		const leaveAt = random.integer(0, clicks - 1);
		const isOfGuild = commit === "deposit" || commit === "withdrawal" || commit === "rush";
		const rivalAt = isOfGuild && random.chance(0.4) ? random.integer(0, clicks - 1) : -1;
		const lullAt = random.chance(isStuck ? 0.6 : 0.3) ? random.integer(0, clicks - 1) : -1;
		if (random.chance(0.6)) this.press(shop, "pet", a, b);
		for (let click = 0; click < clicks; click++) {
			if (click === faultAt) this.disturb(shop, this.any([a, b]));
			if (click === 0 || (click === 1 && random.chance(0.3))) this.press(shop, commit, a, b);
			// A pause makes the remaining clicks meet a later step of the commit, or its timeouts.
			if (click === lullAt) world.wait(random.between(0, isStuck ? 20 : 2));
			for (const press of held) press();
			if (click === rivalAt) this.rival();
			if (click === leaveAt) this.maybeLeave(shop, this.any([a, b, c]));
			world.wait(CLICK_SECONDS);
		}
		world.wait(random.fraction() ** 2 * 8);
		if (this.ledger.hasHandlers) {
			// A handler may save between a gift's two edits. Outside a commit, only the next log write stores the other
			// half.
			this.press(shop, "gift", c, a);
			world.wait(random.between(0.3, 1.5));
		}
		if (this.hasCrashes && random.chance(0.4)) shop.server.crash();
	}

	/** Moves all players to one server. Yields until their profiles have loaded, or for 20 s. */
	private gather(): PetShop {
		const { home } = this;
		const shop = home?.server.alive === true && !home.server.closing ? home : this.open();
		this.home = shop;
		for (const userId of PLAYERS) if (shop.playerOf(userId) === undefined) this.hop(shop, userId);
		for (let left = 40; left > 0 && PLAYERS.some((id) => shop.profileOf(id) === undefined); left--)
			this.ledger.world.wait(0.5);
		return shop;
	}

	private hop(to: PetShop, userId: number): void {
		// A server may receive the next server's release request before it notices that its player has left.
		if (this.random.chance(0.7)) for (const shop of this.shops) if (shop.server.alive) shop.leave(userId);
		if (to.playerOf(userId) === undefined) to.server.join(userId);
	}

	private elsewhere(): PetShop {
		return (
			this.shops.find((shop) => shop !== this.home && shop.server.alive && !shop.server.closing) ?? this.open()
		);
	}

	private press(shop: PetShop, button: Button, who: number, whom: number): void {
		const { random } = this;
		if (button === "rush") {
			// All of these transactions but the first share a commit.
			for (const userId of PLAYERS) this.press(shop, random.chance(0.7) ? "deposit" : "withdrawal", userId, whom);
			return;
		}
		shop.click(() => {
			const [profile, other, { guild }] = [shop.profileOf(who), shop.profileOf(whom), shop];
			if (profile === undefined) return;
			if (button === "pet") return shop.buyPet(profile);
			if (button === "save") return shop.save(profile);
			if (button === "look") return random.chance(0.5) ? guild.fetch() : shop.driver.peek(whom);
			if (button === "purchase") return shop.buyCoins(profile);
			if (button === "parcel") return shop.transfer(button, profile, random.chance(0.5) ? ABSENT : whom);
			if (button === "deposit") return shop.transfer(button, profile, guild, random.chance(0.5));
			if (button === "withdrawal") return shop.transfer(button, guild, profile, random.chance(0.5));
			if (button === "donation") return shop.give(profile, guild, random.chance(0.5));
			if (other === undefined) return;
			if (button === "gift") shop.give(profile, other, random.chance(0.5));
			else if (button === "trade") shop.trade(profile, other);
			else shop.transfer(button, profile, other);
		});
	}

	/** Makes another server write to the guild too, and sometimes shut down meanwhile. */
	private rival(): void {
		const shop = this.elsewhere();
		shop.click(() => shop.sponsor());
		if (this.random.chance(0.5)) coroutine.wrap(() => shop.server.shutdown())();
	}

	private maybeLeave(shop: PetShop, userId: number): void {
		const { server } = shop;
		const roll = this.random.fraction();
		if (roll < 0.15) {
			shop.leave(userId);
		} else if (roll < 0.25) {
			this.hop(shop, userId);
		} else if (roll < 0.35) {
			this.hop(this.elsewhere(), userId);
		} else if (roll < 0.47 && !server.runner.paused) {
			// Roblox shuts down a server once all its players have left.
			this.ledger.count("everybody left");
			coroutine.wrap(() => server.shutdown({ order: this.any(ORDERS) }))();
		}
	}

	/** Makes the commit's DataStore calls fail for a while, or freezes its server while a participant joins another. */
	private disturb({ server }: PetShop, userId: number): void {
		const { random } = this;
		const { world } = this.ledger;
		if (random.chance(0.12) && !server.runner.paused && !server.closing) {
			server.pause();
			world.after(random.between(5, 25), () => server.resume());
			return this.hop(this.elsewhere(), userId);
		}
		const where = this.any<Partial<Fault>>([
			{},
			{},
			{ key: keyOf(userId) },
			{ key: keyOf(userId) },
			{ key: GUILD },
			{ store: MARKER_STORE },
			{ keyPrefix: JOURNALS },
		]);
		world.faults.add({
			...where,
			service: "DataStore",
			server,
			effect: this.any(EFFECTS),
			seconds: random.between(1, 20),
			lands: random.chance(0.5),
			chance: random.chance(0.7) ? 1 : 0.5,
			until: world.now() + 1 + 80 * random.fraction() ** 2,
		});
	}

	private any<V>(values: ReadonlyArray<V>): V {
		return values[this.random.integer(0, values.size() - 1)];
	}
}
