import { checkKey, checkName, DATA_BYTES, KEY_BYTES } from "../../../src/backend/limits";
import { KEPT_IDS } from "../../../src/record/transactionIds";
import { StoredRecord } from "../../../src/record/types";
import { encodeJson } from "../../../kit/cloud/json";
import { expectText } from "../assertions";

/** What Roblox takes as the value of one key, in bytes of its JSON text. */
const ROBLOX_BYTES = 4_194_304;
const GUID = "00000000-0000-0000-0000-000000000000";

export = () => {
	describe("the validation of store names and keys", () => {
		it("accepts a name and a key of 50 bytes", () => {
			expect(checkName("the store name", string.rep("n", 50))).to.equal(undefined);
			expect(checkKey("Players", string.rep("k", KEY_BYTES))).to.equal(undefined);
		});

		it("rejects a name or key over 50 bytes, even if it has fewer than 50 characters", () => {
			expectText(checkName("the store name", string.rep("n", 51)), "the store name", "51 bytes", "at most 50");
			const accented = string.rep("é", 26);
			expect(utf8.len(accented)[0]).to.equal(26);
			expectText(checkKey("Players", accented), accented, "52 bytes", "at most 50");
		});

		it("rejects a name or key that is empty, not a string or not UTF-8", () => {
			expectText(checkName("the store name", ""), "the store name must not be empty");
			expectText(checkName("the store name", 5), "must be a string, not number");
			expectText(checkKey("Players", ""), "must not be empty");
			expectText(checkKey("Players", undefined), "must be a string, not nil");
			expectText(checkKey("Players", string.char(0xff, 0xfe)), "is not valid UTF-8");
		});

		it("rejects Baton's reserved keys, and accepts keys that only resemble them", () => {
			for (const key of ["CKTxn_1", "CKProbe_1", "CKClock"])
				expectText(checkKey("Players", key), key, "reserved");
			for (const key of ["CKTx", "aCKTxn_1", "CKClock2"]) expect(checkKey("Players", key)).to.equal(undefined);
		});

		it("names the store and the key in the message", () => {
			expectText(checkKey("Players", "CKTxn_1"), "Players", "CKTxn_1");
		});
	});

	it("data of the maximum size fits in Roblox's 4 MB together with the lock and Baton's other fields", () => {
		const Flushed: Record<string, number> = {};
		for (let writer = 1; writer <= 100; writer++) Flushed[`${GUID}${writer}`] = 1_800_000_000_000;
		const fullest: StoredRecord = {
			Data: 0,
			Lock: { JobId: GUID, Token: GUID, Turn: 1e6, Seq: 1e6, Time: 1_800_000_000, Presence: true },
			Meta: {
				Turn: 1e6,
				Migrations: new Array<string>(50, string.rep("m", 50)),
				TransactionIds: new Array<string>(KEPT_IDS, string.rep("i", 100)),
				RefusedTransaction: GUID,
				PendingTransaction: { Key: `CKTxn_${GUID}`, Token: GUID },
				Flushed,
				FlushFloor: 1_800_000_000_000,
			},
		};
		expect(DATA_BYTES + encodeJson(fullest).size() <= ROBLOX_BYTES).to.equal(true);
	});
};
