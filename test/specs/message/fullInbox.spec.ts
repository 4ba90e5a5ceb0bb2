import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { DATA_BYTES, FORMER_DATA_BYTES } from "../../../src/backend/limits";
import { messageId } from "../../../src/record/inbox/messageIds";
import { receiptId } from "../../../src/record/transactionIds";
import { failureOf, same } from "../assertions";
import { Game, KEY, STORE, USER } from "../game";
import { Post, withPosts } from "./post";

/** The text of a message of which four take exactly 16 KB, and of one of which three take exactly 6 KB. */
const [QUARTER, THIRD] = ["x".rep(3894), "x".rep(1846)];

/** Sends messages that no server can apply, until one is rejected. Returns how many were sent. */
function fill(world: World, name: string, text = ""): number {
	const { driver, server } = new Game(world);
	return server.run(() => {
		const message = driver.message<string>(name, () => error("the inventory is full"));
		let count = 0;
		while (message.send(USER, text, { id: `${count}${name}`.sub(1, 50) }).success) count += 1;
		return count;
	});
}

/** Returns `count` different strings of `bytes` each. */
function idsOf(count: number, bytes: number): Array<string> {
	const ids = new Array<string>();
	for (const index of $range(1, count)) ids.push(string.format(`%0${bytes - 10}d`, index) + "-".rep(10));
	return ids;
}

export = () => {
	for (const isOnline of [false, true]) {
		it(`rule 9.7: 50 stuck messages of one name do not block a message of another name (online: ${isOnline})`, () => {
			withPosts({}, ([here, there], world) => {
				const profile = isOnline ? there.join().profile : undefined;
				for (const _ of $range(1, 50)) here.write("torn").unwrap();
				// The first send is in flight, so the others share the next write.
				const letters = [1, 2].map(() => here.start(() => here.letter.send(USER, "torn")));
				here.send(5).unwrap();
				world.wait(5);
				for (const { answer } of letters) same(failureOf(answer!).type, "inbox_full", "another letter");
				same((profile ?? there.join().profile).data.coins, 5, "the coins");
			});
		});
	}

	it("rule 9.7: an inbox holds 50 messages or 16 KB of one name, plus 25 or 6 KB of other names", () => {
		simulate({}, (world) => {
			same([fill(world, "a"), fill(world, "b"), fill(world, "c")].join(), "50, 25, 0", "the small messages");
		});
		simulate({}, (world) => {
			const counts = [fill(world, "a", QUARTER), fill(world, "b", THIRD), fill(world, "c")];
			same(counts.join(), "4, 3, 0", "the large messages");
		});
	});

	for (const [what, dataBytes, idBytes, messageIds] of [
		["the largest data and ids", DATA_BYTES, 100, 200],
		["the first release's largest data", FORMER_DATA_BYTES, 36, 0],
	] as const) {
		it(`rule 9.7: a record with ${what} and a full inbox still saves [long]`, () => {
			simulate({}, (world) => {
				const [a, b] = ["a".rep(50), "b".rep(50)];
				same(fill(world, a, QUARTER) + fill(world, b, THIRD), 7, "the messages");
				const lobby = new Game<{ coins: number; text?: string }>(world).attach();
				const { Meta } = lobby.record()!;
				const TransactionIds = [...idsOf(20, idBytes - 8).map(receiptId), ...idsOf(200, idBytes)];
				const MessageIds = idsOf(messageIds, 50).map((id) => messageId(1e9, id, false));
				const Data = { coins: 0, text: "x".rep(dataBytes - 100) };
				world.store(STORE).set(KEY, { Data, Meta: { ...Meta, TransactionIds, MessageIds } });
				world.wait(61);
				const { profile } = lobby.join();
				lobby.run(() => profile.set("coins", 5)).unwrap();
				world.wait(61);
				lobby.release(profile).unwrap();
				same(`${lobby.coins()} ${lobby.record()!.Meta.Inbox!.size()}`, "5 7", "the coins and messages");
			});
		});
	}

	it("a server of the last release keeps all 75 waiting messages, and applies them once it can [long]", () => {
		simulate({}, (world) => {
			same(fill(world, "a") + fill(world, "b"), 75, "the messages");
			const older = new Post(world, { build: "released" });
			same(failureOf(older.send(1)).type, "inbox_full", "its own send");
			const { profile } = older.join();
			older.set(profile, 100);
			older.release(profile).unwrap();
			same(older.waiting(), 75, "the messages after a visit");

			const able = new Game(world, { build: "released" });
			for (const name of ["a", "b"])
				able.run(() => able.driver.message(name, ({ coins }) => ({ coins: coins + 1 })));
			same(able.attach().join().profile.data.coins, 175, "the coins");
			world.wait(10);
			able.server.crash();
			const last = new Post(world);
			last.release(last.joinUntilIn().profile).unwrap();
			same(`${last.coins()} ${last.waiting()}`, "175 0", "the coins and messages after a crash");
		});
	});
};
