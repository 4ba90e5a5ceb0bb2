import { SeededRandom } from "../../../kit/cloud/random";
import { World } from "../../../kit/cloud/world";
import { Errand } from "./game";
import { Venue } from "./venue";

/** The users from 1 to this id keep returning. All others visit once. */
const REGULARS = 40;
const REGULAR_SHARE = 0.3;
/** Errands also address this many of the newest users, some of whom are still on the server. */
const RECENT_USERS = 16;
const TURNS_PER_VISIT = 12;
/** Each trade has two players, so one who starts this many takes part in three. */
const TRADES_PER_VISIT = 1.5;

/** The players of the server under test, and a tally of what they have achieved. */
export class Crowd {
	/** How often each thing has succeeded. It has a 0 for one that was only tried. */
	public readonly tally = new Map<string, number>();
	private readonly errandNames: ReadonlyArray<string>;
	private lastUser = REGULARS;
	private lastSerial = 0;
	private visitors = 0;

	public constructor(
		private readonly world: World,
		private readonly random: SeededRandom,
		private readonly venue: Venue,
	) {
		const names = new Array<string>();
		for (const [name] of pairs(venue.game.errands)) names.push(name);
		this.errandNames = names.sort();
		for (const name of [...names, "trades", "purchases", "failed loads", "handoffs", "recovered crashes"])
			this.count(name, false);
	}

	public count(what: string, hasSucceeded: boolean): void {
		this.tally.set(what, (this.tally.get(what) ?? 0) + (hasSucceeded ? 1 : 0));
	}

	public newUser(): number {
		return ++this.lastUser;
	}

	/** Like `Venue.admit`, and counts the outcome. */
	public admit(userId: number): Player | undefined {
		const player = this.venue.admit(userId);
		this.count(player !== undefined ? "visits" : "failed loads", true);
		return player;
	}

	/** Runs a player's `visit` in a new thread, which {@link waitUntilGone} waits for. */
	public start(visit: () => void): void {
		this.visitors += 1;
		this.venue.server.spawn(() => {
			visit();
			this.visitors -= 1;
		});
	}

	public waitUntilGone(): void {
		while (this.visitors > 0) this.world.wait(5);
	}

	/** Keeps `seats` players on the server for `seconds`. Does not yield. */
	public fill(seats: number, seconds: number, visitSeconds: number): void {
		const { world, random } = this;
		const closesAt = world.now() + seconds;
		for (const _ of $range(1, seats)) {
			this.start(() => {
				while (world.now() < closesAt) {
					const regular = random.integer(1, REGULARS);
					const isHere = this.venue.server.players().some(({ UserId }) => UserId === regular);
					const player = this.admit(!isHere && random.chance(REGULAR_SHARE) ? regular : this.newUser());
					if (player === undefined) continue;
					const stay = math.min(visitSeconds * random.between(0.2, 1.8), closesAt - world.now());
					this.play(player, stay, visitSeconds);
					this.venue.server.leave(player);
				}
			});
		}
	}

	/** Plays for `seconds`, at the pace of a visit of `visitSeconds`. The last turn may still run when it returns. */
	public play(player: Player, seconds: number, visitSeconds: number): void {
		const { world, random } = this;
		const endsAt = world.now() + seconds;
		while (world.now() < endsAt && player.Parent !== undefined) {
			world.wait((random.between(0, 2) * visitSeconds) / TURNS_PER_VISIT);
			this.takeTurn(player);
		}
	}

	public buy(player: Player): void {
		this.run(player, "purchases", this.venue.game.buy);
	}

	private takeTurn(player: Player): void {
		const { random, venue, errandNames } = this;
		const { game: rules } = venue;
		venue.act(player, rules.earn);
		if (random.chance(TRADES_PER_VISIT / TURNS_PER_VISIT)) {
			const others = venue.server.players().filter((other) => other !== player);
			const partner = others[random.integer(0, others.size() - 1)] as Player | undefined;
			const buyer = partner && rules.profileOf(partner);
			if (buyer !== undefined) this.run(player, "trades", ({ profile }) => rules.trade(profile, buyer));
		} else if (random.chance(0.1)) {
			this.buy(player);
		} else if (random.chance(0.6)) {
			const name = errandNames[random.integer(0, errandNames.size() - 1)];
			this.run(player, name, rules.errands[name]);
		}
	}

	private run(player: Player, name: string, errand: Errand<object>): void {
		const { random, lastUser } = this;
		const friend = random.chance(0.5) ? random.integer(1, REGULARS) : lastUser - random.integer(0, RECENT_USERS);
		const serial = ++this.lastSerial;
		this.venue.act(player, (profile) => this.count(name, errand({ player, profile, friend, serial })));
	}
}
