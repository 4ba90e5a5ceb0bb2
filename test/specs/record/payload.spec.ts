import { SeededRandom } from "../../../kit/cloud/random";
import { Validator } from "../../../src/data/check/storable";
import { Attachments, SHARED_CODEC } from "../../../src/record/payload";
import { must, same } from "../assertions";
import { canonical } from "../dropIn/programs";

type Table = Map<defined, unknown>;

const STEMS = [
	"\x01Baton:gap",
	"\x01Baton:nan",
	"\x01Baton:inf",
	"\x01Baton:-inf",
	"\x01Baton:",
	"CKCarried",
	"CK",
	"",
];
const ENDINGS = ["", "", "'", "''", "'x", " "];

function textOf(random: SeededRandom): string {
	return STEMS[random.integer(0, STEMS.size() - 1)] + ENDINGS[random.integer(0, ENDINGS.size() - 1)];
}

function fieldsOf(random: SeededRandom, depth: number): Table {
	const fields: Table = new Map();
	for (const _ of $range(1, random.integer(0, 5))) fields.set(textOf(random), valueOf(random, depth + 1));
	return fields;
}

function valueOf(random: SeededRandom, depth: number): unknown {
	const kind = random.integer(1, depth < 3 ? 7 : 4);
	if (kind <= 3) return textOf(random);
	if (kind === 4) return [0 / 0, math.huge, -math.huge, 7][random.integer(0, 3)];
	if (kind === 5) return fieldsOf(random, depth);
	const [first, third, last] = [1, 2, 3].map(() => valueOf(random, depth + 1) as defined);
	return kind === 6 ? [first, last] : [first, undefined, third, last];
}

export = () => {
	it("with shareWith, random data is encoded into a storable form for the log, and decodes unchanged", () => {
		for (const seed of $range(1, 400)) {
			const random = new SeededRandom(seed);
			const attached: Attachments = random.chance(0.5) ? { CKCarried: { MetaTags: fieldsOf(random, 1) } } : {};
			const parts = { data: fieldsOf(random, 0), attached };
			const before = canonical(parts);
			const payload = SHARED_CODEC.pack(parts);
			same(canonical(parts), before, `seed ${seed}: the input`);
			must(new Validator().validate(payload).ok, `seed ${seed}: the payload is refused`);
			same(canonical(SHARED_CODEC.unpack(payload)), before, `seed ${seed}: the round trip`);
		}
	});

	it("with shareWith, changed data is encoded identically whether or not its previous encoding is reused", () => {
		for (const seed of $range(1, 200)) {
			const random = new SeededRandom(seed);
			const data = fieldsOf(random, 0);
			const payload = SHARED_CODEC.pack({ data, attached: { CKCarried: { Cleared: [1] } } });
			const changed = { data: new Map([...data, ...fieldsOf(random, 0)]), attached: {} };
			const quick = SHARED_CODEC.pack(changed, { payload, data });
			same(canonical(quick), canonical(SHARED_CODEC.pack(changed)), `seed ${seed}`);
		}
	});

	it("with shareWith, data that needs no special encoding is not copied", () => {
		const data = { coins: 1, CKey: "\x01", pets: [{ name: "Rex'" }] };
		expect(SHARED_CODEC.pack({ data, attached: {} })).to.equal(data);
		expect(SHARED_CODEC.unpack(data).data).to.equal(data);
	});
};
