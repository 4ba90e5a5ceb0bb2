import { LatencyProfileName } from "../../../kit/cloud/latency";
import { World } from "../../../kit/cloud/world";
import { must } from "../assertions";
import { Game } from "../game";
import { awaitBeat, PROFILES, Servers, withServers } from "./servers";

/** Whether the user is on this server, with a profile that can be saved. */
function plays(host: Game): boolean {
	const [player] = host.server.players();
	const profile = player !== undefined ? host.driver.profileOf(player) : undefined;
	if (profile === undefined) return false;
	must(profile.data.coins === 5, `the user comes back to ${profile.data.coins} coins`);
	host.set(profile, 6);
	return host.holds() && host.save(profile).success;
}

/**
 * The user's first server ends by `finish`. 1 s later the user joins a second server with one device, and after
 * `offset` more a third one with another. Returns which devices are in play in the end.
 */
function devicesInPlay(
	profile: LatencyProfileName,
	offset: number,
	finish: (servers: Servers, world: World, player: Player) => void,
): string {
	let playing = "";
	withServers({ profile }, (servers, world) => {
		const { s1, s2, s3 } = servers;
		finish(servers, world, servers.settle(s1, 5).player);
		world.wait(1);
		s2.coming();
		world.wait(offset);
		s3.coming();
		world.wait(30);
		playing = `${plays(s2) ? "first" : ""}${plays(s3) ? "second" : ""}`;
	});
	return playing;
}

/** Throws where none of the devices is in play, or both are. */
function expectOne(playing: string, what: string): void {
	must(playing === "first" || playing === "second", `${what}: "${playing}" plays`);
}

export = () => {
	for (const profile of PROFILES) {
		it(`if a user joins two servers after a crash, exactly one keeps the profile, usually the later (${profile}) [long]`, () => {
			let [runs, lastPlays] = [0, 0];
			for (const sinceBeat of [0, 1, 2]) {
				for (let offset = 0; offset <= 15; offset++) {
					const playing = devicesInPlay(profile, offset, (servers, world) => {
						awaitBeat(servers.s1.server);
						world.wait(sinceBeat);
						servers.s1.server.crash();
					});
					expectOne(playing, `${offset} s apart, after a crash ${sinceBeat} s after a beat`);
					runs += 1;
					if (playing === "second") lastPlays += 1;
				}
			}
			must(lastPlays >= (runs * 2) / 3, `the one that came last plays in ${lastPlays} of ${runs}`);
		});

		it(`if a user joins two servers while a third's final save fails, exactly one keeps the profile (${profile}) [long]`, () => {
			for (const outage of [12, 14]) {
				for (let offset = 0; offset <= 15; offset += 3) {
					const playing = devicesInPlay(profile, offset, ({ s1 }, world, player) => {
						s1.server.partition("DataStore");
						world.after(outage, () => s1.server.heal("DataStore"));
						s1.server.leave(player);
					});
					expectOne(playing, `${offset} s apart, with a save that lands after ${outage} s`);
				}
			}
		});
	}
};
