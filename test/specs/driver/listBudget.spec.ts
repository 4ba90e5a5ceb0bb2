import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { Result } from "../../../src/result";
import { expectText, failureOf, same } from "../assertions";
import { Game, KEY, recordOf, Started, STORE, USER } from "../game";

const FIRST_USER = 1001;

/** Plays a server with one player, and `count` absent users who have records. */
function withBacklog(count: number, body: (game: Game, users: Array<number>, world: World) => void): void {
	simulate({ maxSeconds: 5000 }, (world) => {
		const users = new Array<number>();
		for (const user of $range(FIRST_USER, FIRST_USER + count - 1)) {
			world.store(STORE).set(`Player_${user}`, recordOf(5));
			users.push(user);
		}
		const lobby = new Game(world).attach();
		lobby.join(1);
		body(lobby, users, world);
	});
}

const listsKeys = ({ server }: Game): boolean =>
	pcall(() => server.dataStores.GetDataStore("Other").ListKeysAsync())[0];

/** Lets the game's own code use every list request, until the returned function is called. Yields. */
function useUpLists(lobby: Game): () => void {
	let isOn = true;
	lobby.server.spawn(() => {
		while (isOn) if (!listsKeys(lobby)) lobby.server.task.wait(1);
	});
	lobby.world.wait(10);
	return () => (isOn = false);
}

function awaitAll({ world }: Game, calls: ReadonlyArray<Started<Result<unknown>>>): void {
	world.waitUntil(() => calls.every(({ answer }) => answer !== undefined), 400);
}

export = () => {
	describe("support calls and the list budget", () => {
		it("forty erasures in a loop succeed beside one player, and so do the lists of the game and of sweeps", () => {
			withBacklog(40, (lobby, users, world) => {
				lobby.server.spawn(() => {
					while (lobby.server.task.wait(45) > 0) listsKeys(lobby);
				});
				for (const user of users) lobby.run(() => lobby.driver.erase(user)).unwrap();
				same(world.store(STORE).keys().join(), "Player_1", "the remaining keys");
				const lists = world.trace.calls.filter(({ op }) => op === "ListKeysAsync");
				assert(lists.size() > 2 * users.size(), "the game and the sweeps have listed keys too");
				same(lists.filter(({ outcome }) => outcome === "failed").size(), 0, "the number of failed lists");
			});
		});

		it("ten erasures and five lists of versions at once all succeed, and delay no join or save", () => {
			withBacklog(10, (lobby, users) => {
				const calls = users.map((user) => lobby.start<Result<unknown>>(() => lobby.driver.erase(user)));
				for (const _ of $range(1, 5)) calls.push(lobby.start(() => lobby.driver.listVersions(1)));
				lobby.world.wait(20);
				const { profile, seconds } = lobby.coming(2).wait();
				lobby.set(profile!, 5).unwrap();
				const saved = lobby.start(() => profile!.save());
				awaitAll(lobby, [saved, ...calls]);
				assert(seconds < 3 && saved.answeredAt! - saved.begunAt < 5, "the join and the save are prompt");
				for (const { answer } of calls) answer!.unwrap();
			});
		});

		it("an erasure waits before it removes anything, so a slot that is made after the kick stays", () => {
			withBacklog(0, (lobby, _, world) => {
				const { profile } = lobby.join();
				const stop = useUpLists(lobby);
				const erased = lobby.start(() => lobby.driver.erase(USER));
				world.wait(60);
				assert(profile.active && lobby.record() !== undefined, "nothing is removed yet");
				stop();
				world.waitUntil(() => !profile.active, 120);
				world.wait(3);
				lobby.join();
				const slot = lobby.load(`${KEY}_slot1`, { userIds: [USER] });
				world.wait(120);
				erased.answer!.unwrap();
				assert(slot.active && lobby.record(slot.key) !== undefined, "the new slot is kept");
			});
		});

		it("a wait ends after five minutes", () => {
			withBacklog(1, (lobby, [user]) => {
				useUpLists(lobby);
				const calls = [
					lobby.start<Result<unknown>>(() => lobby.driver.erase(user)),
					lobby.start(() => lobby.driver.listVersions(1)),
				];
				awaitAll(lobby, calls);
				for (const { begunAt, answeredAt } of calls) expect(answeredAt! - begunAt).to.be.near(320, 20);
			});
		});

		it("a game that keeps listing versions does not hold up an erasure", () => {
			withBacklog(5, (lobby, users) => {
				lobby.server.spawn(() => {
					while (lobby.server.task.wait(5) > 0) lobby.driver.listVersions(1);
				});
				lobby.world.wait(120);
				for (const user of users) {
					const began = lobby.world.now();
					lobby.run(() => lobby.driver.erase(user)).unwrap();
					assert(lobby.world.now() - began < 60, "the erasure is prompt");
				}
			});
		});

		it("an erasure removes nothing if a shutdown ends its wait, and says so", () => {
			withBacklog(1, (lobby, [user], world) => {
				useUpLists(lobby);
				const erased = lobby.start(() => lobby.driver.erase(user));
				world.wait(5);
				lobby.server.shutdown();
				expectText(failureOf(erased.answer!).message, "Nothing was removed");
				assert(lobby.record(`Player_${user}`) !== undefined, "the record is kept");
			});
		});

		it("a shutdown ends the waits, and 300 of them leave enough requests for its last save", () => {
			withBacklog(300, (lobby, users, world) => {
				const { profile } = lobby.join();
				useUpLists(lobby);
				const calls = users.map((user) => lobby.start(() => lobby.driver.erase(user)));
				world.wait(5);
				lobby.server.platform.bindToClose(() => {
					lobby.server.task.wait(2);
				});
				lobby.set(profile, 9).unwrap();
				const began = world.now();
				lobby.server.shutdown();
				assert(world.now() - began < 5, "the shutdown is prompt");
				same(lobby.coins(), 9, "the saved coins");
				const heldBack = calls.filter(({ answer }) => answer?.success === false);
				assert(!heldBack.isEmpty(), "some erasures were held back");
				same(failureOf(heldBack[0].answer!).type, "roblox", "their error");
			});
		});
	});
};
