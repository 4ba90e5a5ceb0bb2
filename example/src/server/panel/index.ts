import { Players, RunService } from "@rbxts/services";
import { playerData } from "../data";
import { NOT_LOADED } from "../failures";
import { isTester } from "./access";
import { CRASHED } from "./crash";
import { faults } from "./faults";
import { reportJoin } from "./report";
import { sendStatus, showResult } from "./status";
import { crash, handoff, hop, interruptTrade, stall, Test } from "./tests";

const TESTS = new Map<unknown, Test>([
	["hop", hop],
	["handoff", handoff],
	["stall", stall],
	["crash", crash],
	["interruptTrade", interruptTrade],
]);

/** Every test but a hop affects the whole server, so only one of them runs at a time. */
let isBusy = false;

/** Sends the panel its status, and a report of each join. */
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
	if (!isTester(player)) return "That is for testers";
	const test = TESTS.get(name);
	if (test === undefined) return "There is no such test";
	if (RunService.IsStudio() && test !== stall) return "Studio has no lock handoff. Run this test on a live server.";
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
