import { fillQueue } from "../../../bench/replay";
import { must, same } from "../assertions";
import { Game, KEY, playWith } from "../game";

/** A game whose server gets so many reads a minute, however many players it has. */
function withReads(perMinute: number, body: (lobby: Game) => void): void {
	playWith({ profile: "near" }, (lobby) => {
		lobby.server.dataStores.SetRateLimitForRequestType("StandardRead", perMinute, 0);
		body(lobby);
	});
}

/** Uses up the reads, and leaves the queue empty. */
function spendReads({ server }: Game): void {
	const store = server.platform.dataStores.GetDataStore("Flood");
	for (const index of $range(1, server.dataStores.GetRequestBudgetForRequestType("StandardRead")))
		server.spawn(() => store.GetAsync(`Key_${index}`));
}

export = () => {
	describe("a load that waits because the request budget is empty", () => {
		it("does not block the next load if its player leaves and rejoins", () =>
			withReads(60, (lobby) => {
				fillQueue(lobby);
				const { player } = lobby.coming();
				lobby.world.wait(3);
				lobby.server.leave(player);
				lobby.world.wait(3);
				same(lobby.arrive().cause, undefined, "the error");
			}));

		it("causes no shutdown_unsaved warning at shutdown", () =>
			withReads(0, (lobby) => {
				spendReads(lobby);
				lobby.coming();
				lobby.world.wait(3);
				lobby.server.shutdown();
				same(lobby.warned("[shutdown_unsaved]"), 0, "the warnings");
			}));

		it("retries a request that hangs once budget is available, and finishes within 10 s", () =>
			withReads(120, (lobby) => {
				lobby.world.wait(5);
				spendReads(lobby);
				lobby.fault({ op: "UpdateAsync", effect: "hang", count: 1 });
				const { profile, seconds } = lobby.arrive();
				must(profile !== undefined && seconds < 10, `${seconds} s`);
			}));
	});

	for (const deferredSignals of [true, false]) {
		it(`a load in PlayerRemoving waits for the release (deferred signals: ${deferredSignals})`, () =>
			playWith({ attach: false, switches: { deferredSignals } }, (lobby, world) => {
				let outcome: string | undefined;
				lobby.run(() =>
					lobby.server.platform.players.PlayerRemoving.Connect(() => {
						const loaded = lobby.driver.load(KEY, { handoffSeconds: 10 });
						outcome = loaded.success ? `${loaded.value.data.coins} coins` : loaded.error.type;
					}),
				);
				const { player, profile } = lobby.attach().join();
				lobby.earn(profile, 5).unwrap();
				lobby.server.leave(player);
				world.waitUntil(() => outcome !== undefined);
				same(outcome, "5 coins", "the load");
			}));
	}
};
