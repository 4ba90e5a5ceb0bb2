import { failureOf } from "../assertions";
import { KEY, recordOf, STORE } from "../game";
import { withPosts } from "./post";

export = () => {
	describe("message.send", () => {
		it("to an offline player returns applied, and takes one write", () => {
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

		it("to a player who has never joined creates the record from the defaults, with the user id", () => {
			withPosts({}, ([here], world) => {
				expect(here.send(3).unwrap()).to.equal("applied");
				expect(here.coins()).to.equal(3);
				expect(world.store(STORE).info(KEY)?.userIds[0]).to.equal(7);
				expect(here.join().profile.data.coins).to.equal(3);
			});
		});

		it("rule 9.12: to a player on this server changes the profile immediately, and the next save stores the change", () => {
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

		it("rule 9.15: to a player on another server is applied within 3 s, without a kick", () => {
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

		it("rule 9.15: to a player on another server is applied although that server's next three reads fail", () => {
			withPosts({}, ([here, there], world) => {
				const { profile } = there.join();
				there.fault({ key: KEY, op: "GetAsync", count: 3, effect: "failBefore" });
				here.send(3).unwrap();
				world.wait(8);
				expect(profile.data.coins).to.equal(3);
			});
		});

		it("with waitSeconds returns applied once the player's server has saved the change", () => {
			withPosts({}, ([here, there]) => {
				there.join();
				expect(here.send(3, { waitSeconds: 5 }).unwrap()).to.equal("applied");
				expect(here.coins()).to.equal(3);
			});
		});

		it("rule 9.6: with the same id is applied only once, from any server and at any time", () => {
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

		it("returns invalid_data or invalid_key for bad input, and writes nothing", () => {
			withPosts({}, ([here]) => {
				expect(failureOf(here.run(() => here.grant.send(7, (() => 1) as never))).type).to.equal("invalid_data");
				expect(failureOf(here.send(1, undefined, "")).type).to.equal("invalid_key");
				expect(here.record()).to.equal(undefined);
			});
		});

		it("rule 9.14: a message that is still queued is applied on top of the data that restoreAt restores [long]", () => {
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
