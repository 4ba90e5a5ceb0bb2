import { leaderboard } from "../../../src";
import { expectText, failureOf, same } from "../assertions";
import { Coins, Game, playWith, recordOf, STORE } from "../game";
import { released } from "./builds";

/** Plays `body` on the real 70559e7, which warns of nothing, and on today's build, which warns once. */
function onBoth(key: ((user: Player) => string) | undefined, warning: string, body: (host: Game) => void): void {
	for (const release of ["70559e7", false] as const) {
		playWith({ release: release || undefined, driver: { key } }, (host) => {
			body(host);
			same(host.server.warnings.size(), release === false ? 1 : 0, `the warnings of ${release || "today"}`);
			if (release === false) expectText(host.server.warnings[0], warning);
		});
	}
}

const slotOf = (user: object): number => (user as { readonly Slot?: number }).Slot ?? 1;

export = () => {
	describe("game code written for Baton version 70559e7", () => {
		it("can still read `profile.Data ?? profile.data`, with a warning", () => {
			onBoth(undefined, 'profile.Data of "Player_7" is nil. Read profile.data', (host) => {
				const { profile } = host.join();
				const bank = host.driver.lockless("Bank").unwrap();
				host.set(profile, 100).unwrap();
				host.run(() => bank.fetch()).unwrap();
				const both: Array<{ readonly Data?: Coins; readonly data?: Coins }> = [profile, bank];
				same(both.map((each) => (each.Data ?? each.data)!.coins).join(" "), "100 0", "the coins");
			});
		});

		it("can still peek and erase an offline user if the key option reads a missing field, with a warning", () => {
			const key = (user: Player): string => `${user.UserId}_slot${slotOf(user)}`;
			onBoth(key, 'reads "Slot", which is not available for user 9', (host) => {
				host.world.store(STORE).set("9_slot1", recordOf(5));
				same(host.run(() => host.driver.peek(9)).unwrap()!.coins, 5, "the coins");
				same(host.driver.erasureTemplate().keyPattern, "{UserId}_slot1", "the pattern");
				host.run(() => host.driver.erase(9)).unwrap();
				expect(host.record("9_slot1")).to.equal(undefined);
			});
		});

		it("still loads a player if the key option reads a member that Player lacks, with a warning", () => {
			const key = (user: Player): string => {
				if (rawget(user, "Name") !== undefined) error("Slot is not a valid member of Player");
				return `${user.UserId}_slot${slotOf(user)}`;
			};
			onBoth(key, 'the key is "7_slot1"', (host) => same(host.join(7).profile.key, "7_slot1", "the key"));
		});

		for (const [release, wanted] of [
			["70559e7", "busy committed; kept; 0 listed"],
			[undefined, "committed committed; removed; 1 listed"],
		] as const) {
			it(`gets the documented results for concurrent transactions, erase and negative scores on ${release ?? "today"}`, () => {
				playWith({ release }, (host, world) => {
					const make = release !== undefined ? released(release).leaderboard : leaderboard;
					const board = host.run(() => make(host.driver, "Coins", () => -1));
					const guild = host.driver.lockless("Guild").unwrap();
					const pay = () => host.driver.transaction([guild], ([{ coins }]) => [{ coins: coins - 1 }]);
					const clicks = [host.start(pay), host.start(pay)];
					host.release(host.join(2).profile).unwrap();
					host.release(host.load("Player_1_ban", { userIds: [1] })).unwrap();
					host.run(() => host.driver.erase(1)).unwrap();
					world.wait(70);
					const answers = clicks.map(({ answer }): string =>
						answer!.success ? answer!.value : answer!.error.type,
					);
					answers.sort();
					const ban = host.record("Player_1_ban") !== undefined ? "kept" : "removed";
					const listed = host.run(() => board.top(5)).unwrap();
					same(`${answers.join(" ")}; ${ban}; ${listed.size()} listed`, wanted, "the answers");
				});
			});
		}

		for (const [what, key] of [
			["holds the id only by chance", (user: Player) => `slot${slotOf(user)}`],
			["would be another during a visit", (user: Player) => `${user.Name}_${user.UserId}`],
		] as const) {
			it(`gets invalid_key for an offline user whose key ${what}`, () => {
				playWith({ driver: { key } }, (host) => {
					same(failureOf(host.run(() => host.driver.peek(1))).type, "invalid_key", "the error");
				});
			});
		}
	});
};
