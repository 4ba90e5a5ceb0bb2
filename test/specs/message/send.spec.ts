import { failureOf } from "../assertions";
import { KEY, recordOf, STORE } from "../game";
import { withPosts } from "./post";

export = () => {
	describe("a message reaches a player wherever the player is", () => {
		it("offline: one update, applied at once", () => {
			withPosts({}, ([here], world) => {
				world.store(STORE).set(KEY, recordOf(5));
				const since = world.now();
				expect(here.send(3).unwrap()).to.equal("applied");
				expect(here.coins()).to.equal(8);
				expect(here.writes({ since, key: KEY })).to.equal(1);
				expect(here.waiting()).to.equal(0);
				expect(here.join().profile.data.coins).to.equal(8);
			});
		});

		it("never seen: the record is made from the defaults, with the user's id", () => {
			withPosts({}, ([here], world) => {
				expect(here.send(3).unwrap()).to.equal("applied");
				expect(here.coins()).to.equal(3);
				expect(world.store(STORE).info(KEY)?.userIds[0]).to.equal(7);
				expect(here.join().profile.data.coins).to.equal(3);
			});
		});

		it("here: the profile has it at once, and its next save stores it", () => {
			withPosts({}, ([here]) => {
				const { profile } = here.join();
				expect(here.send(3).unwrap()).to.equal("queued");
				expect(profile.data.coins).to.equal(3);
				expect(here.waiting()).to.equal(1);
				here.save(profile).unwrap();
				expect(here.waiting()).to.equal(0);
				expect(here.coins()).to.equal(3);
			});
		});

		it("rule 9.15: on another server: within three seconds, without a kick, stored by the next save", () => {
			withPosts({}, ([here, there], world) => {
				const { profile } = there.join();
				there.set(profile, 10).unwrap();
				expect(here.send(3).unwrap()).to.equal("queued");
				world.waitUntil(() => profile.data.coins === 13, 3);
				expect(profile.data.coins).to.equal(13);
				expect(there.server.kicks.size()).to.equal(0);
				there.release(profile).unwrap();
				expect(here.coins()).to.equal(13);
				expect(here.waiting()).to.equal(0);
			});
		});

		it("rule 9.15: arrives in play although the holder's next reads fail", () => {
			withPosts({}, ([here, there], world) => {
				const { profile } = there.join();
				there.fault({ key: KEY, op: "GetAsync", count: 3, effect: "failBefore" });
				here.send(3).unwrap();
				world.wait(8);
				expect(profile.data.coins).to.equal(3);
			});
		});

		it("waitSeconds: the server that has the player stores it, and the sender hears of that", () => {
			withPosts({}, ([here, there]) => {
				there.join();
				expect(here.send(3, { waitSeconds: 5 }).unwrap()).to.equal("applied");
				expect(here.coins()).to.equal(3);
			});
		});

		it("rule 9.6: the same id counts once, from any server, also after it was applied", () => {
			withPosts({}, ([here, there]) => {
				here.send(3, { id: "sorry" }).unwrap();
				there.send(3, { id: "sorry" }).unwrap();
				const { profile } = there.join();
				here.send(3, { id: "sorry" }).unwrap();
				there.send(4, { id: "more" }).unwrap();
				here.send(4, { id: "more" }).unwrap();
				there.release(profile).unwrap();
				here.send(4, { id: "more" }).unwrap();
				expect(here.coins()).to.equal(7);
			});
		});

		it("bad input is refused before anything is written", () => {
			withPosts({}, ([here]) => {
				expect(failureOf(here.run(() => here.grant.send(7, (() => 1) as never))).type).to.equal("invalid_data");
				expect(failureOf(here.send(1, undefined, "")).type).to.equal("invalid_key");
				expect(here.record()).to.equal(undefined);
			});
		});

		it("rule 9.14: restoreAt puts older data back, and messages that still waited count on top [long]", () => {
			withPosts({}, ([here], world) => {
				world.store(STORE).set(KEY, recordOf(5));
				const time = world.cloudTime();
				world.wait(3700);
				const Inbox = [{ Id: `${math.floor(time)}~a`, Name: "grant", Value: 2 }];
				world.store(STORE).set(KEY, recordOf(50, { Meta: { Turn: 1, Migrations: [], Inbox } }));
				expect(here.run(() => here.driver.restoreAt(KEY, time + 60)).unwrap().coins).to.equal(7);
				expect(here.coins()).to.equal(7);
				expect(here.waiting()).to.equal(0);
			});
		});
	});
};
