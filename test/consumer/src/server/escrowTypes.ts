import { DataDriver, Escrow, escrow, ProfileService, ProfileStore, Stock, stock } from "@rbxts/baton";

// Never run: it compiles only while a game gets these types without naming them.

type Same<A, B> = (<X>() => X extends A ? 1 : 2) extends <X>() => X extends B ? 1 : 2 ? true : false;

/** Compiles if a value has exactly the type `Wanted`. */
declare function exactly<Wanted>(): <Found>(
	value: Found,
	...proof: Same<Found, Wanted> extends true ? [] : [never]
) => void;

interface Data {
	readonly coins: number;
	readonly items: ReadonlyArray<{ readonly id: string }>;
}

interface Wallet {
	coins: number;
}

export function withDriver(playerData: DataDriver<Data>, stalls: DataDriver<Pick<Data, "items">>): void {
	const profile = playerData.load(1).unwrap();
	const buy = escrow(playerData, stalls, "buy", {
		take: (data, price: number) => {
			if (data.coins < price) return false;
			data.coins -= price;
			return { price };
		},
		decide: (stall) => stall.items.pop()?.id,
		give: (data, _, id) => data.items.push({ id }),
		refund: (data, { price }) => (data.coins += price),
	});
	exactly<Escrow<Data, number, string>>()(buy);
	// Only such an escrow may be run without an input.
	exactly<false>()(undefined as unknown as typeof buy extends Escrow<Data, undefined, unknown> ? true : false);
	const outcome = buy.run(profile, "Stall_1", 5).unwrap();
	if (outcome.status === "committed") exactly<string>()(outcome.answer);

	const look = escrow(playerData, stalls, "look", { take: () => true, decide: ({ items }) => items.size() });
	exactly<number | undefined>()(look.run(profile, "Stall_1").unwrap().answer);

	const hat = stock(playerData, "Hat", {
		count: 5,
		take: (data) => data.coins > 0,
		give: (data, _, serial) => data.items.push({ id: `hat${serial}` }),
	});
	exactly<number | undefined>()(hat.run(profile).unwrap().answer);
}

export function withDropIns(guilds: DataDriver<{ readonly bank: number }>): void {
	const store = ProfileStore.New<Wallet>("Store", { coins: 0 });
	const deposit = escrow(store, guilds, "deposit", {
		take: (data, amount: number) => data.coins >= amount && amount,
		decide: (guild, amount) => (guild.bank += amount),
	});
	exactly<Escrow<Wallet, number, number>>()(deposit);
	deposit.run(store.StartSessionAsync("1"), "Guild_1", 5);

	const service = ProfileService.GetProfileStore<Wallet>("Service", { coins: 0 });
	const hat = stock(service, "Hat", {
		count: 5,
		take: (data, price: number) => (data.coins -= price),
		give: () => {},
	});
	exactly<Stock<Wallet, number>>()(hat);
	hat.run(service.LoadProfileAsync("1")!, 5);
}
