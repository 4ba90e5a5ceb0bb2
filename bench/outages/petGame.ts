import { SeededRandom } from "../../kit/cloud/random";
import { Server } from "../../kit/cloud/server";
import { newPet } from "../../scenarios/cases/workloads";
import { PetPace } from "./plan";
import { PetData, PetProfile, PetStore } from "./stores";

const HATCH_SECONDS: Record<PetPace, number> = { small: math.huge, calm: 30, busy: 1 };
/** Events per player and minute. */
const RATES = { gifts: 1, trades: 1 / 6, purchases: 1 / 12 };
/** So many of each player's first pets are locked. Only those change hands, and none of them is ever deleted. */
const LOCKED_PETS = 10;

interface Owner {
	readonly player: Player;
	readonly profile: PetProfile;
}

/** Players on one server, who earn every second, hatch pets, give and trade them, and make purchases. */
export class PetGame {
	/** The ids of the pets that must exist exactly once. */
	public readonly lockedPets = new Array<string>();
	public readonly purchases = new Array<{ readonly id: string; readonly at: number; grantedAt?: number }>();
	/** The coins of each user, who earns one for each second of play. */
	public readonly coins = new Map<number, number>();
	private seconds = 0;
	private readonly owners = new Array<Owner>();
	private readonly random: SeededRandom;
	private isPlaying = true;

	/** Yields until the profiles of all players of the server are loaded, with `pets` saved pets each. */
	public constructor(
		private readonly server: Server,
		private readonly store: PetStore,
		private readonly pets: number,
	) {
		this.random = server.world.random.fork("pets");
		for (const player of server.players()) {
			server.run(() => {
				const profile = store.load(player)!;
				profile.edit((data) => {
					for (const count of $range(1, pets)) this.addPet(data, count <= LOCKED_PETS);
				});
				// A granted purchase proves on every library that the pets are saved.
				assert(profile.buy(this.newId()), "the first purchase is granted");
				this.owners.push({ player, profile });
			});
		}
		server.platform.players.PlayerRemoving.Connect((player) => {
			const index = this.owners.findIndex((owner) => owner.player === player);
			if (index !== -1) this.owners.remove(index);
		});
	}

	/** Lets a new player without pets take part, once the profile is loaded. Does not yield. */
	public admit(player: Player): void {
		this.server.spawn(() => {
			const profile = this.store.load(player);
			if (profile !== undefined && player.Parent !== undefined) this.owners.push({ player, profile });
		});
	}

	/** Plays until {@link stop}. Does not yield. */
	public start(pace: PetPace): void {
		this.repeat(
			() => 1,
			() => this.playSecond(HATCH_SECONDS[pace]),
		);
		this.atRandom(RATES.purchases, ({ profile }) => {
			const { world } = this.server;
			const purchase: PetGame["purchases"][number] = { id: this.newId(), at: world.now() };
			this.purchases.push(purchase);
			if (profile.buy(purchase.id)) purchase.grantedAt = world.now();
		});
		if (this.owners.size() < 2) return;
		this.atRandom(RATES.trades, (a, b) =>
			this.store.trade(a.player, b.player, (mine, yours) => {
				const id = this.anyLockedPet(mine);
				if (id === undefined) return;
				yours.pets.set(id, mine.pets.get(id)!);
				mine.pets.delete(id);
			}),
		);
		if (pace === "small") return;
		this.atRandom(RATES.gifts, ({ profile: from }, { profile: to }) => {
			const id = this.anyLockedPet(from.data());
			if (id === undefined) return;
			const pet = { ...from.data().pets.get(id)! };
			from.edit((data) => data.pets.delete(id));
			to.edit((data) => data.pets.set(id, pet));
		});
	}

	public stop(): void {
		this.isPlaying = false;
	}

	private playSecond(hatchSeconds: number): void {
		this.seconds += 1;
		for (const { player, profile } of this.owners) {
			const second = this.seconds + 7 * player.UserId;
			profile.earn();
			this.coins.set(player.UserId, (this.coins.get(player.UserId) ?? 0) + 1);
			if (second % hatchSeconds === 0) profile.edit((data) => this.addPet(data, false));
			if (second % 60 === 0) profile.edit((data) => this.deleteSurplus(data));
		}
	}

	private addPet({ pets }: PetData, locked: boolean): void {
		const id = this.newId();
		pets.set(id, { ...newPet(this.random), locked });
		if (locked) this.lockedPets.push(id);
	}

	private deleteSurplus({ pets }: PetData): void {
		const unlocked = [...pets].mapFiltered(([id, { locked }]) => (locked ? undefined : id)).sort();
		while (unlocked.size() > this.pets - LOCKED_PETS)
			pets.delete(unlocked.remove(this.random.integer(0, unlocked.size() - 1))!);
	}

	private anyLockedPet({ pets }: ReturnType<PetProfile["data"]>): string | undefined {
		const owned = this.lockedPets.filter((id) => pets.has(id));
		return owned.isEmpty() ? undefined : owned[this.random.integer(0, owned.size() - 1)];
	}

	private newId(): string {
		return this.server.platform.http.GenerateGUID(false);
	}

	/** Starts `action` for a random player and the next one, at independent moments. */
	private atRandom(perPlayerMinute: number, action: (a: Owner, b: Owner) => void): void {
		const { owners, random } = this;
		this.repeat(
			() => (-60 / perPlayerMinute / owners.size()) * math.log(1 - random.fraction()),
			() => {
				const index = random.integer(0, owners.size() - 1);
				action(owners[index], owners[(index + 1) % owners.size()]);
			},
		);
	}

	private repeat(pauseSeconds: () => number, action: () => void): void {
		const { server } = this;
		server.spawn(() => {
			for (server.task.wait(pauseSeconds()); this.isPlaying; server.task.wait(pauseSeconds()))
				server.task.spawn(action);
		});
	}
}
