import { test } from "node:test";
import { groups } from "../../../../playground/cases.ts";
import { pressesAt, record } from "./runs.ts";
import { checkClaims, checkComparison } from "./truth.ts";

/** The moments at which each fault is pressed, as shares of a case's playback. */
const SHARES = [0, 0.07, 0.25, 0.5, 1];
/** Plays 40 servers first, and then the same as `crash-inventory`. */
const SLOW_CASE = "crash-after-many-servers";

for (const { id, isCompared } of groups.flatMap(({ cases }) => cases)) {
	test(`the claims on ${id} match the stored records, after each fault at the opening frame and at later moments`, async () => {
		const [plain] = await record(id, []);
		const shares = id === SLOW_CASE ? [0] : SHARES;
		const runs = [[], ...shares.flatMap((share) => pressesAt(plain!, share * plain!.endsAt))];
		await checkClaims(id, plain!, runs);
		// Each of these runs waits half an hour for a lock of Lapis, so the later moments get only their crashes.
		const later = pressesAt(plain!, plain!.endsAt / 2).filter(([fault]) => fault!.startsWith("crash"));
		if (isCompared === true) await checkComparison(id, [[], ...pressesAt(plain!, 0), ...later]);
	});
}

for (const id of ["crash-play-kept", "trade-committed", "transaction-mixed-stores", "limited-drop"]) {
	test(`the claims on ${id} match the stored records, after a second fault while the players rejoin`, async () => {
		const first = ["crash.S1@0.8"];
		const [once] = await record(id, first);
		const moments = [0.8005, ...[8, 1, 0.4, 0].map((early) => once!.endsAt - early)];
		await checkClaims(
			id,
			once!,
			moments.flatMap((at) => pressesAt(once!, at, first)),
		);
	});
}
