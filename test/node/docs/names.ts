import { sampleWith } from "../../../tools/docs/blocks.ts";

/**
 * Declares the names that the documentation's code uses without making them. Readers paste samples into the tutorial's
 * game, so its players have only the tutorial's fields. A sample that needs others must declare them.
 */
export const NAMES = `
import { DataDriver, LocklessProfile, Message, Profile } from "@rbxts/baton";

interface TutorialData {
	readonly coins: number;
	readonly pets: ReadonlyArray<string>;
}

declare global {
	const playerData: DataDriver<TutorialData>;
	const profile: Profile<TutorialData>;
	const buyer: Profile<TutorialData>;
	const guild: LocklessProfile<{ readonly bank: number }>;
	const listing: LocklessProfile<{ readonly seller: number; readonly price: number; readonly item?: string }>;
	const payment: Message<number>;
	const player: Player;
	const userId: number;
}
`;

/** Returns the game's modules that the samples of a module "chaos" import, by their names in its folder `server`. */
export function gameModules(): Record<string, string> {
	const driverOf = (data: string): string =>
		`export declare const playerData: import("@rbxts/baton").DataDriver<${data}>;\n`;
	return {
		"data.ts": driverOf("{ coins: number }"),
		"farm.ts": sampleWith("kit/chaos.md", "ts", "function book") + driverOf("FarmData"),
	};
}
