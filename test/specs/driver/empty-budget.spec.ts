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
	describe("a join behind a full request queue", () => {
		it("waits for its turn, with one request in the queue", () =>
			withFewRequests((lobby) => {
				fillQueue(lobby);
				const { profile, seconds } = lobby.arrive();
				must(profile !== undefined, "the player is kicked");
				near(seconds, 31, 1, "the wait");
				const sent = lobby.updates({ key: KEY }).filter(({ outcome }) => outcome !== "failed");
				same(sent.size(), 1, "the updates that were not refused");
			}));

		it("waits for its turn at a throttled key too", () =>
			playWith({ profile: "near" }, (lobby) => {
				lobby.fault({ key: KEY, effect: "failBefore", message: "KeyThrottled: too many requests", count: 1 });
				lobby.fault({ key: KEY, op: "UpdateAsync", effect: "delay", seconds: 40 });
				must(lobby.arrive().profile !== undefined, "the player is kicked");
				same(lobby.updates({ key: KEY }).size(), 2, "the updates");
			}));

		it("then gets the profile from a server that still has it", () =>
			withFewRequests((lobby) => {
				const holder = new Game(lobby.world).attach();
				holder.earn(holder.join().profile, 5).unwrap();
				fillQueue(lobby);
				same(lobby.arrive().profile?.data.coins, 5, "the coins");
			}));

		it("then waits for a lock for lockWaitSeconds", () =>
			withFewRequests((lobby) => {
				lobby.world.store(STORE).set(KEY, lockedRecord(3));
				fillQueue(lobby);
				const { cause, seconds } = lobby.arrive();
				same(cause?.type, "profile_locked", "the error");
				must(seconds >= 31 + 15 && seconds <= 31 + 15 + 5, `${seconds} s`);
			}));

		it("gives up a minute after lockWaitSeconds if the budget stays empty", () =>
			playWith({ profile: "near" }, (lobby) => {
				lobby.server.dataStores.SetRateLimitForRequestType("StandardRead", 0, 0);
				fillQueue(lobby);
				const { cause, seconds } = lobby.arrive();
				same(cause?.type, "roblox", "the error");
				near(seconds, 75, 1, "the wait");
			}));

		it("goes on with the profile whose release is in that queue", () =>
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
