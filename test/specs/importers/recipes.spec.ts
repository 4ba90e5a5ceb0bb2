import { acquire } from "../../../src/record/admission";
import { flush } from "../../../src/record/flush";
import { fromLapis } from "../../../src/importers/fromLapis";
import { fromProfileStore } from "../../../src/importers/fromProfileStore";
import { giveBack } from "../../../src/record/giveBack";
import { ImportLegacy, LegacyFormat } from "../../../src/importers/importLegacy";
import { shapeOf } from "../../../src/record/shape";
import { StoredRecord } from "../../../src/record/types";
import { simulate } from "../../../kit/cloud/simulate";
import { expectText, textOf, thrownBy } from "../assertions";
import { Game } from "../game";
import { add, flushing, keepOf } from "../lockless/flushes";
import { acquisition, claim, record } from "../record/records";

const profileStore = fromProfileStore((data) => data);
const lapis = fromLapis((data) => data);

/** A record of ProfileStore; `session` is its lock. */
function profile(session?: unknown): unknown {
	return {
		Data: { n: 1 },
		MetaData: { SessionLoadCount: 3, LastUpdate: 900, ActiveSession: session },
		GlobalUpdates: [2, []],
		UserIds: [7],
	};
}

/** A record of Lapis; `lockId` is its lock. */
function document(lockId?: string): unknown {
	return { migrationVersion: 2, lastCompatibleVersion: 1, lockId, data: { n: 1 } };
}

/** What becomes of a locked value whose last write is so many seconds old. */
function outcomeAt(age: number | undefined, value: unknown, importLegacy: ImportLegacy<unknown>): string {
	const storeNow = 100_000;
	const updatedTime = age !== undefined ? storeNow - age : undefined;
	const decision = acquire(value, updatedTime, acquisition({ importLegacy, claim: claim({ storeNow }) }));
	return decision.write !== undefined ? "wrote" : decision.keep;
}

function written(value: unknown, importLegacy: ImportLegacy<unknown>): StoredRecord & Record<string, unknown> {
	const decision = acquire(value, undefined, acquisition({ importLegacy }));
	if (decision.write === undefined) error(`kept: ${decision.keep}`, 2);
	return decision.write as unknown as StoredRecord & Record<string, unknown>;
}

const SESSION = [1, "job", "id"];

export = () => {
	// The recipes respect their live locks. Each library's own figure is in its source.
	describe("importing a record that the old library has locked", () => {
		it("is blocked by ProfileStore's lock for 630 s after the last write", () => {
			expect(outcomeAt(630, profile(SESSION), profileStore)).to.equal("legacy");
			expect(outcomeAt(631, profile(SESSION), profileStore)).to.equal("wrote");
			expect(outcomeAt(0, profile(), profileStore)).to.equal("wrote");
		});

		it("is blocked by Lapis's lock for 30 minutes after the last write", () => {
			expect(outcomeAt(1800, document("lock"), lapis)).to.equal("legacy");
			expect(outcomeAt(1801, document("lock"), lapis)).to.equal("wrote");
			expect(outcomeAt(0, document(), lapis)).to.equal("wrote");
		});

		it("is blocked for deadAfterSeconds if that option is set, which must be a positive number", () => {
			const soon = fromProfileStore((data) => data, { deadAfterSeconds: 500 });
			expect(outcomeAt(500, profile(SESSION), soon)).to.equal("legacy");
			expect(outcomeAt(501, profile(SESSION), soon)).to.equal("wrote");
			for (const deadAfterSeconds of [0, -1, 0 / 0, "5" as never]) {
				expectText(
					thrownBy(() => fromProfileStore((data) => data, { deadAfterSeconds })),
					"fromProfileStore",
					"deadAfterSeconds",
				);
				expectText(
					thrownBy(() => fromLapis((data) => data, { deadAfterSeconds })),
					"fromLapis",
					"deadAfterSeconds",
				);
			}
		});

		it("rule 2.2: is blocked, however old the lock, while the DataStore's time is unknown", () => {
			for (const [hasStoreTime, asks] of [
				[true, true],
				[false, false],
			]) {
				const request = acquisition({
					importLegacy: profileStore,
					claim: { ...claim({ hasStoreTime, wallNow: 1e12 }), storeNow: undefined },
				});
				const decision = acquire(profile(SESSION), 900, request);
				expect(decision.write).to.equal(undefined);
				expect((decision as { needsStoreTime: boolean }).needsStoreTime).to.equal(asks);
			}
			expect(outcomeAt(undefined, profile(SESSION), profileStore)).to.equal("legacy");
		});

		it("ignores the lock in Studio's own data", () => {
			const request = acquisition({ importLegacy: profileStore, claim: claim({ anyLock: true }) });
			expect(acquire(profile(SESSION), 1000, request).write).to.be.ok();
		});

		it("by a lockless flush is also blocked until the lock expires", () => {
			const updates = [add(1, 1)];
			const flush = flushing({ importLegacy: profileStore, updates });
			expect(keepOf(profile(SESSION), flush, 900)).to.equal("legacy");
			expect(keepOf(profile(SESSION), flush, 1)).to.equal("wrote");
			expect(keepOf(profile(), flush, 900)).to.equal("wrote");
		});
	});

	// Rules 1.1 and 1.3: an acquire that was given back writes nothing when it lands later.
	describe("the cleanup after a failed load of a record that is not imported yet", () => {
		const give = (value: unknown, importLegacy: ImportLegacy<unknown>) =>
			giveBack(value, { token: "t2", fresh: { defaults: { n: 0 }, migrations: [], importLegacy } }).write;

		it("imports the record without a lock, so that the load's delayed write cannot lock it", () => {
			const given = give(profile(), profileStore);
			expect(textOf(given!.Data)).to.equal(textOf({ n: 1 }));
			expect(given!.Lock).to.equal(undefined);
			expect(textOf((given as unknown as { UserIds: unknown }).UserIds)).to.equal(textOf([7]));
			expect(given!.Meta.KeepsOut).to.equal("ProfileStore");
			expect(outcomeAt(0, given, profileStore)).to.equal("released");
			expect(give(5, (value) => ({ n: value }))!.Meta.ReleasedToken).to.equal("t2");
		});

		it("writes nothing if the old library has the record locked, or the importer cannot read it", () => {
			expect(give(profile(SESSION), profileStore)).to.equal(undefined);
			expect(give(document(), profileStore)).to.equal(undefined);
		});
	});

	describe("fromProfileStore and fromLapis", () => {
		it("reject any value that is not a record of their own library", () => {
			for (const value of [
				5,
				{},
				{ Data: {} },
				{ Data: {}, MetaData: {} },
				{ data: {} },
				profile("odd"),
				document(),
			]) {
				expect(outcomeAt(0, value, profileStore)).to.equal("invalid");
			}
			for (const value of [5, {}, { data: {} }, { migrationVersion: 1 }, profile()]) {
				expect(outcomeAt(0, value, lapis)).to.equal("invalid");
			}
		});

		it("store what convert returns, and reject the record if it returns nil", () => {
			expect(
				outcomeAt(
					0,
					profile(),
					fromProfileStore(() => undefined),
				),
			).to.equal("invalid");
			expect(
				outcomeAt(
					0,
					document(),
					fromLapis(() => undefined),
				),
			).to.equal("invalid");
			const made = written(
				document(),
				fromLapis((data, version) => ({ n: (data as { n: number }).n, version })),
			);
			expect(textOf(made.Data)).to.equal(textOf({ n: 1, version: 2 }));
		});

		it("fromProfileStore passes convert the data of both ProfileStore's messages and ProfileService's global updates", () => {
			let heard: unknown;
			const value = profile() as { GlobalUpdates: unknown };
			const updates = [
				[1, { gift: 1 }],
				[2, 5, false, { gift: 2 }],
			];
			written(
				{ ...value, GlobalUpdates: [2, updates] },
				fromProfileStore((data, messages) => {
					heard = messages;
					return data;
				}),
			);
			expect(textOf(heard)).to.equal(textOf([{ gift: 1 }, { gift: 2 }]));
		});
	});

	describe("the fields that lock the old library out of an imported record", () => {
		const formats: ReadonlyArray<[LegacyFormat<unknown>, string, unknown]> = [
			[profileStore, "MetaData", profile()],
			[lapis, "migrationVersion", document()],
		];
		for (const [format, field, value] of formats) {
			it(`are added by every load and flush, and leave the record valid for Baton (${format.library})`, () => {
				const given = giveBack(undefined, {
					token: "t1",
					fresh: { defaults: { n: 0 }, migrations: [], importLegacy: format },
				});
				const flushed = flush(undefined, undefined, flushing({ importLegacy: format, updates: [add(1, 1)] }));
				// A record of before the driver had the format gets them with a lockless write, too.
				const ofBefore = flush(record(), undefined, flushing({ importLegacy: format, updates: [add(1, 1)] }));
				const loaded = [[written(value, format)], [written(undefined, format)], [written(record(), format)]];
				for (const [made] of [...loaded, [given.write], [flushed.write], [ofBefore.write]]) {
					expect((made as unknown as Record<string, unknown>)[field]).to.be.ok();
					expect(made!.Meta.KeepsOut).to.equal(format.library);
					expect(shapeOf(made).kind).to.equal("record");
				}
			});
		}

		it("preserve ProfileStore's UserIds and GlobalUpdates counter", () => {
			const made = written(profile(), profileStore);
			expect(textOf(made.UserIds)).to.equal(textOf([7]));
			expect(textOf(made.GlobalUpdates)).to.equal(textOf([2, []]));
			expect(typeOf((made.MetaData as { ActiveSession: unknown }).ActiveSession)).to.equal("string");
		});

		it("are written only once, so that later changes by the old library's servers are kept", () => {
			const made = written(profile(), profileStore);
			const again = written({ ...made, Lock: undefined, GlobalUpdates: [3, [[3, {}]]] }, profileStore);
			expect(textOf(again.GlobalUpdates)).to.equal(textOf([3, [[3, {}]]]));
		});

		it("are added by a flush to a Baton record that predates the importer", () => {
			const request = flushing({ importLegacy: profileStore, updates: [add(1, 1)] });
			const made = flush(record(), 1000, request).write as StoredRecord & Record<string, unknown>;
			expect(made.MetaData).to.be.ok();
			expect(made.Meta.KeepsOut).to.equal("ProfileStore");
			expect(shapeOf(made).kind).to.equal("record");
		});

		it("never replace Baton's own fields, even if a custom format keeps fields with those names", () => {
			const keeps = { Data: 1, Lock: 1, Pending: 1, Meta: 1, Old: 1 };
			const importLegacy = { library: "Mine", keepOut: {}, read: () => ({ data: { n: 1 }, keeps }) };
			const flushed = flush(5, 1000, flushing({ importLegacy, updates: [add(1, 1)] })).write;
			for (const [made] of [[flushed], [written(5, importLegacy)]]) {
				expect(shapeOf(made).kind).to.equal("record");
				expect((made as unknown as { Old: unknown }).Old).to.equal(1);
			}
		});

		it("make a record invalid unless Baton has noted in it that it added them", () => {
			expect(shapeOf({ ...record(), MetaData: {} }).kind).to.equal("other");
		});
	});

	describe("the importLegacy option", () => {
		it("accepts a valid custom format, and throws an error that names the problem for an invalid one", () => {
			simulate({ seed: 1 }, (world) => {
				const make = (importLegacy: unknown) => new Game(world, { driver: { importLegacy } as never });
				const format = { library: "Mine", read: () => undefined, keepOut: {} };
				for (const [importLegacy, problem] of [
					[5, "must be a function"],
					[{}, "must be a function"],
					[{ ...format, library: "" }, "must be a function"],
					[{ ...format, read: 1 }, "must be a function"],
					[{ ...format, keepOut: 1 }, "must be a function"],
					[{ ...format, find: 1 }, "must be a function"],
					[{ ...format, keepOut: { Lock: {} } }, "Lock"],
				] as ReadonlyArray<[unknown, string]>) {
					thrownBy(() => make(importLegacy), "importLegacy", problem);
				}
				make(format);
			});
		});
	});
};
