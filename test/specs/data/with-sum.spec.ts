import { Admission } from "../../../src/data/check/storable";
import { same, textOf } from "../assertions";

export = () => {
	it("a sum has the data and the size that the walk of an update gives", () => {
		const admission = new Admission();
		let data = { coins: 0, pets: [{ level: 1 }] };
		admission.admit(data);
		for (const amount of [1, 9999, 1e9, 0.5, 1e15, -1e15, -0.5, -1e9]) {
			const walked = { ...data, coins: data.coins + amount };
			admission.admit(walked, "data", data);
			data = admission.withSum(data, "coins", amount) as typeof data;
			same(textOf(data), textOf(walked), "the data");
			same(admission.bytesOf(data, math.huge), admission.bytesOf(walked, math.huge), `the size after ${amount}`);
		}
	});

	it("no sum is made of unknown data, beyond the limit, or beside buffers", () => {
		const [admission, data] = [new Admission(20), { coins: 0 }];
		same(admission.withSum(data, "coins", 1), undefined, "the sum of unknown data");
		admission.admit(data);
		same(textOf(admission.withSum(data, "coins", 1)), textOf({ coins: 1 }), "a sum that fits");
		same(admission.withSum(data, "coins", 0.5), undefined, "a sum that may be too long");
		const [other, withBuffer] = [new Admission(), { coins: 0, bag: buffer.create(1) }];
		other.admit(withBuffer);
		same(other.withSum(withBuffer, "coins", 1), undefined, "the sum beside a buffer");
	});

	it("an update of a list is refused for a gap or another key, wherever that is", () => {
		const admission = new Admission();
		const data = { list: [1, 2, 3, 4, 5, 6, 7, 8] };
		admission.admit(data);
		for (const gap of [undefined, 1, 4, 7]) {
			for (const key of [undefined, "name", 0, 1.5, 20]) {
				for (const isShifted of [false, true]) {
					const list = (isShifted ? [0, ...data.list] : table.clone(data.list)) as unknown as Map<
						unknown,
						number
					>;
					if (gap !== undefined) list.delete(gap);
					if (key !== undefined) list.set(key, 9);
					const isList = gap === undefined && key === undefined;
					same(admission.admit({ list }, "data", data).ok, isList, `gap ${gap}, key ${key}`);
				}
			}
		}
	});
};
