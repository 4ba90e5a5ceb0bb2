/** Declares what the recipes need of libraries that are not installed here. */
export const MODULES = `
declare module "@rbxts/react" {
	export function useState<V>(): [V | undefined, (now: V) => void];
	export function useEffect(effect: () => () => void, dependencies: Array<unknown>): void;
}

declare module "@rbxts/vide" {
	export function source<T>(initial: T): { (): T; (update: T): T };
	export function cleanup(callback: () => void): void;
}

declare module "@flamework/core" {
	export interface OnInit {
		onInit(): void;
	}
	export interface OnStart {
		onStart(): void;
	}
	export function Service(): (service: object) => void;
}
`;

/** The reader's own module `data`, which the documentation's code imports. */
export const DATA = `
import { DataDriver } from "@rbxts/baton";

export declare const playerData: DataDriver<{ readonly coins: number; readonly pets: ReadonlyArray<string> }>;
`;

/** The reader's own module `farm`, which the farm of docs/chaos.md imports. */
export const FARM = `
import { DataDriver } from "@rbxts/baton";

interface FarmData {
	coins: number;
	ledger: Array<{ name: string; coins: number; at: number }>;
}
export declare const playerData: DataDriver<FarmData>;
export declare const settings: { hasLedger: boolean; growSeconds: number; daySeconds: number };
export declare function book(data: FarmData, name: string, coins: number): void;
`;
