import { failureOf } from "../assertions";
import { KEY } from "../game";
import { LIBRARIES, logOf, mixed } from "./scene";

export = () => {
	for (const library of LIBRARIES) {
		const isStore = library === "ProfileStore";

		describe(`handoff between a shareWith driver and old servers on ${library}`, () => {
			it("rules S19 and S21: passes unsaved changes both ways between living servers", () => {
				mixed(library, (scene) => {
					const first = scene.play(scene.old, "a");
					const second = scene.play(scene.baton, "b");
					expect(first.isActive()).to.equal(false);
					expect(scene.world.now() < (isStore ? 4 : 66)).to.equal(true);
					scene.world.wait(10);
					expect(second.isActive()).to.equal(true);
					expect(logOf(scene.play(scene.old, "c"))).to.equal("a b c");
					expect(second.isActive()).to.equal(false);
					expect(scene.baton.server.warnings.join()).to.equal("");
				});
			});

			it("rule S21: a join takes a crashed old server's lock after a timeout, and is kicked when a running one requests it", () => {
				mixed(library, (scene) => {
					scene.play(scene.old, "lost");
					scene.old.server.crash();
					const lobby = scene.game().attach();
					const { profile, seconds } = lobby.arrive();
					expect(seconds).to.be.near(isStore ? 48 : 68, 3);
					expect(lobby.warned("[old_library_crashed]")).to.equal(1);
					lobby.run(() => profile!.update(() => ({ log: ["a"] })));
					expect(logOf(scene.play(scene.start("old"), "b"))).to.equal("a b");
					expect(lobby.server.kicks.size()).to.equal(1);
				});
			});

			it("rule S21: driver.load takes an old server's lock only after that library's own expiry time", () => {
				mixed(library, (scene) => {
					scene.play(scene.old, "a");
					scene.old.server.crash();
					const lobby = scene.game();
					scene.world.wait(isStore ? 620 : 1790);
					expect(failureOf(lobby.tryLoad()).type).to.equal("profile_locked");
					expect(scene.record().MetaData.ForceLoadSession).to.equal(undefined);
					scene.world.wait(20);
					expect(lobby.tryLoad().success).to.equal(true);
				});
			});

			it("rule S21: a waiting join returns profile_locked if an old server requests the record after it", () => {
				mixed(library, (scene) => {
					scene.play(scene.old, "lost");
					scene.old.server.crash();
					const coming = scene.game().attach().coming();
					scene.world.wait(20);
					const newest = scene.play(scene.start("old"), "a");
					expect(coming.wait().cause!.type).to.equal("profile_locked");
					expect(newest.isActive()).to.equal(true);
				});
			});

			it("rule S22: an idle Baton session writes often enough that old servers do not treat it as crashed", () => {
				mixed(library, (scene) => {
					const session = scene.play(scene.baton, "a");
					for (let look = 0; look < 100; look++) {
						scene.world.wait(20);
						const age = scene.world.cloudTime() - scene.record().MetaData.LastUpdate!;
						expect(age < (isStore ? 305 : 35)).to.equal(true);
					}
					scene.baton.server.run(() => session.append("b"));
					expect(logOf(scene.play(scene.old, "c"))).to.equal("a b c");
				});
			});

			it("rule S23: an old server can load a player 2 s after their transaction on Baton", () => {
				mixed(library, (scene) => {
					const { baton } = scene;
					const [a, b] = [KEY, "Player_8"].map((key) => scene.play(baton, "a", key));
					baton.server.run(() => baton.trade!(a, b, "trade", true));
					scene.world.wait(2);
					expect(logOf(scene.play(scene.old, "b"))).to.equal("a trade b");
				});
			});

			it("another Baton server recovers logged changes within 14 s of a crash, even after an old server's message", () => {
				mixed(library, (scene) => {
					const other = scene.start("driver");
					scene.play(scene.baton, "a");
					scene.old.server.run(() => scene.old.send(KEY, "hello"));
					scene.world.wait(20);
					scene.baton.server.crash();
					const crashedAt = scene.world.now();
					expect(logOf(scene.play(other, "b"))).to.equal("a b");
					expect(scene.world.now() - crashedAt < 14).to.equal(true);
				});
			});
		});
	}

	it("a load does not write its release request to a ProfileStore record again if it finds it already there", () => {
		mixed("ProfileStore", (scene) => {
			const held = scene.play(scene.old, "a");
			const lobby = scene.game().attach();
			const slow = { effect: "delay", stage: "respond", seconds: 15, nth: 2 } as const;
			scene.world.faults.add({
				service: "DataStore",
				op: "UpdateAsync",
				key: KEY,
				server: lobby.server,
				...slow,
				count: 1,
			});
			lobby.coming();
			scene.world.waitUntil(() => !held.isActive(), 60);
			// The first try, the request, and the try that finds it.
			expect(scene.world.trace.count({ op: "UpdateAsync", key: KEY, server: lobby.server })).to.equal(3);
		});
	});
};
