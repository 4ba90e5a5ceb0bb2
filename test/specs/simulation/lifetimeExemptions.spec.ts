import { StoredMeta } from "../../../src/record/types";
import { Action } from "../../simulation/lifetimes/actions";
import { GIFT, mark, newData } from "../../simulation/lifetimes/api";
import { Deployment } from "../../simulation/lifetimes/deployments";
import { EXEMPTIONS } from "../../simulation/lifetimes/exemptions";
import { isErasedSave, whyDropped, whyRepeated } from "../../simulation/lifetimes/replacements";
import { stateOf, StoredState } from "../../simulation/lifetimes/storedState";
import { same } from "../assertions";

const ID = "send1";
const SEND: Action = { id: ID, kind: "send", users: [1], epochs: [0], outcome: "confirmed" };
const LOCK = { JobId: "holder", Token: "token", Turn: 1, Seq: 0, Time: 0 };

/** Returns a version in which the message may be applied, may wait, or both. */
function versionWith(has: { readonly tag?: true; readonly message?: true; readonly lock?: true }): StoredState {
	const Data = newData(0);
	if (has.tag === true) mark(Data, ID);
	const Inbox = has.message === true ? [{ Id: "1~made", Name: GIFT, Value: ID }] : undefined;
	const Meta: StoredMeta = { Turn: 1, Migrations: [], Inbox };
	return stateOf({ Data, Meta, Lock: has.lock === true ? LOCK : undefined });
}

export = () => {
	const before = versionWith({ message: true, lock: true });

	it("a restore of a locked record may drop only a message that the lock's holder has applied", () => {
		const write = { user: 1, before, after: versionWith({}), writer: "S2" };
		const whyIfApplied = (id: string) =>
			whyDropped(ID, write, "restore", { rolledBack: new Set(), hasReusedIds: false, ofHolder: new Set([id]) });
		same(whyIfApplied(ID), EXEMPTIONS.appliedByHolder, "this message");
		same(whyIfApplied("send2"), undefined, "another message");
	});

	it("only an original library's overwrite may leave a message waiting that its data includes", () => {
		const after = versionWith({ tag: true, message: true });
		const whyOn = (kind: Deployment["kind"], write: "overwrite" | "ordinary") => {
			const by: Deployment = {
				kind,
				library: "ProfileStore",
				isLastRelease: kind === "dropIn",
				steals: true,
				version: 0,
				options: {},
			};
			return whyRepeated(SEND, { user: 1, before, after, writer: "S2", by }, write);
		};
		same(whyOn("original", "overwrite"), EXEMPTIONS.originalOverwrite, "the original's overwrite");
		same(whyOn("original", "ordinary"), undefined, "its other writes");
		same(whyOn("dropIn", "overwrite"), undefined, "the last release's overwrite");
		same(whyOn("dropIn", "ordinary"), undefined, "the last release's Steal");
	});

	it("only an original library may remove data, and only on a server whose session was erased", () => {
		const held = { ...versionWith({ tag: true }), sessionOf: "holder" };
		const isExempt = (kind: Deployment["kind"], erasedUnder: string): boolean => {
			const by: Deployment = { kind, library: "ProfileStore", isLastRelease: false, version: 0, options: {} };
			return isErasedSave(
				{ user: 1, before: held, after: versionWith({}), writer: "S1", by },
				new Set([erasedUnder]),
			);
		};
		same(isExempt("original", "holder"), true, "that server");
		same(isExempt("original", "another"), false, "another server");
		same(isExempt("dropIn", "holder"), false, "a drop-in");
	});
};
