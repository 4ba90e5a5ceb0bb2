import { must } from "../assertions";
import { CUTS } from "./recoveries";
import { KEYS, Side, SIDES, sibling, USERS, withTraders } from "../trade/traders";

/** `lockTtlSeconds` and `lockSkewSeconds`: the age at which a dead server's lock may be taken. */
const STALE_SECONDS = 240;
/** What a user may need beyond that who comes again after each refusal. */
const JOIN_SECONDS = 10;

export = () => {
	// Recovery for the first one writes the second one's record, which must not make the dead server's lock young
	// again.
	describe("after a server without heartbeats crashes, its traders wait for only one lock expiry", () => {
		for (const cut of CUTS) {
			for (const first of SIDES) {
				it(`a trade interrupted ${cut.title}, and ${first} joins first`, () => {
					withTraders((traders, [market], world) => {
						const { server } = traders.host;
						server.partition("MemoryStore");
						// Until every lock says that its holder does not beat.
						world.waitUntil(() => SIDES.every((side) => traders.record(side).Lock!.Presence === false), 90);
						cut.make(traders);
						const since = world.now();
						for (const side of [first, sibling(first)] as ReadonlyArray<Side>) {
							while (market.arrive(USERS[side]).profile === undefined) world.wait(0);
							const seconds = world.now() - since;
							must(seconds <= STALE_SECONDS + JOIN_SECONDS, `${KEYS[side]} was out for ${seconds} s`);
						}
					});
				});
			}
		}
	});
};
