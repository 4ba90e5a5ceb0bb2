import { receipts, trade } from "../../../src";
import { expectText, failureOf, holds, must, same } from "../assertions";
import { play } from "../game";
import { PRODUCT, receiptOf } from "../receipts/shop";

export = () => {
	it("the edit_rejected warning includes the calling script's location and the invalid field", () => {
		play((lobby) => {
			const profile = lobby.load();
			lobby.run(() => profile.edit((data) => (data.coins = 0 / 0)).success);
			expectText(lobby.server.warnings.join(), "texts.spec:", "data.coins", "[edit_rejected]");
		});
	});

	it('a warning that quotes an error has only one warning code and one "Baton:" prefix', () => {
		play((lobby) => {
			lobby.join();
			lobby.run(() => receipts(lobby.driver, { [PRODUCT]: () => false })(receiptOf("P")));
			const told = lobby.server.warnings.join();
			expectText(told, "returned false", "[purchase_deferred]");
			same(told.gsub("%[[%l_]+%]", "")[1], 1, `the codes of ${told}`);
			same(told.gsub("Baton: ", "")[1], 1, `the prefixes of ${told}`);
		});
	});

	it("an error that says not to repeat a call does not quote advice to retry it", () => {
		play((lobby) => {
			const [ann, bob] = [lobby.load("a"), lobby.load("b")];
			lobby.fault({ op: "UpdateAsync", keyPrefix: "CKTxn_", nth: 2, effect: "failBefore" });
			const problem = failureOf(lobby.run(() => trade(ann, bob, () => [{ coins: 1 }, { coins: 2 }])));
			expectText(problem.cause?.message, "A later attempt");
			expectText(problem.message, "Do not repeat it", "Cause: the update of");
			must(!holds(problem.message, "A later attempt"), problem.message);
		});
	});

	it("an aborted trade names its cause, and does not say that a write may have been stored", () => {
		play((lobby) => {
			const [ann, bob] = [lobby.load("a"), lobby.load("b")];
			lobby.fault({ op: "UpdateAsync", key: "b", effect: "failBefore" });
			const problem = failureOf(lobby.run(() => trade(ann, bob, () => [{ coins: 1 }, { coins: 2 }])));
			same(problem.type, "aborted", "the type");
			expectText(problem.cause?.message, "may have been stored");
			expectText(problem.message, "nobody's data changed", 'the update of "b"');
			must(!holds(problem.message, "may have"), problem.message);
		});
	});
};
