import { SeededRandom } from "../../../kit/cloud/random";
import { Diary, House, Parcel } from "./diary";
import { Extras, GiftServer, Seat } from "./giftServer";

/** What a game's leave handlers do with a gem. Only `stow` stays within the player's own profile. */
const MOVES = ["none", "stow", "give", "take", "mail"] as const;
type Move = (typeof MOVES)[number];

/** A game's leave handlers. Each packs the house of its visit, and may move a gem too, without a yield. */
export class LeaveHandlers implements Extras {
	public readonly hasMail: boolean;

	public constructor(
		private readonly random: SeededRandom,
		private readonly diary: Diary,
		private readonly accounts: ReadonlyArray<number>,
		public readonly hook: Extras["hook"],
		private readonly move: Move,
	) {
		this.hasMail = move === "mail";
	}

	public readonly onLoad = ({ server }: GiftServer, user: number): (() => void) => {
		const load = { ...this.diary.begin(server), user };
		this.diary.loads.push(load);
		return () => (load.to = this.diary.world.now());
	};

	public readonly onSeat = (host: GiftServer, user: number, seat: Seat): (() => void) => {
		const { diary } = this;
		const { server } = host;
		const house: House = {
			name: `house${diary.houses.size() + 1}`,
			server,
			user,
			hold: diary.holdOf(server, user),
		};
		diary.houses.push(house);
		if (seat.data().chest !== undefined) diary.noteGems([user]);
		seat.edit((data) => {
			data.houses ??= {};
			if (data.chest !== undefined) data.gems.push(data.chest);
			data.chest = undefined;
		});
		return () => this.leave(host, seat, house);
	};

	private leave(host: GiftServer, seat: Seat, house: House): void {
		const { random, diary } = this;
		house.leftAt = diary.world.now();
		if (!seat.edit((data) => ((data.houses ??= {})[house.name] = true))) return;
		this.note(`${house.user} packs ${house.name}`);
		if (this.move === "none" || random.chance(0.4)) return;
		if (this.move === "stow") return this.stow(seat, house);
		const others = this.accounts.filter((user) => user !== house.user);
		const other = others[random.integer(0, others.size() - 1)];
		if (this.move === "mail") return this.mail(host, seat, house, other);
		const partner = host.seatOf(other);
		if (partner === undefined) return;
		const [giver, taker] = this.move === "give" ? [seat, partner] : [partner, seat];
		const gem = this.remove(giver);
		if (gem === undefined) return;
		assert(
			taker.edit((data) => data.gems.push(gem)),
			"an active session has rejected a gem",
		);
		house.gem = "moved";
		this.note(`${house.user} ${this.move}s ${gem}, with ${other}`);
	}

	private stow(seat: Seat, house: House): void {
		if (seat.data().chest !== undefined || seat.data().gems.isEmpty()) return;
		seat.edit((data) => (data.chest = data.gems.shift()));
		house.gem = "stowed";
		this.note(`${house.user} stows a gem`);
	}

	private mail(host: GiftServer, seat: Seat, house: House, to: number): void {
		const { diary } = this;
		const gem = this.remove(seat);
		if (gem === undefined) return;
		house.gem = "moved";
		this.note(`${house.user} mails ${gem} to ${to}`);
		const parcel: Parcel = { ...diary.begin(host.server), gem, sender: house.user, recipient: to, isStored: false };
		diary.parcels.push(parcel);
		host.server.task.spawn(() => {
			parcel.isStored = host.mail(to, gem);
			parcel.to = diary.world.now();
			this.note(`the mail of ${gem} ${parcel.isStored ? "is stored" : "has failed"}`);
		});
	}

	/** Removes the first gem, and returns it. */
	private remove(seat: Seat): string | undefined {
		const gem = seat.data().gems[0];
		return gem !== undefined && seat.edit((data) => data.gems.shift()) ? gem : undefined;
	}

	private note(text: string): void {
		this.diary.world.trace.note("handler", text);
	}
}

/** Draws where a game's leave handlers run, and how they move gems. One game in five has none. */
export function drawLeaveHandlers(
	random: SeededRandom,
	diary: Diary,
	accounts: ReadonlyArray<number>,
): LeaveHandlers | undefined {
	if (random.chance(0.2)) return undefined;
	const hook = random.chance(0.5) ? "session" : "PlayerRemoving";
	const move = MOVES[random.integer(0, MOVES.size() - 1)];
	diary.world.trace.note("handler", `runs in ${hook}, and its move is ${move}`);
	return new LeaveHandlers(random, diary, accounts, hook, move);
}
