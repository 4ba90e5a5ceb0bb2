import { World } from "../../../kit/cloud/world";
import { KEPT } from "../../../src/record/inbox/inbox";
import { StoredMessage, StoredRecord } from "../../../src/record/types";
import { same, textOf } from "../assertions";
import { KEY, recordOf, STORE, USER } from "../game";
import { Office, withOffice } from "./office";

const HOUR = 3600;

function letter(id: string): StoredMessage {
	return { Id: `1000=${id}`, Name: "letter", Value: id };
}

/** Returns a record with these waiting and applied messages. */
function withMessages(Inbox: ReadonlyArray<StoredMessage>, applied: ReadonlyArray<StoredMessage> = []): StoredRecord {
	const record = recordOf(10);
	return { ...record, Meta: { ...record.Meta, Inbox, MessageIds: applied.map(({ Id }) => Id) } };
}

/** Stores a version that lasts, and returns a moment at which it is the latest. */
function keep(world: World, record: StoredRecord): number {
	world.store(STORE).set(KEY, record, { userIds: [USER] });
	world.wait(2 * HOUR);
	return world.cloudTime() - 60;
}

/** Expects the preview, the restore and its repetition to list the messages with these ids. */
function expectListed(office: Office, at: number, ids: string, evenIfErased?: boolean): void {
	for (const run of ["first", "repeated"]) {
		const preview = office.ask((desk) => desk.preview(USER, at, { id: "r", evenIfErased })).unwrap();
		const { waiting = [] } = office.ask((desk) => desk.restore(USER, at, { id: "r", evenIfErased })).unwrap();
		same(waiting.map(({ id }) => id!).join(" "), ids, `the ${run} result`);
		same(textOf(preview.waiting ?? []), textOf(waiting), `the ${run} preview`);
	}
}

export = () => {
	describe("the admin CLI's restore lists the messages that still wait", () => {
		it("including the old version's and newer ones, but none that the old data already has", () => {
			withOffice((office, _, world) => {
				const [back, both, included, fresh] = ["back", "both", "included", "fresh"].map((id) => letter(id));
				const at = keep(world, withMessages([back, both], [included]));
				world.store(STORE).set(KEY, withMessages([both, included, fresh], [back]));
				expectListed(office, at, "back both fresh");
			});
		});

		it("without the player's own outgoing messages", () => {
			withOffice((office, _, world) => {
				const outgoing = (id: string) => ({ ...letter(id), Name: KEPT, Value: { Place: STORE, Key: "k" } });
				const at = keep(world, withMessages([outgoing("old")]));
				world.store(STORE).set(KEY, withMessages([outgoing("new"), letter("fresh")]));
				expectListed(office, at, "fresh");
			});
		});

		it("including one that was sent to the key after an erasure", () => {
			withOffice((office, _, world) => {
				const at = keep(world, withMessages([letter("back")], [letter("included")]));
				office.ask((desk) => desk.erase(USER)).unwrap();
				for (const id of ["included", "fresh"])
					office.ask((desk) => desk.send(USER, "letter", id, id, true)).unwrap();
				expectListed(office, at, "back fresh", true);
			});
		});

		it("even if it overwrites a value that is not a record", () => {
			withOffice((office, _, world) => {
				const at = keep(world, withMessages([letter("back")]));
				world.store(STORE).set(KEY, "damaged");
				expectListed(office, at, "back");
			});
		});

		it("including those for a ProfileStore handler", () => {
			withOffice((office, _, world) => {
				const own = { Data: { coins: 5 }, MetaData: { SessionLoadCount: 1 }, GlobalUpdates: [0, []] };
				const at = keep(world, own as unknown as StoredRecord);
				office.ask((desk) => desk.sendToHandler(USER, "grant", 500, "typo")).unwrap();
				const expected = textOf([{ message: { type: "grant", value: 500 }, id: "typo" }]);
				same(textOf(office.ask((desk) => desk.preview(USER, at)).unwrap().forHandler), expected, "the preview");
				same(textOf(office.ask((desk) => desk.restore(USER, at)).unwrap().forHandler), expected, "the result");
				same(textOf(office.ask((desk) => desk.look(USER)).unwrap().forHandler), expected, "the record");
			});
		});
	});

	it("a second message can compensate for one that is still waiting", () => {
		withOffice((office, post, world) => {
			world.store(STORE).set(KEY, recordOf(10));
			office.ask((desk) => desk.send(USER, "grant", 5000, "outage")).unwrap();
			office.ask((desk) => desk.send(USER, "grant", -4500, "correction")).unwrap();
			same(post.join().profile.data.coins, 510, "coins at the join");
		});
	});
};
