import { Validator } from "../../../src/data/check/storable";
import { same, textOf } from "../assertions";

export = () => {
	it("the fast path of increment gives the same data and size as a full validation", () => {
		const validator = new Validator();
		let data = { coins: 0, pets: [{ level: 1 }] };
		validator.validate(data);
		for (const amount of [1, 9999, 1e9, 0.5, 1e15, -1e15, -0.5, -1e9]) {
			const walked = { ...data, coins: data.coins + amount };
			validator.validate(walked, "data", data);
			data = validator.withSum(data, "coins", amount) as typeof data;
			same(textOf(data), textOf(walked), "the data");
			same(validator.bytesOf(data, math.huge), validator.bytesOf(walked, math.huge), `the size after ${amount}`);
		}
	});

	it("the fast path of increment is not used for unvalidated data, near the size limit, or with buffers", () => {
		const [validator, data] = [new Validator(20), { coins: 0 }];
		same(validator.withSum(data, "coins", 1), undefined, "the sum of unknown data");
		validator.validate(data);
		same(textOf(validator.withSum(data, "coins", 1)), textOf({ coins: 1 }), "a sum that fits");
		same(validator.withSum(data, "coins", 0.5), undefined, "a sum that may be too long");
		const [other, withBuffer] = [new Validator(), { coins: 0, bag: buffer.create(1) }];
		other.validate(withBuffer);
		same(other.withSum(withBuffer, "coins", 1), undefined, "the sum beside a buffer");
	});

	it("an update is rejected if a list has a gap or an extra key, at any position", () => {
		const validator = new Validator();
		const data = { list: [1, 2, 3, 4, 5, 6, 7, 8] };
		validator.validate(data);
		for (const [gap] of [[undefined], [1], [4], [7]]) {
			for (const [key] of [[undefined], ["name"], [0], [1.5], [20]]) {
				for (const isShifted of [false, true]) {
					const list = (isShifted ? [0, ...data.list] : table.clone(data.list)) as unknown as Map<
						unknown,
						number
					>;
					if (gap !== undefined) list.delete(gap);
					if (key !== undefined) list.set(key, 9);
					const isList = gap === undefined && key === undefined;
					same(validator.validate({ list }, "data", data).ok, isList, `gap ${gap}, key ${key}`);
				}
			}
		}
	});
};
