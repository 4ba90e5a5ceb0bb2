import { MAX_DEPTH } from "../../../src/data/check/sizeInfo";
import { Validator } from "../../../src/data/check/storable";
import { encodeJson } from "../../../kit/cloud/json";
import { SeededRandom } from "../../../kit/cloud/random";
import { holds } from "../assertions";

/** Makes a userdata; Luau has it, the typings do not. */
declare function newproxy(withMetatable?: boolean): unknown;

function nested(levels: number): object {
	let value: object = {};
	for (let level = 1; level < levels; level++) value = { inner: value };
	return value;
}

/** Asserts the refusal's path and that its reason has `word`. */
function refused(value: unknown, path: string, word: string): void {
	const answer = new Validator().validate(value);
	if (answer.ok) error(`admitted a value that must be refused at ${path}`, 2);
	if (answer.path !== path) error(`refused at ${answer.path}, not at ${path}: ${answer.reason}`, 2);
	if (!holds(answer.reason, word)) error(`the reason lacks "${word}": ${answer.reason}`, 2);
}

class Pet {
	public name = "Rex";
}

export = () => {
	describe("the validation of values that a DataStore cannot save", () => {
		it("rejects NaN and infinity, and reports their path", () => {
			refused({ coins: 0 / 0 }, "data.coins", "NaN");
			refused({ pets: [{ age: 1 }, { age: math.huge }] }, "data.pets[1].age", "infinite");
			refused(-math.huge, "data", "infinite");
		});

		it("rejects functions and threads", () => {
			refused({ onHit: () => {} }, "data.onHit", "function");
			refused({ job: coroutine.create(() => {}) }, "data.job", "thread");
		});

		it("rejects class instances and any table with a metatable", () => {
			refused({ pet: new Pet() }, "data.pet", "class");
			refused({ guarded: setmetatable({}, { __index: {} } as never) }, "data.guarded", "metatable");
		});

		it("rejects userdata and nil", () => {
			refused({ proxy: newproxy(true) }, "data.proxy", "userdata");
			refused(undefined, "data", "is nil");
		});

		it("rejects strings and keys that are not UTF-8", () => {
			refused({ name: string.char(0xff) }, "data.name", "UTF-8");
			refused({ names: { [string.char(0xc3, 0x28)]: 1 } }, "data.names", "UTF-8");
			// A surrogate half and an overlong form are not UTF-8 either.
			refused({ name: string.char(0xed, 0xa0, 0x80) }, "data.name", "UTF-8");
			refused({ name: string.char(0xc0, 0x80) }, "data.name", "UTF-8");
		});

		it("rejects mixed tables, sparse arrays, and keys that are neither strings nor array indices", () => {
			const mixed = new Map<unknown, unknown>([
				[1, "one"],
				["two", 2],
			]);
			refused({ mixed }, "data.mixed", "mixes");
			refused({ sparse: new Map([[5, "five"]]) }, "data.sparse", "holes");
			refused({ half: new Map([[1.5, "x"]]) }, "data.half", "1.5");
			refused({ zero: new Map([[0, "x"]]) }, "data.zero", "key 0");
			refused({ flags: new Map([[true, "x"]]) }, "data.flags", "boolean");
			refused({ set: new Set([new Pet()]) }, "data.set", "table");
		});

		it("rejects cycles, and accepts a table that is referenced twice", () => {
			const loop: { next?: object } = {};
			loop.next = { back: loop };
			refused(loop, "data.next.back", "itself");
			const shared = { x: 1 };
			expect(new Validator().validate({ a: shared, b: shared }).ok).to.equal(true);
		});

		it("rejects nesting deeper than 128 tables, even if the inner part was validated before", () => {
			expect(new Validator().validate(nested(MAX_DEPTH)).ok).to.equal(true);
			expect(new Validator().validate(nested(MAX_DEPTH + 1)).ok).to.equal(false);
			const validator = new Validator();
			const part = nested(MAX_DEPTH);
			expect(validator.validate(part).ok).to.equal(true);
			expect(validator.validate({ part }).ok).to.equal(false);
		});

		it("reports a path from the given root, and quotes keys that are not identifiers", () => {
			refused({ "my key": 0 / 0 }, 'data["my key"]', "NaN");
			const answer = new Validator().validate({ a: 0 / 0 }, "defaults");
			expect(!answer.ok && answer.path).to.equal("defaults.a");
		});
	});

	describe("validation freezes accepted data only", () => {
		it("accepted data is frozen at every level", () => {
			const value = { pets: [{ name: "Rex" }], bag: {} };
			expect(new Validator().validate(value).ok).to.equal(true);
			expect(table.isfrozen(value)).to.equal(true);
			expect(table.isfrozen(value.pets)).to.equal(true);
			expect(table.isfrozen(value.pets[0])).to.equal(true);
			expect(table.isfrozen(value.bag)).to.equal(true);
		});

		it("no table is frozen or cached as valid if another part of the data is rejected", () => {
			const validator = new Validator();
			const good = { inner: { n: 1 } };
			const fields = new Map<string, unknown>();
			for (let index = 0; index < 20; index++) fields.set(`f${index}`, index === 10 ? 0 / 0 : { good });
			expect(validator.validate(fields).ok).to.equal(false);
			expect(table.isfrozen(fields)).to.equal(false);
			expect(table.isfrozen(good)).to.equal(false);
			expect(table.isfrozen(good.inner)).to.equal(false);
			// Were `good` remembered, what the game writes into it now would never be looked at.
			good.inner.n = 0 / 0;
			expect(validator.validate(good).ok).to.equal(false);
		});

		it("no table is frozen if the data is too large", () => {
			const validator = new Validator(100);
			const part = { n: 1 };
			expect(validator.validate({ part, text: string.rep("x", 100) }).ok).to.equal(false);
			expect(table.isfrozen(part)).to.equal(false);
		});

		it("the tables of data that is too large are not cached as valid", () => {
			const validator = new Validator(100);
			const part = { n: 1 };
			expect(validator.validate({ part, text: string.rep("x", 100) }).ok).to.equal(false);
			part.n = 0 / 0;
			expect(validator.validate({ part }).ok).to.equal(false);
		});

		it("a table that the game froze itself is still checked", () => {
			const inner = { n: 0 / 0 };
			const outer = table.freeze({ inner });
			expect(new Validator().validate(outer).ok).to.equal(false);
		});
	});

	describe("the validator's size estimate", () => {
		const bytesOf = (value: unknown): number => {
			const answer = new Validator().validate(value);
			return answer.ok ? answer.bytes : -1;
		};
		const atLeast = (value: unknown, json: string): void => {
			if (bytesOf(value) < json.size()) error(`${bytesOf(value)} bytes for ${json}`, 2);
		};

		it("is never below the size of the JSON, including escapes", () => {
			atLeast("plain", '"plain"');
			atLeast('say "hi"\\/', '"say \\"hi\\"\\\\\\/"');
			atLeast("\n\0", '"\\u000a\\u0000"');
			atLeast("[a]\\[b]", '"[a]\\\\[b]"');
			atLeast('"', '"\\""');
			atLeast("a/b", '"a\\/b"');
			atLeast("\x7f", '"\\u007f"');
			atLeast(-9999, "-9999");
			atLeast(-999_999_999, "-999999999");
			atLeast(-999_999_999_999_999, "-999999999999999");
			atLeast(0.1, "0.10000000000000001");
			atLeast(-1.7976931348623157e308, "-1.7976931348623157e+308");
			atLeast([1, 2, 3], "[1,2,3]");
			atLeast({}, "[]");
			atLeast({ a: true, b: false }, '{"a":true,"b":false}');
		});

		it("counts a shared table once per reference, even if it was validated before", () => {
			const validator = new Validator(1000);
			const part = { text: string.rep("x", 400) };
			expect(validator.validate(part).ok).to.equal(true);
			expect(validator.validate({ a: part, b: part }).ok).to.equal(true);
			expect(validator.validate({ a: part, b: part, c: part }).ok).to.equal(false);
		});

		it("rejects data that leaves no room for Baton's own fields within 4 MB", () => {
			expect(new Validator().validate({ text: string.rep("x", 4_100_000) }).ok).to.equal(true);
			refused({ text: string.rep("x", 4_190_000) }, "data", "bytes");
		});

		it("rejects data whose shared tables would expand to exponentially large JSON", () => {
			let value: object = { x: 1 };
			for (let level = 0; level < 60; level++) value = { a: value, b: value };
			refused(value, "data", "bytes");
		});
	});

	describe("buffers in validated data", () => {
		const bag = () => ({ name: "bag", inner: { map: buffer.fromstring("abc") }, plain: { n: 1 } });

		it("count toward the size limit with their base64 size", () => {
			const answer = new Validator().validate({ map: buffer.create(4) });
			const json = `{"map":{"m":null,"t":"buffer","base64":"AAAAAA=="}}`;
			expect(answer.ok && answer.bytes >= json.size()).to.equal(true);
			refused({ map: buffer.create(3_200_000) }, "data", "bytes");
			expect(new Validator().validate({ map: buffer.create(3_000_000) }).ok).to.equal(true);
		});

		it("are cloned when the data is copied, while tables without buffers are reused", () => {
			const validator = new Validator();
			const value = bag();
			expect(validator.validate(value).ok).to.equal(true);
			const copy = validator.copy(value);
			expect(copy.plain).to.equal(value.plain);
			expect(copy.inner).never.to.equal(value.inner);
			expect(table.isfrozen(copy) && table.isfrozen(copy.inner)).to.equal(true);
			buffer.writeu8(value.inner.map, 0, 122);
			expect(buffer.tostring(copy.inner.map)).to.equal("abc");
			expect(validator.copy(value.plain)).to.equal(value.plain);
		});

		it("are cloned in a copy even if their table was validated earlier", () => {
			const validator = new Validator();
			const { inner } = bag();
			expect(validator.validate(inner).ok).to.equal(true);
			const outer = { inner };
			expect(validator.validate(outer).ok).to.equal(true);
			expect(validator.copy(outer).inner.map).never.to.equal(inner.map);
			const again = validator.validate(validator.copy(outer));
			expect(again.ok && again.fresh).to.equal(0);
		});
	});

	describe("data loaded from a DataStore", () => {
		const sizeOf = (value: object): number => {
			const validator = new Validator();
			validator.receive(value);
			return validator.bytesOf(value, math.huge);
		};

		it("is frozen, and its tables are not checked again by the next validation", () => {
			const validator = new Validator();
			const value = { coins: 1, pets: [{ name: "Rex", bound: true }], bag: {} };
			validator.receive(value);
			expect(table.isfrozen(value) && table.isfrozen(value.pets) && table.isfrozen(value.pets[0])).to.equal(true);
			const answer = validator.validate({ ...value, coins: 2 }, "data", value);
			expect(answer.ok && answer.fresh).to.equal(1);
		});

		it("is rejected with a path if it contains NaN, infinity, a function or a mixed table", () => {
			const refusedAfter = (value: object, path: string): void => {
				const validator = new Validator();
				validator.receive(value);
				const answer = validator.validate(value);
				expect(!answer.ok && answer.path).to.equal(path);
			};
			refusedAfter({ fine: { n: 1 }, pets: [{ age: 0 / 0 }] }, "data.pets[0].age");
			refusedAfter({ n: math.huge }, "data.n");
			refusedAfter([1, -math.huge], "data[1]");
			refusedAfter({ call: () => {} }, "data.call");
			refusedAfter(
				{
					mixed: new Map<unknown, unknown>([
						["a", 1],
						[5, 2],
					]),
				},
				"data.mixed",
			);
		});

		it("has a size estimate that is never below its JSON size", () => {
			const texts: ReadonlyArray<readonly [value: object, json: string]> = [
				[{ a: "\0\n" }, '{"a":"\\u0000\\u000a"}'],
				[["\0", '"'], '["\\u0000","\\""]'],
				[{ n: -1.7976931348623157e308 }, '{"n":-1.7976931348623157e+308}'],
				[[-1.7976931348623157e308, 0.1], "[-1.7976931348623157e+308,0.10000000000000001]"],
				[[999, 0, 7, -1, 1000], "[999,0,7,-1,1000]"],
				[{ a: true, b: false, c: {}, d: [] }, '{"a":true,"b":false,"c":[],"d":[]}'],
				[{ m: buffer.create(4) }, '{"m":{"m":null,"t":"buffer","base64":"AAAAAA=="}}'],
				[[buffer.create(1)], '[{"m":null,"t":"buffer","base64":"AA=="}]'],
			];
			for (const [value, json] of texts) {
				if (sizeOf(value) < json.size()) error(`${sizeOf(value)} bytes for ${json}`, 2);
			}
		});

		it("is processed with regular pauses, and measured exactly when near the size limit", () => {
			const items = new Array<object>();
			for (let index = 0; index < 100; index++) items.push({ text: string.rep("x", 100) });
			const validator = new Validator(20_000);
			let pauses = 0;
			validator.receive(items, () => (pauses += 1));
			expect(pauses > 100).to.equal(true);
			const answer = validator.validate(items);
			expect(answer.ok && answer.fresh === 0 && answer.bytes < 12_000).to.equal(true);
			const more = validator.validate({ items, others: items });
			expect(more.ok).to.equal(false);
		});

		it("shares no buffers with its copies", () => {
			const validator = new Validator();
			const value = { inner: { map: buffer.fromstring("abc") }, plain: { n: 1 } };
			validator.receive(value);
			const copy = validator.copy(value);
			expect(copy.plain).to.equal(value.plain);
			expect(copy.inner.map).never.to.equal(value.inner.map);
		});
	});

	describe("the incremental validation of updated data", () => {
		const items = { sword: { level: 1 }, bow: { level: 2 } };
		const data = { coins: 5, name: "Ann", items, list: ["a", "b", "c"] };
		const validateAfter = (changed: object, validator = new Validator()) => {
			expect(validator.validate(data).ok).to.equal(true);
			return validator.validate(changed, "data", data);
		};

		it("rejects an invalid new value or key at any depth, and reports its path", () => {
			const refusals: ReadonlyArray<readonly [value: object, path: string, word: string]> = [
				[{ ...data, coins: 0 / 0 }, "data.coins", "NaN"],
				[{ ...data, items: { ...items, bow: { level: math.huge } } }, "data.items.bow.level", "infinite"],
				[{ ...data, items: { ...items, [string.char(0xff)]: 1 } }, "data.items", "UTF-8"],
				[(table.clone(data) as unknown as Map<unknown, unknown>).set(1, "x"), "data", "mixes"],
				[
					{
						...data,
						list: new Map([
							[1, "a"],
							[3, "c"],
						]),
					},
					"data.list",
					"holes",
				],
			];
			for (const [value, path, word] of refusals) {
				const answer = validateAfter(value);
				if (answer.ok) error(`admitted a value that must be refused at ${path}`);
				expect(answer.path).to.equal(path);
				expect(holds(answer.reason, word)).to.equal(true);
			}
		});

		it("never underestimates the JSON size when array elements shift", () => {
			const [validator, random] = [new Validator(), new SeededRandom(5)];
			const element = (): defined =>
				random.chance(0.5) ? "x".rep(100 * random.integer(0, 2)) : ["y".rep(random.integer(0, 200))];
			for (const _ of $range(1, 500)) {
				const before = [element(), element(), element()];
				validator.validate(before);
				const now = before.filter(() => random.chance(0.8));
				for (const _ of $range(1, random.integer(0, 2))) now.insert(random.integer(0, now.size()), element());
				const answer = validator.validate(now, "data", before);
				expect(answer.ok && answer.bytes >= encodeJson(now).size()).to.equal(true);
			}
		});

		it("never underestimates the JSON size over 200 updates, and rejects only data that exceeds the limit", () => {
			const validator = new Validator(400);
			let now: { readonly [name: string]: defined } = { a: "x", n: 1 };
			expect(validator.validate(now).ok).to.equal(true);
			for (let turn = 0; turn < 200; turn++) {
				const changed = { ...now, [`f${turn % 7}`]: string.rep("y", turn % 20), n: turn * 1000.5 };
				const answer = validator.validate(changed, "data", now);
				if (!answer.ok) error(`turn ${turn}: ${answer.reason}`);
				expect(answer.bytes >= encodeJson(changed).size()).to.equal(true);
				now = changed;
			}
			expect(validator.validate({ ...now, text: string.rep("z", 400) }, "data", now).ok).to.equal(false);
		});
	});

	it("validation rejects data that references one table millions of times, without exhausting memory [long]", () => {
		const validator = new Validator();
		const before = { a: 1 };
		validator.validate(before);
		let shared: defined = { x: 1 };
		for (let level = 0; level < 17; level++) shared = { a: shared, b: shared };
		const many = new Array<defined>();
		for (let place = 0; place < 100; place++) many.push(shared);
		expect(validator.validate({ many }, "data", before).ok).to.equal(false);
	});

	it("the size estimate stays high enough after a nested table was validated as data of its own", () => {
		const validator = new Validator();
		const small = { note: "x" };
		validator.validate(small);
		const first = { big: string.rep("b", 100000), slot: { a: 1 } as object };
		validator.validate(first);
		const second = { ...first, slot: { a: 2 } };
		validator.validate(second, "data", first);
		validator.validate(second.slot, "data", second);
		const found = validator.validate({ ...second, slot: small }, "data", second);
		expect(found.ok && found.bytes >= 100000).to.equal(true);
	});

	it("the size estimate is never below the JSON size as small tables are randomly replaced and moved", () => {
		const validator = new Validator(5000);
		const parts: ReadonlyArray<() => defined> = [
			() => ({ name: "sword", level: 1 }),
			() => ({ name: string.rep('"', 20), level: 1e6, bound: true }),
			() => ({}),
			() => ["a", "b"],
			() => ({ deep: { name: "x" } }),
			() => "text",
			() => ({ long: string.rep("x", 700) }),
		];
		const random = new SeededRandom(1);
		const partOf = (now: { readonly a: defined; readonly b: defined; readonly c: defined }): defined => {
			const theirs = [now.a, now.b, now.c];
			return random.chance(0.4)
				? theirs[random.integer(0, theirs.size() - 1)]
				: parts[random.integer(0, parts.size() - 1)]();
		};
		let now = { a: parts[0](), b: parts[0](), c: parts[6](), list: [parts[0]()] as Array<defined> };
		validator.receive(now);
		for (let turn = 0; turn < 3000; turn++) {
			const [one, other] = [partOf(now), partOf(now)];
			const changed = {
				...now,
				a: one,
				[["b", "c", "d"][random.integer(0, 2)]]: random.chance(0.5) ? one : other,
			};
			if (random.chance(0.3)) changed.list = [other, one];
			const answer = validator.validate(changed, "data", now);
			if (!answer.ok) error(`turn ${turn}: ${answer.reason}`);
			if (answer.bytes < encodeJson(changed).size()) error(`turn ${turn}: ${answer.bytes} bytes are too few`);
			now = changed;
		}
		for (const part of [now.a, now.b]) expect(!typeIs(part, "table") || table.isfrozen(part)).to.equal(true);
		const answer = validator.validate({ ...now, a: { level: 0 / 0 } }, "data", now);
		expect(!answer.ok && answer.path).to.equal("data.a.level");
	});

	it("validating an update checks only the tables that are new", () => {
		const validator = new Validator();
		const items = new Array<object>();
		for (let index = 0; index < 1000; index++) items.push({ id: `item${index}` });
		const data = { coins: 0, items, bag: { gold: {} } };
		const first = validator.validate(data);
		expect(first.ok && first.fresh).to.equal(1004);
		const coins = validator.validate({ ...data, coins: 1 });
		expect(coins.ok && coins.fresh).to.equal(1);
		const bag = validator.validate({ ...data, bag: { ...data.bag, silver: {} } });
		expect(bag.ok && bag.fresh).to.equal(3);
		expect(first.ok && coins.ok && coins.bytes === first.bytes).to.equal(true);
		const same = validator.validate(data);
		expect(same.ok && same.fresh).to.equal(0);
	});
};
