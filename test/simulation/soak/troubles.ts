import { Fault } from "../../../kit/cloud/faults";
import { SeededRandom } from "../../../kit/cloud/random";
import { World } from "../../../kit/cloud/world";
import { Crowd } from "./crowd";
import { Setup } from "./game";
import { Venue } from "./venue";

/** Longer than a player waits for a load. */
const OUTAGE_SECONDS = 45;
/** Long enough for the write-ahead log to store a change. */
const LOGGED_SECONDS = 10;
/** A rush takes five minutes, and five of them have more purchases than `onGranted` remembers. */
const RUSH = { players: 60, purchases: 2, secondsPerPurchase: 2 };

/** What goes wrong around the server under test. Each method yields until its trouble is over. */
export class Troubles {
	public constructor(
		private readonly world: World,
		private readonly random: SeededRandom,
		private readonly venue: Venue,
		private readonly crowd: Crowd,
		private readonly startPeer: () => Venue,
	) {}

	/** Returns one trouble of each kind. */
	public all({ option }: Setup): ReadonlyArray<() => void> {
		const records = option === "httpBackend" ? "Http" : "DataStore";
		const flaky = (effect: Fault["effect"]): Fault => ({ service: records, effect, chance: 0.1, seconds: 40 });
		return [
			() => this.outage({ service: records, effect: "failBefore" }),
			() => this.crashPeer(),
			() => this.outage({ service: "MemoryStore", effect: "failBefore" }),
			() => this.outage(flaky("loseAnswer"), flaky("landLate"), flaky("delay"), flaky("throttle")),
			() => this.outage({ service: "Messaging", effect: "failBefore" }),
		];
	}

	/** Sends many new players through the server, each of whom earns and buys, while no score can be written. */
	public rush(): void {
		const { world, venue, crowd } = this;
		const boards = world.faults.add({
			service: "DataStore",
			op: "SetAsync",
			keyPrefix: "Player_",
			effect: "failBefore",
		});
		for (const _ of $range(1, RUSH.players)) {
			const player = crowd.admit(crowd.newUser());
			if (player === undefined) continue;
			venue.act(player, venue.game.earn);
			for (const _ of $range(1, RUSH.purchases)) {
				crowd.buy(player);
				world.wait(RUSH.secondsPerPurchase);
			}
			venue.server.leave(player);
		}
		boards.remove();
	}

	/** Puts the faults in force for a short time, in which a player joins. */
	private outage(...faults: Array<Fault>): void {
		const handles = faults.map((fault) => this.world.faults.add(fault));
		this.visit(this.crowd.newUser());
		this.world.wait(OUTAGE_SECONDS);
		for (const handle of handles) handle.remove();
	}

	/**
	 * Starts another server with four players, and crashes it during a trade. One player moves to the server under test
	 * before the crash, and two after it. The fourth is left to a sweep.
	 */
	private crashPeer(): void {
		const { world, crowd } = this;
		const peer = this.startPeer();
		const players = [1, 2, 3, 4].mapFiltered(() => peer.admit(crowd.newUser()));
		const [hopper, returner, seller, buyer] = players;
		if (players.size() < 4) return peer.server.crash();
		for (const player of players) peer.act(player, peer.game.earn);
		this.visit(hopper.UserId, "handoffs");
		world.wait(LOGGED_SECONDS);
		peer.act(seller, (profile) => peer.game.trade(profile, peer.game.profileOf(buyer)!));
		world.wait(this.random.between(0, 1.5));
		peer.server.crash();
		for (const { UserId } of [returner, seller]) this.visit(UserId, "recovered crashes");
	}

	/** Lets a user join and leave. With `what`, counts whether the user's earnings from another server have arrived. */
	private visit(userId: number, what?: string): void {
		const { venue, crowd } = this;
		crowd.start(() => {
			const player = crowd.admit(userId);
			if (player === undefined) return;
			if (what !== undefined) crowd.count(what, venue.game.earnedBy(venue.game.profileOf(player)!) > 0);
			venue.server.leave(player);
		});
	}
}
