import { LatencyProfileName } from "../../../kit/cloud/latency";
import { simulate } from "../../../kit/cloud/simulate";
import { HEARTBEAT } from "../../../src/util/timing";
import { must, same } from "../assertions";
import { awaitBeat, PROFILES, settledPair } from "./servers";

/**
 * A server freezes right after a gift, and right before its next heartbeat. The giver joins another server, at one of 16
 * moments. Returns in how many runs both players have the gift.
 */
function doubledGifts(profile: LatencyProfileName, frozenSeconds: number): number {
	let doubled = 0;
	for (const seed of $range(1, 16)) {
		simulate({ profile, seed }, (world) => {
			const [host, elsewhere] = settledPair(world);
			const [giver, friend] = [host.join(7).profile, host.join(8).profile];
			host.set(giver, 10);
			host.save(giver).unwrap();
			world.wait(awaitBeat(host.server) + HEARTBEAT.period - 0.03 - world.now());
			host.run(() => {
				giver.increment("coins", -10).unwrap();
				friend.increment("coins", 10).unwrap();
			});
			host.server.pause();
			world.after(frozenSeconds, () => host.server.resume());
			world.wait(seed * 0.37);
			if (elsewhere.joinUntilIn(7).profile.data.coins + friend.data.coins > 10) doubled += 1;
		});
	}
	return doubled;
}

// The figure of the guarantees: a heartbeat's 10 s and the second look's 1 s, less the 3 s that the last one may be old.
export = () => {
	for (const profile of PROFILES) {
		it(`a server freeze of 8 s duplicates no gift, but one of 9 s can, with ${profile} latency [long]`, () => {
			same(doubledGifts(profile, 8), 0, "doubled gifts after 8 s");
			must(doubledGifts(profile, 9) > 0, "a freeze of 9 s is safe now: correct the guarantees");
		});
	}
};
