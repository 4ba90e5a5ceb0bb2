import { World } from "../../../kit/cloud/world";
import { Office } from "../admin/office";
import { GameOptions, USER } from "../game";
import { Mail, Post } from "../message/post";

export const HOUR = 3600;

/** A player, and support staff whose messages wait until the player joins. */
export class Ticket {
	public readonly office: Office;

	public constructor(
		public readonly world: World,
		private readonly options: GameOptions<Mail> = {},
	) {
		this.office = new Office(world, {}, options.build);
	}

	/** Runs `step` and waits an hour, so that its version is kept. Returns a time at which that version was current. */
	public hourAfter(step: () => unknown): number {
		step();
		const moment = this.world.cloudTime() + 1;
		this.world.wait(HOUR);
		return moment;
	}

	public send(coins: number, id?: string): number {
		return this.hourAfter(() => this.office.ask((desk) => desk.send(USER, "grant", coins, id)).unwrap());
	}

	public restore(moment: number): number {
		return this.hourAfter(() =>
			this.office.ask((desk) => desk.restore(USER, moment, { evenIfErased: true })).unwrap(),
		);
	}

	public restoreAt(moment: number): void {
		this.onServer((post) => post.run(() => post.driver.restoreAt(USER, moment)).unwrap());
	}

	/** Lets the player join and leave, and returns their coins. */
	public visit(): number {
		return this.onServer((post) => post.join().profile.data.coins);
	}

	/** Sends 500 and later 7, with a visit after each, so that the record forgets the first id. */
	public payTwoTimes(): { readonly firstWaits: number; readonly bothApplied: number } {
		const firstWaits = this.send(500);
		this.visit();
		this.send(7);
		return { firstWaits, bothApplied: this.hourAfter(() => this.visit()) };
	}

	private onServer<R>(body: (post: Post) => R): R {
		const post = new Post(this.world, this.options);
		const result = body(post);
		post.server.shutdown();
		return result;
	}
}
