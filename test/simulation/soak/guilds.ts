import { DataDriver, DriverOptions, escrow, EscrowPlayers, EscrowProfile, stock } from "../../../src";
import { Errand, Purse } from "./game";

export interface Guild {
	gold: number;
}

/** Returns the driver of the guilds' shared keys. */
export function guildDriver(backend?: DriverOptions<Guild>["backend"]): DataDriver<Guild> {
	return new DataDriver<Guild>({ name: "Guilds", defaults: { gold: 0 }, backend });
}

/** Returns a key that changes every few turns, so that a server keeps meeting new keys. */
export function guildKey(serial: number): string {
	return `Guild_${math.floor(serial / 20)}`;
}

function pay(data: Purse): number {
	data.coins -= 1;
	return 1;
}

function refund(data: Purse, price: number): void {
	data.coins += price;
}

/** Returns the errands with an escrow and a stock, which are the same for a driver and a drop-in. */
export function escrowErrands(
	players: EscrowPlayers<Purse>,
	guilds: DataDriver<Guild>,
): Record<string, Errand<EscrowProfile<Purse>>> {
	const deposit = escrow(players, guilds, "deposit", {
		take: pay,
		decide: (guild, amount) => (guild.gold += amount),
		refund,
	});
	const crowns = stock(players, "crowns", {
		count: 1e6,
		shards: 2,
		take: pay,
		give: (data, _, serial) => (data.pets.crown = serial),
		refund,
	});
	return {
		escrows: ({ profile, serial }) => {
			const result = deposit.run(profile, guildKey(serial), undefined);
			return result.success && result.value.status === "committed";
		},
		"sales of a stock": ({ profile }) => {
			const result = crowns.run(profile, undefined);
			return result.success && result.value.status === "committed" && crowns.left().success;
		},
	};
}
