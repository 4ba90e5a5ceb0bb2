import { idsBeside } from "../../../kit/chaos/idsBeside";
import { same } from "../assertions";

export = () => {
	it("finds the other ids of a list of values, of entries, and of keys", () => {
		const data = {
			hats: ["cap", "crown"],
			bag: { pets: [{ id: "p1", kind: "dog" }, { id: "p2", kind: "cat" }, "junk"] },
			swords: { s1: { level: 7 }, s2: { level: 7 } },
			plots: [11, 12],
		};
		const cases = [
			["cap", "crown"],
			["p2", "p1"],
			["dog", "cat"],
			["s1", "s2"],
			[11, "12"],
			["other", ""],
		] as const;
		for (const [id, others] of cases) same(idsBeside(id, data).join(), others, `the ids beside ${id}`);
	});

	it("takes numbers that repeat, or that include NaN, for amounts", () => {
		same(idsBeside(5, { prices: [5, 5, 8] }).size(), 0, "the ids");
		same(idsBeside(1, { rates: [1, 0 / 0] }).size(), 0, "the ids beside NaN");
	});

	it("ends in data with a cycle", () => {
		const data: Record<string, unknown> = { ids: ["a", "b"] };
		data.all = data;
		same(idsBeside("a", data).join(), "b", "the ids");
	});
};
