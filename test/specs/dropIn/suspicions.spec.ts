import { same } from "../assertions";
import { Market, play, Profile } from "./market";

function pay({ lobby, world, bob, trade }: Market, coins: number): void {
	lobby.server.run(() => trade(() => (bob.Data.coins += coins)));
	world.wait(5);
}

function write({ world, bob }: Market, coins: number): void {
	bob.Data.coins = coins;
	world.wait(5);
}

type Cases = Record<string, (market: Market, bob: Profile) => unknown>;

const HEALTHY: Cases = {
	"the function changes both places, and the copy is written at the end": ({ lobby, world, trade }, bob) => {
		let coins = 100;
		bob.OnLastSave.Connect(() => (bob.Data.coins = coins));
		lobby.server.run(() => trade(() => (bob.Data.coins = coins -= 100)));
		world.wait(20);
		coins += 1;
	},
	"a player sells, buys for about as much, and earns a coin": (market, bob) => {
		pay(market, -100);
		pay(market, 500);
		pay(market, -410);
		write(market, bob.Data.coins + 9);
	},
	"a player gives away the last of a stack, and finds another": ({ lobby, world, trade }, bob) => {
		bob.Data.pets.push({ level: 1 });
		lobby.server.run(() => trade(() => bob.Data.pets.pop()));
		world.wait(120);
		bob.Data.pets.push({ level: 1 });
		world.wait(5);
	},
	"a list has a swapped pet, and is written at the end with one more": ({ lobby, trade }, bob) => {
		bob.Data.pets.push({ level: 1 });
		lobby.server.run(() => trade(() => (bob.Data.pets[0] = { level: 2 })));
		bob.OnLastSave.Connect(() => (bob.Data.pets = [{ level: 2 }, { level: 3 }]));
	},
};

const BROKEN: Cases = {
	"a handler undoes three cheap payments and then three dear ones": (market) => {
		let coins = 10000;
		write(market, coins);
		for (const price of [15, 15, 15, 1000, 1000, 1000]) {
			pay(market, -price);
			write(market, (coins += 5));
		}
	},
	"a handler undoes each swap of one pet for another": ({ lobby, world, trade }, bob) => {
		const own = [{ level: 1 }];
		bob.Data.pets.push({ level: 1 });
		for (const round of $range(1, 5)) {
			lobby.server.run(() => trade(() => (bob.Data.pets[0] = { level: 100 + round })));
			own.push({ level: 1 + round });
			bob.Data.pets = own.map((pet) => ({ ...pet }));
			world.wait(5);
		}
	},
	"a loop puts back an item of a set": ({ lobby, world, trade }, bob) => {
		const owned = new Set(["sword", "hat"]);
		rawset(bob.Data, "owned", owned);
		for (const _ of $range(1, 5)) {
			lobby.server.run(() => trade(() => owned.delete("sword")));
			owned.add("sword");
			world.wait(5);
		}
	},
	"OnSave writes a copy that has earned much since the last save": ({ lobby, trade }, bob) => {
		let coins = 100;
		bob.OnSave.Connect(() => (bob.Data.coins = coins));
		for (const _ of $range(1, 5)) {
			coins += 5000;
			lobby.server.run(() => trade(() => (bob.Data.coins += 100)));
		}
	},
};

export = () => {
	for (const [cases, isWarned] of [
		[HEALTHY, false],
		[BROKEN, true],
	] as const)
		for (const [name, act] of pairs(cases))
			it(`rule S32 ${isWarned ? "warns" : "is silent"} if ${name}`, () =>
				play((market) => {
					const { lobby, world, bob } = market;
					act(market, bob);
					lobby.server.run(() => bob.EndSession());
					world.wait(10);
					const warnings = lobby.server.warnings.filter((text) => text.find("changed Data")[0] !== undefined);
					same(!warnings.isEmpty(), isWarned, "whether Baton warns");
				}));
};
