import { Draft, editing, Profile, receipts, trade, transaction } from "../../../src";
import { simulate } from "../../../kit/cloud/simulate";
import { expectText, failureOf, same, thrownBy } from "../assertions";
import { Game, playWith } from "../game";
import { PRODUCT, receiptOf } from "../receipts/shop";

interface Data {
	readonly coins: number;
	readonly pets: ReadonlyArray<{ readonly level: number }>;
	readonly quests: { readonly done: number };
}

const defaults: Data = { coins: 100, pets: [], quests: { done: 0 } };
const check = (data: unknown): boolean => (data as Data).coins >= 0;

const textOf = ({ coins, pets, quests }: Data): string =>
	`${coins} [${pets.map(({ level }) => level).join()}] ${quests.done}`;

/** A helper of the game, which knows only the profile. */
function award(profile: Profile<Data>, coins: number): void {
	profile.increment("coins", coins).unwrap();
	profile.edit((data) => (data.quests.done += 1), ["quests"]).unwrap();
}

function withPlayers(body: (ann: Profile<Data>, bob: Profile<Data>, lobby: Game<Data>) => void): void {
	playWith<Data>({ driver: { defaults, check } }, (lobby) => {
		const [ann, bob] = [lobby.join(7).profile, lobby.join(8).profile];
		lobby.run(() => body(ann, bob, lobby));
	});
}

type Change = (data: Draft<Data>) => void;

/** Each way to run a function on a draft of Ann's data. */
const OUTER: Record<string, (change: Change, ann: Profile<Data>, bob: Profile<Data>, lobby: Game<Data>) => unknown> = {
	edit: (change, ann) => ann.edit(change),
	trade: (change, ann, bob) =>
		trade(
			bob,
			ann,
			editing((_, data) => {
				change(data);
				return true;
			}),
		),
	"ctx.edit": (change, ann) => transaction([ann], (ctx) => ctx.edit(ann, change)),
	"driver.transaction": (change, ann, bob, { driver }) =>
		driver.transaction(
			[bob, ann],
			editing(([, data]) => change(data)),
		),
	product: (change, _ann, _bob, { driver }) => receipts(driver, { [PRODUCT]: editing(change) })(receiptOf()),
};

export = () => {
	for (const [name, outer] of pairs(OUTER)) {
		it(`nested edits apply to the draft of ${name}, and are saved with it`, () => {
			withPlayers((ann, bob, lobby) => {
				const seen = new Array<string>();
				ann.onChanged.connect((data) => seen.push(textOf(data)));
				const change: Change = (data) => {
					const { pets, quests } = data;
					pets.push({ level: 1 });
					award(ann, 500);
					same(textOf(ann.data), "600 [1] 1", "profile.data");
					same(textOf(data), "600 [1] 1", "the draft");
					pets[0].level = 2;
					quests.done += 10;
					ann.set("coins", data.coins - 1).unwrap();
					same(seen.size(), 0, "changes before the end");
				};
				outer(change, ann, bob, lobby);
				same(seen.join(), "599 [2] 11", "the changes");
				same(textOf(bob.data), "100 [] 0", "Bob's data");
				ann.save().unwrap();
				same(textOf(lobby.record()!.Data as Data), "599 [2] 11", "the record");
				same(lobby.server.warnings.join(), "", "the warnings");
			});
		});

		it(`nested edits are undone if the function of ${name} throws or yields`, () => {
			withPlayers((ann, bob, lobby) => {
				const before = ann.data;
				for (const fail of [() => error("no luck"), () => lobby.server.task.wait(1)]) {
					pcall(() => outer(() => [award(ann, 500), fail()], ann, bob, lobby));
					same(ann.data, before, "the data");
				}
				award(ann, 1);
				same(textOf(ann.data), "101 [] 1", "the data after a later edit");
			});
		});
	}

	it("nested edits apply to the draft of a message handler on an open profile, with a warning", () => {
		simulate({}, (world) => {
			const lobby = new Game<Data>(world, { driver: { defaults } });
			const prize = lobby.driver.message<number>(
				"prize",
				editing((data, coins) => [data.pets.push({ level: 1 }), award(lobby.driver.get(7)!, coins)]),
			);
			const { profile } = lobby.attach().join();
			lobby.run(() => prize.send(7, 5).unwrap());
			world.wait(5);
			same(textOf(profile.data), "105 [1] 1", "the data");
			expectText(lobby.server.warnings.join(), "nested.spec", "[helper_in_message]");
		});
	});

	it("a cancelled trade, and a ctx.edit whose error is caught, discard their nested edits", () => {
		withPlayers((ann, bob) => {
			const cancel = editing<Data, Data, false>(() => {
				award(ann, 5);
				return false;
			});
			same(trade(ann, bob, cancel).unwrap(), false, "the outcome");
			transaction([ann], (ctx) => {
				thrownBy(() => ctx.edit(ann, () => [award(ann, 5), error("no luck")]), "no luck");
				thrownBy(() => award(ann, 5), "was called inside");
				return true;
			}).unwrap();
			same(textOf(ann.data), "100 [] 0", "the data");
		});
	});

	it("a nested call may write outside the outer path, which leaves other tables shared", () => {
		withPlayers((ann) => {
			const { pets } = ann.data;
			ann.edit(() => award(ann, 1), []).unwrap();
			same(ann.data.pets, pets, "the pets");
			ann.edit(() => ann.edit((data) => data.pets.push({ level: 3 })).unwrap(), ["quests"]).unwrap();
			same(textOf(ann.data), "101 [3] 1", "the data");
		});
	});

	it("a nested call that fails changes nothing, and the outer one goes on unless the call was rejected", () => {
		withPlayers((ann, _, { server }) => {
			const attempt = (last: Change) =>
				ann.edit((own) => [award(ann, 50), own.pets.push({ level: 1 }), last(own)]);
			const expectUnchanged = (data: Data): void => {
				same(textOf(data), "101 [] 1", "the draft");
				same(textOf(ann.data), "101 [] 1", "profile.data");
			};
			ann.edit((data) => {
				award(ann, 1);
				thrownBy(() => attempt(() => error("no luck")), "no luck");
				thrownBy(() => attempt(() => server.task.wait(1)), "nested.spec", "profile.edit yielded");
				expectUnchanged(data);
			}).unwrap();
			const cycle = new Array<object>();
			cycle.push(cycle);
			const rejections = [
				() =>
					same(
						failureOf(attempt((own) => (own.pets[0].level = 0 / 0))).path,
						"data.pets[0].level",
						"the path",
					),
				() => same(failureOf(ann.set("pets", [{ level: math.huge }])).type, "invalid_data", "the error"),
				() => same(failureOf(ann.set("pets", cycle as never)).type, "invalid_data", "the error"),
				() => same(failureOf(ann.increment("gems" as "coins", 1)).type, "invalid_data", "the error"),
			];
			for (const reject of rejections) {
				const edited = ann.edit((data) => {
					reject();
					expectUnchanged(data);
					award(ann, 1);
				});
				same(failureOf(edited).type, "invalid_data", "the outer error");
			}
			same(textOf(ann.data), "101 [] 1", "the data");
		});
	});

	it("between the calls of ctx.edit, profile.data shows nested calls and direct writes", () => {
		withPlayers((ann, _, lobby) => {
			const buyThree = (pay: Change) =>
				transaction([ann], (ctx) => {
					for (const _ of $range(1, 3)) if (ann.data.coins >= 60) ctx.edit(ann, pay);
					thrownBy(() => award(ann, 1), "was called inside");
					return true;
				});
			buyThree(() => award(ann, -60)).unwrap();
			same(textOf(ann.data), "40 [] 1", "the data");
			award(ann, 60);
			buyThree((data) => (data.coins -= 30)).unwrap();
			same(textOf(ann.data), "40 [] 2", "the data");
			same(lobby.server.warnings.join(), "", "the warnings");
		});
	});

	it("a table that a nested edit moves to the trade partner stays part of the draft", () => {
		withPlayers((ann, bob) => {
			ann.set("pets", [{ level: 1 }]).unwrap();
			const give = editing<Data, Data, false>((giver) => {
				const pet = giver.pets.pop()!;
				bob.edit((data) => data.pets.push(pet)).unwrap();
				pet.level = 5;
			});
			trade(ann, bob, give).unwrap();
			same(`${textOf(ann.data)}, ${textOf(bob.data)}`, "100 [] 0, 100 [5] 0", "the data");
		});
	});

	it("a nested edit succeeds while the outer draft has a temporary hole in an array", () => {
		withPlayers((ann) => {
			ann.edit((data) => {
				data.pets[1] = { level: 2 };
				award(ann, 500);
				data.pets[0] = { level: 1 };
			}).unwrap();
			same(textOf(ann.data), "600 [1, 2] 1", "the data");
		});
	});

	it("check sees only the final result", () => {
		withPlayers((ann) => {
			ann.edit(() => [award(ann, -500), award(ann, 450)]).unwrap();
			same(failureOf(ann.edit(() => award(ann, -500))).type, "invalid_data", "the error");
			same(textOf(ann.data), "50 [] 2", "the data");
		});
	});

	it("a table that a nested call inserts is copied", () => {
		withPlayers((ann) => {
			const template = { level: 1 };
			ann.edit((data) => {
				for (const _ of $range(1, 2)) ann.edit((own) => own.pets.push(template));
				data.pets[0].level = 2;
				ann.edit(() => {});
				ann.set("pets", [...ann.data.pets, template]);
				data.pets[1].level = 3;
				data.pets[2].level = 4;
			}).unwrap();
			same(textOf(ann.data), "100 [2, 3, 4] 0", "the data");
			same(template.level, 1, "the template");
		});
	});

	it("a nested call throws in a function without a draft, and on a lockless profile", () => {
		withPlayers((ann, bob, { driver }) => {
			const guild = driver.lockless("Guild").unwrap();
			const awarding = <R>(result: R): R => {
				award(ann, 1);
				return result;
			};
			thrownBy(() => ann.update(awarding), "profile.increment was called inside");
			thrownBy(() => ann.edit(() => ann.update(awarding)), "profile.increment was called inside");
			thrownBy(() => trade(ann, bob, (a, b) => awarding([a, b] as const)), "profile.increment was called inside");
			guild.fetch().unwrap();
			guild.queue(
				driver.message<number>(
					"nest",
					editing((_, coins) => guild.increment("coins", coins)),
				),
				1,
			);
			expectText(failureOf(guild.save()).message, "profile.increment was called inside");
		});
	});

	it("a read after a helper or a direct write shows what is spent", () => {
		withPlayers((ann, _, lobby) => {
			const canAfford = (price: number): boolean => ann.data.coins >= price;
			ann.edit(() => {
				while (canAfford(60)) award(ann, -60);
			}).unwrap();
			ann.edit((data) => {
				for (const _ of $range(1, 200)) canAfford(1);
				for (const _ of $range(1, 3)) {
					if (!canAfford(40)) continue;
					data.coins -= 40;
					data.pets.push({ level: 1 });
				}
			}).unwrap();
			same(textOf(ann.data), "0 [1] 1", "the data");
			same(lobby.server.warnings.join(), "", "the warnings");
		});
	});
};
