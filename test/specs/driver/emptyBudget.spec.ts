import { fillQueue } from "../../../bench/replay";
import { must, near, same } from "../assertions";
import { Game, KEY, lockedRecord, playWith, STORE } from "../game";

/** A game whose server gets a request a second, however many players it has. */
function withFewRequests(body: (lobby: Game) => void): void {
	playWith({ profile: "near" }, (lobby) => {
		for (const kind of ["StandardRead", "StandardWrite"])
			lobby.server.dataStores.SetRateLimitForRequestType(kind, 60, 0);
		body(lobby);
	});
}

export = () => {
	describe("a join while Roblox's DataStore request queue is full", () => {
		it("waits about 30 s and succeeds, with only one request in the queue", () =>
			withFewRequests((lobby) => {
				fillQueue(lobby);
				const { profile, seconds } = lobby.arrive();
				must(profile !== undefined, "the player is kicked");
				near(seconds, 31, 1, "the wait");
				const sent = lobby.updates({ key: KEY }).filter(({ outcome }) => outcome !== "failed");
				same(sent.size(), 1, "the updates that were not refused");
			}));

		it("also waits for a request that a throttled key delays by 40 s", () =>
			playWith({ profile: "near" }, (lobby) => {
				lobby.fault({ key: KEY, effect: "failBefore", message: "KeyThrottled: too many requests", count: 1 });
				lobby.fault({ key: KEY, op: "UpdateAsync", effect: "delay", seconds: 40 });
				must(lobby.arrive().profile !== undefined, "the player is kicked");
				same(lobby.updates({ key: KEY }).size(), 2, "the updates");
			}));

		it("still gets the profile by handoff from the previous server", () =>
			withFewRequests((lobby) => {
				const holder = new Game(lobby.world).attach();
				holder.earn(holder.join().profile, 5).unwrap();
				fillQueue(lobby);
				same(lobby.arrive().profile?.data.coins, 5, "the coins");
			}));

		it("still waits the full lockWaitSeconds for a lock after its time in the queue", () =>
			withFewRequests((lobby) => {
				lobby.world.store(STORE).set(KEY, lockedRecord(3));
				fillQueue(lobby);
				const { cause, seconds } = lobby.arrive();
				same(cause?.type, "profile_locked", "the error");
				must(seconds >= 31 + 15 && seconds <= 31 + 15 + 5, `${seconds} s`);
			}));

		it("gives up a minute after lockWaitSeconds if the budget stays empty", () =>
			playWith({ profile: "near", driver: { lockWaitSeconds: 15 } }, (lobby) => {
				lobby.server.dataStores.SetRateLimitForRequestType("StandardRead", 0, 0);
				fillQueue(lobby);
				const { cause, seconds } = lobby.arrive();
				same(cause?.type, "roblox", "the error");
				near(seconds, 75, 1, "the wait");
			}));

		it("gets the player's latest data although the previous session's release is still queued", () =>
			withFewRequests((lobby) => {
				const { player, profile } = lobby.join();
				lobby.earn(profile, 5).unwrap();
				lobby.world.wait(5);
				fillQueue(lobby);
				lobby.server.leave(player);
				same(lobby.arrive().profile?.data.coins, 5, "the coins");
			}));
	});
};
