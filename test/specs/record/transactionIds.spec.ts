import { mayHaveDropped, receiptId, withAllIds } from "../../../src/record/transactionIds";
import { same } from "../assertions";
import { record } from "./records";

function listOf(count: number, make: (name: string) => string = (name) => name): Array<string> {
	const ids = new Array<string>();
	for (const index of $range(1, count)) ids.push(make(tostring(index)));
	return ids;
}

export = () => {
	it("a record keeps its last 200 ids, and before them the 20 newest older purchase ids, in order", () => {
		const purchases = listOf(25, receiptId);
		const ids = withAllIds(["trade"], [...purchases, ...listOf(300)]);
		const wanted = [
			...purchases.filter((_, index) => index >= 5),
			...listOf(300).filter((_, index) => index >= 100),
		];
		same(ids.join(), wanted.join(), "the ids");
	});

	for (const last of ["trade", receiptId("P")]) {
		it(`the id "${last}" counts as possibly forgotten once it is no longer among a record's last 200`, () => {
			const after = (count: number) => record({}, { TransactionIds: withAllIds([last], listOf(count)) });
			const answers = [0, 199, 200, 201].map((count) => mayHaveDropped(after(count), [last]));
			same(answers.join(), "false, false, true, true", "the answers");
		});
	}
};
