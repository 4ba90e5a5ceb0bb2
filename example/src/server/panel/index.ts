import { Players, RunService } from "@rbxts/services";
import { isPrice, isUserId } from "../checks";
import { NOT_LOADED, payment, playerData } from "../data";
import { isTester } from "./access";
import { CRASHED } from "./crash";
import { faults } from "./faults";
import { reportJoin } from "./report";
import { sendStatus, showResult } from "./status";
import { crash, hop, interruptTrade, stall, Test } from "./tests";

const TESTERS_ONLY = "That is for testers";
const TESTS = new Map<unknown, Test>([
	["hop", hop],
	["stall", stall],
	["crash", crash],
	["interruptTrade", interruptTrade],
]);

/** Every test but a hop affects the whole server, so only one of them runs at a time. */
let isBusy = false;

/** Call it after `attach`. */
export function startPanel(): void {
	const onJoin = (player: Player): void => {
		sendStatus(player);
		reportJoin(player);
	};
	Players.PlayerAdded.Connect(onJoin);
	for (const player of Players.GetPlayers()) task.spawn(onJoin, player);
}

/** Runs a test of the panel. The result appears in the panel, so only a rejection returns a message. */
export function runTest(player: Player, name: unknown): string {
	if (!isTester(player)) return TESTERS_ONLY;
	const test = TESTS.get(name);
	if (test === undefined) return "There is no such test";
	if (RunService.IsStudio() && test !== stall) return "Studio cannot teleport. Run this test in the published game.";
	if (faults.isCrashed) return CRASHED;
	const profile = playerData.profileOf(player);
	if (profile === undefined) return NOT_LOADED;
	const isExclusive = test !== hop;
	if (isExclusive && isBusy) return "Another test is running";
	if (isExclusive) isBusy = true;
	try {
		showResult(player, test(player, profile));
	} finally {
		if (isExclusive) isBusy = false;
	}
	return "";
}

/** A support command that pays any user, online or not. */
export function pay(player: Player, userId: unknown, coins: unknown): string {
	if (!isTester(player)) return TESTERS_ONLY;
	if (!isUserId(userId) || !isPrice(coins)) return "Enter a valid user ID and amount";
	const sent = payment.send(userId, coins, { waitSeconds: 5 });
	return sent.success ? `${coins} coins for user ${userId}: ${sent.value}` : sent.error.message;
}
