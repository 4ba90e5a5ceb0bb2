import { World } from "../../../kit/cloud/world";
import { DriverOptions, Escrow, Stock } from "../../../src";
import { Build } from "./builds";
import { Inventory, MixedGame } from "./mixedGame";

export const SWORDS = 6;

/** A game with a bank, and a limited sword that costs 10 coins. */
export class Market extends MixedGame {
	public readonly deposit: Escrow<Inventory, number, true>;
	public readonly sword: Stock<Inventory, number>;
	private readonly banked: () => number;

	public constructor(world: World, build: Build, driver?: Partial<DriverOptions<Inventory>>) {
		super(world, build, driver);
		const banks = this.run(() => this.newDriver({ name: "Banks", defaults: { coins: 0, pets: [], flags: {} } }));
		const paying = {
			take: (data: { coins: number }, coins: number) => {
				data.coins -= coins;
				return coins;
			},
			refund: (data: { coins: number }, coins: number) => {
				data.coins += coins;
			},
		};
		this.deposit = this.baton.escrow(this.driver, banks, "deposit", {
			...paying,
			decide: (bank, coins) => {
				bank.coins += coins;
				return true;
			},
			give: (data) => {
				data.flags.deposits = ((data.flags.deposits as number | undefined) ?? 0) + 1;
			},
		});
		this.sword = this.baton.stock(this.driver, "Sword", {
			...paying,
			count: SWORDS,
			shards: 2,
			give: (data, _, serial) => {
				data.pets.push({ name: "sword", level: serial });
			},
		});
		this.banked = () => banks.peek("Bank").unwrap()?.coins ?? 0;
		this.attach();
	}

	public inBank(): number {
		return this.run(this.banked);
	}
}
