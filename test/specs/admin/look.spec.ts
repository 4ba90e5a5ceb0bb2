import { must, same } from "../assertions";
import { KEY, SETTLE_SECONDS, STORE, USER } from "../game";
import { withOffice } from "./office";

export = () => {
	describe("the admin CLI's look", () => {
		it("returns the data, the lock's holder and the waiting messages", () => {
			withOffice((office, post, world) => {
				world.wait(SETTLE_SECONDS);
				const { player } = post.join();
				post.write("first");
				const { holder, data, userIds, waiting, kind } = office.ask((desk) => desk.look(USER)).unwrap();
				same(kind, "record", "the kind");
				same(holder?.server, post.server.jobId, "the holder");
				must(holder!.deadAt > world.cloudTime() + 500, "a living server counts as dead");
				same((data as { coins: number }).coins, 0, "coins");
				same(userIds?.join(), `${USER}`, "user ids");
				same(waiting?.map(({ name }) => name).join(), "letter", "what waits");
				post.server.leave(player);
				world.wait(10);
				const later = office.ask((desk) => desk.look(KEY)).unwrap();
				same(later.holder, undefined, "the holder of a free record");
				same(later.waiting!.size(), 0, "what waits later");
			});
		});

		it("asks the player's server to save first, if that is requested", () => {
			withOffice((office, post, world) => {
				world.wait(SETTLE_SECONDS);
				const { profile } = post.join();
				for (const coins of [5, 6]) {
					post.set(profile, coins).unwrap();
					const since = world.now();
					const { data } = office.ask((desk) => desk.look(USER, true)).unwrap();
					same((data as { coins: number }).coins, coins, "coins");
					must(world.now() - since < 4, `it took ${world.now() - since} s`);
				}
				office.ask((desk) => desk.look(USER, true)).unwrap();
				must(profile.active, "the session has ended");
			});
		});

		it("writes nothing, and works with an API key that cannot write", () => {
			withOffice((office, _, world) => {
				office.cloud.rights = new Set(["objects:read", "versions:list"]);
				const versions = office.ask((desk) => desk.versions(USER, 5)).unwrap();
				same(versions.size(), 0, "versions of nobody");
				same(office.ask((desk) => desk.look(USER)).unwrap().kind, "nothing", "the kind");
				world.store(STORE).set(KEY, { coins: 5 });
				const { kind, problem } = office.ask((desk) => desk.look(USER)).unwrap();
				same(`${kind}: ${problem}`, "other: it has the field coins", "what another library has written");
				must(
					office.cloud.requests.every((request) => request.sub(1, 3) === "GET"),
					office.cloud.requests.join("\n"),
				);
			});
		});
	});
};
