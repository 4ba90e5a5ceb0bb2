import { DeepReadonly } from "../../../src/data/deepReadonly";
import { DATA_BYTES } from "../../../src/backend/limits";
import { Profile } from "../../../src/session/profile";
import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { expectText, failureOf, thrownBy } from "../assertions";
import { Game, playWith, STORE } from "../game";

declare function newproxy(withMetatable?: boolean): unknown;

interface Data {
	readonly value?: unknown;
	readonly coins: number;
}

function scene(body: (profile: Profile<Data>, lobby: Game<Data>, world: World) => void): void {
	playWith<Data>({ attach: false }, (lobby, world) => body(lobby.load("k"), lobby, world));
}

/** Updates with `change` on the server. */
function update(lobby: Game<Data>, profile: Profile<Data>, change: (data: DeepReadonly<Data>) => Data) {
	return lobby.run(() => profile.update(change));
}

function cyclic(): object {
	const outer: { inner?: { outer?: object } } = { inner: {} };
	outer.inner!.outer = outer;
	return outer;
}

function deep(levels: number): object {
	let value: object = {};
	for (let level = 1; level < levels; level++) value = { value };
	return value;
}

const holes = new Map<unknown, unknown>([
	[1, "a"],
	[3, "c"],
]);
const mixed = new Map<unknown, unknown>([
	[1, "a"],
	["name", "b"],
]);

const BAD: ReadonlyArray<[what: string, value: () => unknown, path: string]> = [
	["NaN", () => ({ pets: [{ age: 0 / 0 }] }), "data.value.pets[0].age"],
	["infinity", () => [1, 2, math.huge], "data.value[2]"],
	["minus infinity", () => -math.huge, "data.value"],
	["a mixed table", () => ({ bag: mixed }), "data.value.bag"],
	["a sparse array", () => holes, "data.value"],
	["a number as key", () => new Map([[17, "x"]]), "data.value"],
	["a fraction as key", () => new Map([[1.5, "x"]]), "data.value"],
	["a boolean as key", () => new Map([[true, "x"]]), "data.value"],
	["a table as key", () => new Map([[{}, "x"]]), "data.value"],
	["a function", () => ({ run: () => 1 }), "data.value.run"],
	["a thread", () => coroutine.create(() => 1), "data.value"],
	["a userdata", () => newproxy(), "data.value"],
	["invalid UTF-8", () => ({ name: "a\xff" }), "data.value.name"],
	["a key of invalid UTF-8", () => new Map([["a\xff", 1]]), "data.value"],
	["a cycle", () => cyclic(), "data.value.inner.outer"],
	["an object of a class", () => ({ thing: setmetatable({}, {}) }), "data.value.thing"],
	["too many levels", () => deep(200), "data.value"],
	["over 4 MB in one text", () => string.rep("x", 4200000), "data"],
	["over 4 MB in many texts", () => manyTexts(), "data"],
];

function manyTexts(): object {
	const texts = new Array<string>();
	for (let index = 0; index < 45; index++) texts.push(string.rep("x", 100000));
	return texts;
}

export = () => {
	describe("an unstorable value never enters the profile, where it would fail every later save", () => {
		for (const [what, value, path] of BAD) {
			it(`update returns invalid_data with the store, key and path for ${what}, and the profile stays unchanged and usable`, () => {
				scene((profile, lobby, world) => {
					update(lobby, profile, () => ({ coins: 1 })).unwrap();
					const before = profile.data;
					const cause = failureOf(update(lobby, profile, () => ({ coins: 2, value: value() })));
					expect(cause.type).to.equal("invalid_data");
					expect(cause.store).to.equal(STORE);
					expect(cause.key).to.equal("k");
					expectText(cause.path ?? "", path);
					expectText(cause.message, STORE, '"k"', path);
					expect(profile.data).to.equal(before);
					expect(profile.active).to.equal(true);
					world.wait(0.5);
					expect(world.trace.durableWrites({ key: "k" })).to.equal(1);
					update(lobby, profile, (data) => ({ coins: data.coins + 2 })).unwrap();
					lobby.release(profile).unwrap();
					expect((lobby.record("k")!.Data as Data).coins).to.equal(3);
					// The refusal itself is told, once.
					expect(lobby.server.warnings.size()).to.equal(1);
				});
			});
		}

		it("update returns invalid_data if its function returns nil, a number, a string or a boolean", () => {
			scene((profile, lobby) => {
				for (const [bad] of [[undefined], [5], ["x"], [true]]) {
					const cause = failureOf(update(lobby, profile, () => bad as unknown as Data));
					expect(cause.type).to.equal("invalid_data");
					expectText(cause.message, bad === undefined ? "no data was returned" : "data must be a table");
				}
				expect(profile.data.coins).to.equal(0);
			});
		});

		it("a load returns invalid_data and releases the lock if the stored data is nested too deeply", () => {
			simulate({ seed: 1 }, (world) => {
				const lobby = new Game<Data>(world);
				world
					.store(STORE)
					.set("k", { Data: { coins: 0, tower: deep(150) }, Meta: { Turn: 1, Migrations: [] } });
				const cause = failureOf(lobby.tryLoad("k"));
				expect(cause.type).to.equal("invalid_data");
				expectText(cause.message, "data.tower", "nested deeper");
				world.wait(5);
				expect(lobby.lock("k")).to.equal(undefined);
			});
		});
	});

	describe("profile.update", () => {
		it("rethrows its function's error and changes nothing", () => {
			scene((profile, lobby) => {
				thrownBy(() => update(lobby, profile, () => error("spec: no deal")), "spec: no deal");
				expect(profile.data.coins).to.equal(0);
				update(lobby, profile, () => ({ coins: 3 })).unwrap();
			});
		});

		it("throws and changes nothing if its function yields or calls update", () => {
			scene((profile, lobby, world) => {
				thrownBy(
					() =>
						update(lobby, profile, () => {
							lobby.server.platform.task.wait(1);
							return { coins: 9 };
						}),
					"yield",
				);
				thrownBy(
					() =>
						update(lobby, profile, () => {
							profile.update(() => ({ coins: 8 }));
							return { coins: 9 };
						}),
					"inside",
				);
				world.wait(3);
				expect(profile.data.coins).to.equal(0);
				update(lobby, profile, () => ({ coins: 3 })).unwrap();
			});
		});

		it("throws if its function modifies the frozen data in place", () => {
			scene((profile, lobby) => {
				thrownBy(() =>
					update(lobby, profile, (data) => {
						(data as { coins: number }).coins = 7;
						return data;
					}),
				);
				expect(profile.data.coins).to.equal(0);
			});
		});

		it("returns released and changes nothing if its function releases the profile", () => {
			scene((profile, lobby, world) => {
				const answer = update(lobby, profile, () => {
					lobby.server.platform.task.spawn(() => profile.release());
					return { coins: 9 };
				});
				expect(failureOf(answer).type).to.equal("released");
				world.wait(2);
				expect((lobby.record("k")!.Data as Data).coins).to.equal(0);
				expect(profile.data.coins).to.equal(0);
			});
		});

		it("fires no onChanged and causes no write if its function returns the same table", () => {
			scene((profile, lobby, world) => {
				let heard = 0;
				profile.onChanged.connect(() => (heard += 1));
				update(lobby, profile, (data) => data).unwrap();
				lobby.save(profile).unwrap();
				expect(heard).to.equal(0);
				expect(world.trace.durableWrites({ key: "k" })).to.equal(1);
			});
		});
	});

	describe("the 4 MB size limit", () => {
		it("data of exactly the maximum size saves and loads, and one more byte is rejected [long]", () => {
			scene((profile, lobby, world) => {
				// {"coins":00000,"value":"…"} by the driver's own, careful count.
				const over = failureOf(
					update(lobby, profile, () => ({ coins: 1, value: string.rep("x", DATA_BYTES) })),
				);
				const [counted] = over.message.match("can take (%d+) bytes");
				const room = DATA_BYTES - ((tonumber(counted) as number) - DATA_BYTES);
				failureOf(update(lobby, profile, () => ({ coins: 1, value: string.rep("x", room + 1) })));
				update(lobby, profile, () => ({ coins: 1, value: string.rep("x", room) })).unwrap();
				world.wait(61);
				lobby.save(profile).unwrap();
				world.wait(61);
				lobby.release(profile).unwrap();
				expect(world.store(STORE).info("k")!.bytes > DATA_BYTES - 100).to.equal(true);
				world.wait(61);
				const loaded = new Game<Data>(world).load("k", { waitForLock: true });
				expect((loaded.data.value as string).size()).to.equal(room);
			});
		});

		it("strings count with their escaped JSON size [long]", () => {
			scene((profile, lobby) => {
				for (const unit of ['"', "\\", "\n", "\0"]) {
					const cause = failureOf(
						update(lobby, profile, () => ({ coins: 1, value: string.rep(unit, DATA_BYTES / 2) })),
					);
					expect(cause.type).to.equal("invalid_data");
				}
			});
		});
	});

	describe("the cost of validation", () => {
		it("3,000 updates do not revalidate an unchanged list of 20,000 items [long]", () => {
			scene((profile, lobby) => {
				const items = new Array<object>();
				for (let index = 0; index < 20000; index++) items.push({ id: index, tags: ["a", "b"] });
				update(lobby, profile, () => ({ coins: 0, value: items })).unwrap();
				// 3,000 walks over 40,000 tables would take minutes.
				for (let round = 0; round < 3000; round++) {
					profile.update((data) => ({ ...data, coins: data.coins + 1 })).unwrap();
				}
				expect(profile.data.coins).to.equal(3000);
				expect(profile.data.value).to.equal(items);
			});
		});
	});
};
