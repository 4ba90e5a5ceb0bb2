// The account of a run, as JSON. scenarios/cases/account.ts documents the fields.

export interface Whereabouts {
	readonly at: number;
	readonly state: "waiting" | "playing" | "crashed" | "kicked" | "left";
	readonly server: string;
	readonly coins?: number;
	readonly sword?: number;
	readonly waitsSince?: number;
}

export interface Loss {
	readonly coins: number;
	readonly server: string;
	readonly seconds: number;
	readonly wasFailing: boolean;
}

export interface Rejoin {
	readonly seconds: number;
	readonly waits: number;
	readonly kicks: number;
	readonly isIn: boolean;
}

export interface PlayerAccount {
	readonly user: number;
	readonly history: ReadonlyArray<Whereabouts>;
	readonly had?: number;
	readonly has?: number;
	readonly loss?: Loss;
	readonly lostSeconds: number;
	readonly rejoin?: Rejoin;
}

export interface Finding {
	readonly state: "neverBegan" | "whole" | "waits" | "failed" | "split";
	readonly text: string;
	readonly coversCoins: boolean;
}

export interface Account {
	readonly isComplete: boolean;
	readonly players: ReadonlyArray<PlayerAccount>;
	readonly shared: ReadonlyArray<{ readonly name: string; readonly coins: number }>;
	readonly operation?: Finding;
}

/** A case's account with another library, as bench/peers/beside.ts reports it. */
export interface Beside {
	readonly library: string;
	readonly account: Account;
}
