import { t } from "@rbxts/t";
import type { Inventory } from "../../shared/types";
import { playerData } from "../data";
import { isTester } from "./access";
import { watchHandoff } from "./handoffWatch";
import { tradeOutcome } from "./partner";
import { showResult } from "./status";

const isSnapshot = t.interface({
	userId: t.number,
	test: t.literal("Hop", "Handoff", "Crash", "Interrupted trade"),
	coins: t.number,
	items: t.number,
	tradedItemId: t.optional(t.string),
});
/** What a tester had on the previous server. It is teleport data, which is not secure, so it is only displayed. */
export type Snapshot = t.static<typeof isSnapshot>;

export function snapshotOf(player: Player, test: Snapshot["test"], { coins, items }: Inventory): Snapshot {
	return { userId: player.UserId, test, coins, items: items.size(), tradedItemId: undefined };
}

/** Measures how long a joining player waits for the profile, and compares it with the snapshot, if any. Yields. */
export function reportJoin(player: Player): void {
	const joinedAt = os.clock();
	const messages = watchHandoff(`Player_${player.UserId}`);
	try {
		const loaded = playerData.waitForProfile(player);
		if (!loaded.success) return;
		const waited = "loaded in %.1f s".format(os.clock() - joinedAt);
		const sent: unknown = isTester(player) ? player.GetJoinData().TeleportData : undefined;
		const before = t.array(isSnapshot)(sent) ? sent.find(({ userId }) => userId === player.UserId) : undefined;
		if (before === undefined) return showResult(player, `Join: ${waited}`);
		const { data } = loaded.value;
		const lines = [
			`${before.test}: ${waited}`,
			`Coins: ${before.coins} before, ${data.coins} after`,
			`Items: ${before.items} before, ${data.items.size()} after`,
		];
		if (before.test === "Handoff") lines.push(messages.describe());
		if (before.tradedItemId !== undefined) lines.push(tradeOutcome(player, data, before.tradedItemId));
		showResult(player, lines.join("\n"));
	} finally {
		messages.stop();
	}
}
