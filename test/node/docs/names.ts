/** Declares the names that the documentation's code uses without making them. */
export const NAMES = `
import { DataDriver, Profile } from "@rbxts/baton";

interface Wallet {
	readonly coins: number;
}

interface Trader extends Wallet {
	readonly items: ReadonlyArray<string>;
}

declare global {
	const playerData: DataDriver<Wallet>;
	const profile: Profile<Wallet>;
	const buyer: Profile<Trader>;
	const hero: Profile<{ readonly steps: number; readonly zone: string }>;
	const player: Player;
}
`;
