import { Profile } from "../../../src/index";
import { Fault } from "../../../kit/cloud/faults";
import { World } from "../../../kit/cloud/world";
import { must } from "../assertions";
import { Arrival, Coins, Game, KEY } from "../game";
import { PROFILES, Servers, withServers } from "./servers";

/** Seconds that a join may take: `lockWaitSeconds`. */
const PATIENCE = 15;

/** How the save hangs. */
const HANGS: ReadonlyArray<readonly [how: string, fault: Pick<Fault, "effect" | "lands" | "seconds">]> = [
	["never gets an answer", { effect: "hang" }],
	["is stored, and never gets an answer", { effect: "hang", lands: true }],
	["lands 25 s late, in the next session", { effect: "delay", seconds: 25 }],
];

/** A player on S1 with 5 coins stored, 9 in a save that hangs, and 12 by now. */
function whileSaving(servers: Servers, world: World, fault: Pick<Fault, "effect" | "lands" | "seconds">) {
	const { s1 } = servers;
	const { player, profile } = servers.settle(s1, 5, 4);
	s1.fault({ op: "UpdateAsync", key: KEY, count: 1, ...fault });
	s1.server.spawn(() => profile.save());
	world.wait(0.1);
	s1.set(profile, 12);
	return { player, profile };
}

/** The user is in within the time of a join, with the latest data; what lands later undoes nothing. */
function expectIn(servers: Servers, world: World, host: Game, { player, profile, cause, seconds }: Arrival): void {
	must(profile !== undefined, `the join failed after ${seconds} s: ${cause}`);
	must(seconds < PATIENCE, `the join took ${seconds} s`);
	must(profile.data.coins === 12, `the user comes back to ${profile.data.coins} coins, not 12`);
	expectKept(servers, world, host, player, profile);
}

function expectKept(servers: Servers, world: World, host: Game, player: Player, profile: Profile<Coins>): void {
	host.set(profile, 20);
	host.save(profile).unwrap();
	world.wait(60);
	must(profile.active && host.holds(), "the session has not lasted");
	must(servers.takings() === 0, "the lock was taken, not handed over");
	servers.end(host, player, 20);
}

export = () => {
	for (const latency of PROFILES) {
		describe(`an online player's hanging save does not block the release (${latency})`, () => {
			for (const [how, fault] of HANGS) {
				for (const seconds of [0, 8]) {
					const when = `it ${how}, and ${seconds} s after it`;

					it(`${when} the player leaves for another server`, () => {
						withServers({ profile: latency }, (servers, world) => {
							const { player } = whileSaving(servers, world, fault);
							world.wait(seconds);
							servers.s1.server.leave(player);
							expectIn(servers, world, servers.s2, servers.s2.arrive());
						});
					});

					it(`${when} the user joins another server with a second device`, () => {
						withServers({ profile: latency }, (servers, world) => {
							whileSaving(servers, world, fault);
							world.wait(seconds);
							expectIn(servers, world, servers.s2, servers.s2.arrive());
						});
					});

					it(`${when} the player leaves and comes back to the same server`, () => {
						withServers({ profile: latency }, (servers, world) => {
							const { player } = whileSaving(servers, world, fault);
							world.wait(seconds);
							servers.s1.server.leave(player);
							world.wait(0.5);
							expectIn(servers, world, servers.s1, servers.s1.arrive());
						});
					});

					it(`${when} the server closes`, () => {
						withServers({ profile: latency }, (servers, world) => {
							whileSaving(servers, world, fault);
							world.wait(seconds);
							servers.s1.server.shutdown();
							must(servers.s1.lock() === undefined, "the lock is left");
							must(servers.s1.coins() === 12, `${servers.s1.coins()} coins are stored, not 12`);
							expectIn(servers, world, servers.s2, servers.s2.arrive());
						});
					});
				}
			}
		});
	}
};
