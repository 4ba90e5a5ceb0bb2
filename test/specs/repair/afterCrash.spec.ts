import { World } from "../../../kit/cloud/world";
import { transaction } from "../../../src";
import { MARKER_STORE } from "../../../src/recovery/markerStore";
import { Office } from "../admin/office";
import { must, same } from "../assertions";
import { KEY, recordOf, SETTLE_SECONDS, STORE, USER } from "../game";
import { Post, withPosts } from "../message/post";

const HOUR = 3600;

/** Stores 5 coins, and returns a time at which that version is kept. Yields. */
function storeFirstVersion(world: World): number {
	world.store(STORE).set(KEY, recordOf(5));
	const moment = world.cloudTime() + 1;
	world.wait(HOUR);
	return moment;
}

/** Returns the coins and the number of waiting messages after a visit that outlasts any undecided transaction. */
function afterVisit(post: Post): string {
	const { profile } = post.join();
	post.world.wait(100);
	post.release(profile).unwrap();
	return `${post.coins()} ${post.waiting()}`;
}

export = () => {
	for (const tool of ["restoreAt", "baton restore"]) {
		it(`rule 9.14: ${tool} keeps a gift that was sent after the player's server crashed`, () => {
			withPosts({}, ([here, there], world) => {
				const moment = storeFirstVersion(world);
				here.earn(here.join().profile, 100).unwrap();
				world.wait(SETTLE_SECONDS);
				here.server.crash();
				same(there.send(4).unwrap(), "queued", "the gift");
				same(there.lock()?.JobId, here.server.jobId, "the lock's holder");
				if (tool === "restoreAt")
					there.run(() => there.driver.restoreAt(USER, moment, { waitForLock: true })).unwrap();
				else new Office(world).ask((desk) => desk.restore(USER, moment)).unwrap();
				same(afterVisit(there), "9 0", "coins and inbox");
			});
		});
	}

	for (const version of ["before", "after"]) {
		it(`rule 9.14: restoreAt to ${version} a committed gift, which a crash has left bound, pays it once`, () => {
			withPosts({}, ([here, there], world) => {
				const first = storeFirstVersion(world);
				const { profile } = here.join(1);
				here.fault({ store: MARKER_STORE, op: "UpdateAsync", effect: "crashAfter" });
				here.start(() => transaction([profile], (ctx) => ctx.send(here.grant, USER, 4)));
				world.waitUntil(() => !here.server.alive, 60);
				// A message that is over ten minutes newer makes the record forget older ids.
				world.wait(HOUR);
				new Office(world).ask((desk) => desk.send(USER, "grant", 100)).unwrap();
				world.wait(1);
				must(there.record()!.Meta.Inbox?.[0].Tx !== undefined, "the gift is bound");
				const moment = version === "before" ? first : world.cloudTime();
				there.run(() => there.driver.restoreAt(USER, moment)).unwrap();
				same(afterVisit(there), "109 0", "coins and inbox");
			});
		});
	}
};
