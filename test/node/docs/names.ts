/** Declares the names that the documentation's code uses without making them. */
export const NAMES = `
import { DataDriver, LocklessProfile, Message, Profile } from "@rbxts/baton";
import { Cloud, GameServer } from "@rbxts/baton-kit";
import { World } from "../../../kit/cloud/world";

interface Wallet {
	readonly coins: number;
}

interface Trader extends Wallet {
	readonly items: ReadonlyArray<string>;
}

declare global {
	const playerData: DataDriver<Wallet>;
	const profile: Profile<Wallet>;
	const a: Profile<Wallet>;
	const b: Profile<Wallet>;
	const seller: Profile<Trader>;
	const buyer: Profile<Trader>;
	const hero: Profile<{ readonly steps: number; readonly zone: string }>;
	const guild: LocklessProfile<{ readonly bank: number }>;
	const listing: LocklessProfile<{ readonly seller: number; readonly price: number; readonly item?: string }>;
	const payment: Message<number>;
	const userId: number;
	const player: Player;
	const placeId: number;
	const TeleportService: TeleportService;
	const world: World;
	const cloud: Cloud;
	const server: GameServer;
}
`;
