import { simulate } from "../../../kit/cloud/simulate";
import { StoreProfile } from "../../../src";
import { scannerOf } from "../../../src/dropIn/scans/scanner";
import { must, same } from "../assertions";
import { Lobby } from "./lobby";
import { Data } from "./programs";

/** Runs `finish` on 30 profiles, each of which must then be stored with 7 coins. Returns the scans that it took. */
function scansOf(finish: (lobby: Lobby, profiles: Array<StoreProfile<Data>>) => void): number {
	let scans = 0;
	simulate({}, (world) => {
		const lobby = new Lobby(world);
		const profiles = new Array<StoreProfile<Data>>();
		for (const index of $range(1, 30)) profiles.push(lobby.start(`p${index}`));
		const scanner = scannerOf(lobby.server.platform);
		const first = scanner.nextPass();
		finish(lobby, profiles);
		world.wait(2);
		scans = scanner.nextPass() - first;
		for (const { Key } of profiles) same((lobby.stored(Key).Data as Data).coins, 7, `the coins of ${Key}`);
	});
	return scans;
}

export = () => {
	it("a shutdown does not scan all profiles once for each player", () => {
		const scans = scansOf(({ server }, profiles) => {
			for (const profile of profiles) profile.OnLastSave.Connect(() => (profile.Data.coins = 7));
			server.shutdown();
		});
		must(scans <= 6, `it took ${scans} scans`);
	});

	it("a change one frame after EndSession is stored before Data is cleared, even if another OnLastSave yields", () => {
		scansOf(({ server }, profiles) =>
			server.run(() => {
				profiles[profiles.size() - 1].OnLastSave.Connect(() => server.task.wait(0.1));
				const [first] = profiles;
				server.task.spawn(() => {
					first.EndSession();
					server.task.wait();
					first.Data.coins = 7;
					server.task.wait();
					table.clear(first.Data);
				});
				for (const profile of profiles.filter((each) => each !== first)) {
					profile.Data.coins = 7;
					profile.EndSession();
				}
			}),
		);
	});

	it("sessions that end together share their scans, and keep writes from right after EndSession", () => {
		const scans = scansOf(({ server }, profiles) =>
			server.run(() => {
				for (const profile of profiles) {
					profile.EndSession();
					server.task.delay(0, () => (profile.Data.coins = 7));
				}
			}),
		);
		must(scans <= 8, `it took ${scans} scans`);
	});
};
