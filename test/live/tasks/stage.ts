import { ServerStorage } from "@rbxts/services";
import type * as Baton from "../../../src";
import { CheckStore } from "../checkStore";
import { FullKey } from "../fullKey";
import { Findings } from "./findings";
import { Link } from "./link";
import { OwnCloud, OwnStore } from "./ownCloud";
import { StandIns } from "./standIns";

export interface Coins {
	readonly coins: number;
	/** Values that an encoding could change. */
	readonly samples?: { readonly bytes: buffer; readonly number: number; readonly position: Baton.Stored<Vector3> };
}

/** A part of the check. Task `a` notes the findings; `b`, if the scene needs it, is the other server. Both yield. */
export interface Scene {
	readonly title: string;
	/** The reads, and as many writes, that each server's budget must have first. */
	readonly requests: number;
	readonly a: (stage: Stage) => void;
	readonly b?: (stage: Stage) => void;
}

/** A module that the task's script has put into ServerStorage. */
export function library<T>(name: "Baton" | "BatonCopy" | "ProfileStore"): T {
	// eslint-disable-next-line @typescript-eslint/no-require-imports -- Roblox's require
	return require((ServerStorage.FindFirstChild(name) as ModuleScript | undefined) ?? error(`no ${name}`, 0)) as T;
}

/** The value of a result. Throws its message as a text, which a report can show. */
export function valueOf<T>(result: Baton.Result<T>): T {
	return result.success ? result.value : error(`${result.error.type}: ${result.error.message}`, 0);
}

/** One server of a small game on `Baton.rbxm`. */
export class Stage {
	public readonly baton: typeof Baton;
	public readonly platform: Writable<Baton.Platform>;
	public readonly standIns = new StandIns();
	public readonly cloud: OwnCloud;
	/** Keys for calls past Baton. */
	public readonly raw: OwnStore;
	public readonly players: Baton.DataDriver<Coins>;
	public readonly guilds: Baton.DataDriver<Coins>;
	/** Moves coins from a player to a guild, or back if they are negative. */
	public readonly bank: Baton.Escrow<Coins, number, number>;
	/** What Baton has warned of. */
	public readonly warnings = new Array<string>();
	/** The seconds of two messages and two writes, once they are measured. No hop is quicker. */
	public hopFloor?: number;
	/** The key that is over its throughput, once that is measured. */
	public fullKey?: FullKey;
	private readonly closers = new Array<() => void>();

	public constructor(
		public readonly link: Link,
		public readonly found: Findings,
		stored: CheckStore,
		module: "Baton" | "BatonCopy" = "Baton",
	) {
		this.baton = library<typeof Baton>(module);
		this.platform = this.baton.robloxPlatform();
		const { baton, platform } = this;
		const { bindToClose } = platform;
		this.cloud = new OwnCloud(platform, stored);
		this.raw = new OwnStore(this.cloud, "raw/");
		platform.players = this.standIns;
		platform.warn = (message) => this.cloud.isCut || this.warnings.push(message);
		platform.bindToClose = (callback) => {
			this.closers.push(callback);
			bindToClose(() => this.cloud.isCut || callback());
		};
		this.players = new baton.DataDriver<Coins>({ name: "Players", defaults: { coins: 100 } });
		this.guilds = new baton.DataDriver<Coins>({ name: "Guilds", defaults: { coins: 0 } });
		this.bank = baton.escrow(this.players, this.guilds, "bank", {
			take: (data, amount: number) => {
				data.coins -= math.max(amount, 0);
				return amount;
			},
			decide: (guild, amount) => (guild.coins + amount < 0 ? undefined : (guild.coins += amount)),
			give: (data, amount) => (data.coins -= math.min(amount, 0)),
			refund: (data, amount) => (data.coins += math.max(amount, 0)),
		});
		this.players.attach();
	}

	/** Lets a player in. Yields until the profile is there. */
	public join(userId: number): Baton.Profile<Coins> {
		return valueOf(this.players.waitForProfile(this.standIns.join(userId)));
	}

	/** Yields until the player's data are released. */
	public leave(profile: Baton.Profile<Coins>): void {
		const { player } = profile;
		valueOf(profile.release());
		if (player !== undefined) this.standIns.leave(player);
	}

	/** Does what Roblox does when a server closes. Yields. */
	public shutDown(): void {
		for (const closer of this.closers) closer();
	}

	/** Runs so many jobs at once. Yields until all have ended, and throws the first error. */
	public together(count: number, job: (index: number) => void): void {
		let [left, problem]: [number, unknown] = [count, undefined];
		for (let index = 1; index <= count; index++) {
			task.spawn(() => {
				const [fine, cause] = pcall(job, index);
				if (!fine) problem ??= cause;
				left -= 1;
			});
		}
		while (left > 0) task.wait();
		if (problem !== undefined) error(problem, 0);
	}
}

/** Changes the coins of a profile, without a save. */
export function setCoins(profile: Baton.Profile<Coins>, coins: number): void {
	valueOf(profile.edit((data) => (data.coins = coins)));
}
