import { Profile } from "../../../src";
import { failureOf } from "../assertions";
import { CACHE_SECONDS, Coins, Game, playWith } from "../game";

/** Runs `body` with a player who has 5 coins. Returns why sessions have ended two minutes later. */
function endsAfter(body: (lobby: Game, profile: Profile<Coins>) => void): string {
	const ends = new Array<string>();
	playWith<Coins>({ driver: { onSessionEnd: (_, reason) => ends.push(reason) } }, (lobby, world) => {
		const { profile } = lobby.join();
		lobby.set(profile, 5);
		body(lobby, profile);
		world.wait(120);
		expectClean(lobby, ends.size());
	});
	return ends.join();
}

function expectClean(lobby: Game, ends: number): void {
	assert(lobby.coins() === 5, "the coins are not stored");
	assert(lobby.warned("[reacquire_failed]") === ends, "each end has one warning");
	assert(ends === 0 || lobby.lock() === undefined, "a lock is left");
}

/** Releases, and has `reacquire` fail in an outage that ends right afterwards. */
function strand(
	lobby: Game,
	profile: Profile<Coins>,
	effect: "failBefore" | "loseAnswer" | "hang" = "failBefore",
): void {
	lobby.release(profile).unwrap();
	const outage = lobby.fault({ effect });
	failureOf(lobby.run(() => profile.reacquire()));
	lobby.world.wait(2);
	outage.remove();
}

export = () => {
	for (const effect of ["failBefore", "loseAnswer", "hang"] as const) {
		it(`a failed reacquire that the game ignores ends the session: ${effect}`, () => {
			expect(endsAfter((lobby, profile) => strand(lobby, profile, effect))).to.equal("load_failed");
		});
	}

	const cures: Record<string, (lobby: Game, profile: Profile<Coins>) => unknown> = {
		"the game tries again": (lobby, profile) => lobby.run(() => profile.reacquire()).unwrap(),
		"the game tries again, and releases for another teleport": (lobby, profile) => {
			lobby.run(() => profile.reacquire()).unwrap();
			lobby.release(profile).unwrap();
		},
		"the game loads the key": (lobby) => {
			while (!lobby.tryLoad().success) lobby.world.wait(1);
		},
		"the player leaves": (lobby, profile) => lobby.server.leave(profile.player!),
		"the player rejoins": (lobby) => lobby.join(),
	};
	for (const [name, cure] of pairs(cures)) {
		it(`a failed reacquire does not end the session if ${name}`, () => {
			const ends = endsAfter((lobby, profile) => {
				strand(lobby, profile);
				cure(lobby, profile);
			});
			expect(ends).to.equal("");
		});
	}

	it("a release during reacquire does not call onSessionEnd", () => {
		const ends = endsAfter((lobby, profile) => {
			lobby.release(profile).unwrap();
			lobby.start(() => profile.reacquire());
			lobby.release(profile).unwrap();
		});
		expect(ends).to.equal("");
	});

	it("reacquire after a failed release lets the player play on through the outage", () => {
		const ends = endsAfter((lobby, profile) => {
			lobby.world.wait(CACHE_SECONDS);
			const outage = lobby.fault({ effect: "failBefore" });
			failureOf(lobby.release(profile));
			lobby.run(() => profile.reacquire()).unwrap();
			expect(profile.active).to.equal(true);
			outage.remove();
		});
		expect(ends).to.equal("");
	});
};
