import type { DataDriver } from "@rbxts/baton";
import { Client, Cloud, GameServer } from "@rbxts/baton-kit";

/** What a client may send in place of a number of coins. */
export const NO_AMOUNTS: ReadonlyArray<defined> = [-5, 0, 0.5, 1.5, 0 / 0, math.huge, -math.huge, "5", {}];

const CLICK_SECONDS = 0.1;
const CLICKS = 80;
/** Enough for a crashed server's locks to be taken, and then for its requests to be settled. */
const SETTLE_SECONDS = 40;

export function sumOf<T>(list: ReadonlyArray<T>, pick: (each: T) => number): number {
	let sum = 0;
	for (const each of list) sum += pick(each);
	return sum;
}

/** The data of all records of a store. */
export function storedIn<T extends defined>(cloud: Cloud, name: string): Array<T> {
	const store = cloud.store(name);
	return store.keys().mapFiltered((key) => store.get<{ Data?: T }>(key)?.Data);
}

/** Impatient players on several servers, each of which runs one whole block of the documentation. User ids begin with 1. */
export class Crowd<Recipe extends { readonly playerData: unknown }> {
	public readonly cloud = new Cloud({ switches: { strictConflicts: true } });
	public readonly clients = new Array<Client>();
	/** What the clicks of {@link rush} have answered. */
	public readonly answers = new Set<string>();
	private readonly servers = new Array<GameServer>();

	public constructor(
		private readonly module: string,
		players: number,
		owned: (userId: number) => object,
		servers = 2,
	) {
		const { cloud } = this;
		cloud.expectWarning("which has stopped");
		for (const _ of $range(1, servers)) this.servers.push(this.start());
		for (const userId of $range(1, players)) this.clients.push(this.servers[(userId - 1) % servers].join(userId));
		cloud.wait(10);
		for (const { server, player, userId } of this.clients) {
			const driver = server.require<Recipe>(module).playerData as DataDriver<object>;
			const profile = driver.profileOf(player)!;
			server.run(() => profile.update((data) => ({ ...data, ...owned(userId) })).unwrap());
			server.server.spawn(() => profile.save().unwrap());
		}
		cloud.wait(10);
	}

	/** One call for one player, and its answer. */
	public ask(userId: number, call: (recipe: Recipe, player: Player) => string): string {
		const { server, player } = this.clients[userId - 1];
		const recipe = server.require<Recipe>(this.module);
		return server.run(() => call(recipe, player));
	}

	/**
	 * Everybody clicks ten times a second. The first server crashes at its write `crashAt`, and a player of the second one
	 * leaves in the middle of a request. Then all come together and click again.
	 */
	public rush(crashAt: number, click: (recipe: Recipe, player: Player, click: number) => string): void {
		const clickAll = (count: number): void => {
			for (const client of this.clients.filter((each) => each.isPlaying())) {
				const { server, player } = client;
				const recipe = server.require<Recipe>(this.module);
				server.server.spawn(() => this.answers.add(click(recipe, player, count)));
			}
			this.cloud.wait(CLICK_SECONDS);
		};
		const [doomed] = this.servers;
		doomed.crashAtWrite(crashAt);
		for (const count of $range(1, CLICKS)) {
			clickAll(count);
			if (count === crashAt) this.clients[1].leave();
		}
		this.cloud.waitUntil(() => !doomed.isRunning());
		this.gather();
		for (const count of $range(1, CLICKS / 4)) clickAll(count);
	}

	/** Those who are out of the game join a new server. */
	public gather(): void {
		const server = this.start();
		this.servers.push(server);
		for (const client of this.clients) if (!client.isPlaying()) client.join(server);
		this.cloud.wait(SETTLE_SECONDS);
	}

	/** Closes all servers, and returns the stored data of each player. Throws if one still has an open request. */
	public finish<Data extends object>(): Array<Data> {
		this.cloud.wait(SETTLE_SECONDS);
		for (const server of this.servers) if (server.isRunning()) server.close();
		return this.clients.map(({ userId }) => {
			const { Data: data } = this.cloud.store("PlayerData").get<{ Data: Data }>(`Player_${userId}`)!;
			assert(!("CKEscrow" in data), `user ${userId} has an open request`);
			return data;
		});
	}

	private start(): GameServer {
		const server = this.cloud.startServer({ scripts: false });
		server.require<Recipe>(this.module);
		return server;
	}
}
