import { editing, escrow, Profile, receipts, trade, transaction } from "../../../src";
import { DriverOptions } from "../../../src/driver/options";
import { create } from "../../../src/dropIn/profileStore";
import { Result } from "../../../src/result";
import { World } from "../../../kit/cloud/world";
import { expectText, failureOf, holds, must, same, thrownBy } from "../assertions";
import { Game, KEY, playWith, recordWith, SETTLE_SECONDS, STORE, USER } from "../game";
import { PRODUCT, receiptOf } from "../receipts/shop";

interface Bag {
	coins: number;
	isMuted: boolean;
	sign: string;
	items: Array<string>;
	heights?: Array<number>;
	pixels?: buffer;
}

const LIMIT = 1000;
const LONG = "x".rep(LIMIT);
const DEFAULTS: Bag = { coins: 9, isMuted: true, sign: "", items: [] };
const OPTIONS: Partial<DriverOptions<Bag>> = { defaults: DEFAULTS, maxBytes: LIMIT };

function limited(body: (host: Game<Bag>, world: World) => void, driver?: Partial<DriverOptions<Bag>>): void {
	playWith<Bag>({ driver: { ...OPTIONS, ...driver } }, body);
}

/** Joins with data that already exceeds the limit. */
function joinOversized(host: Game<Bag>): Profile<Bag> {
	host.world.store(STORE).set(KEY, recordWith({ ...DEFAULTS, sign: LONG, items: ["a", "bb", "ccc"] }));
	return host.join().profile;
}

function expectRejected(result: Result<unknown>): void {
	const failure = failureOf(result);
	const cause = failure.type === "aborted" ? failure.cause! : failure;
	same(cause.type, "invalid_data", "the error");
	expectText(cause.message, "maxBytes", `${LIMIT} bytes`);
}

export = () => {
	it("an edit, update or set that grows the data beyond maxBytes is rejected with a warning", () => {
		limited((host) => {
			const { profile } = host.join();
			const before = profile.data;
			host.run(() => {
				expectRejected(profile.edit((data) => (data.sign = LONG)));
				expectRejected(profile.edit((data) => data.items.push(LONG), ["items"]));
				expectRejected(profile.update((data) => ({ ...data, sign: LONG })));
				expectRejected(profile.set("sign", LONG));
				expectRejected(profile.edit(() => profile.set("sign", LONG)));
				expectRejected(profile.set("sign", "\x01".rep(LIMIT / 5)));
			});
			same(profile.data, before, "the data");
			must(host.warned("[edit_rejected]") > 0, "no warning");
		});
	});

	it("maxBytes applies to the exact size of the data's JSON", () => {
		limited((host) => {
			const { profile } = host.join();
			host.run(() => {
				profile.edit((data) => (data.heights = table.create(100, 0.5))).unwrap();
				const room = LIMIT - host.server.platform.http.JSONEncode(profile.data).size();
				expectRejected(profile.set("sign", "x".rep(room + 1)));
				profile.set("sign", "x".rep(room)).unwrap();
			});
		});
	});

	it("data over maxBytes can still load, shrink, and change its numbers and booleans", () => {
		limited((host) => {
			const profile = joinOversized(host);
			host.run(() => {
				profile.increment("coins", 1).unwrap();
				profile.set("isMuted", false).unwrap();
				profile.edit((data) => (data.coins = 1e9)).unwrap();
				// A sale whose price takes more bytes than the item did.
				profile
					.edit((data) => {
						data.items.shift();
						data.coins = 1e15 / 7;
					})
					.unwrap();
				// A number that shrinks by more than the text grows.
				profile.update((data) => ({ ...data, coins: 1, sign: `${data.sign}!` })).unwrap();
				profile.set("sign", "y".rep(LIMIT + 1)).unwrap();
				expectRejected(profile.edit((data) => data.items.push("")));
				expectRejected(profile.edit((data) => (data.heights = [1])));
			});
		});
	});

	it("data over maxBytes accepts an edit that leaves its buffer unchanged, but not one that enlarges it", () => {
		limited((host) => {
			host.world.store(STORE).set(KEY, recordWith({ ...DEFAULTS, sign: LONG, pixels: buffer.create(30) }));
			const { profile } = host.join();
			host.run(() => {
				profile.increment("coins", 1000).unwrap();
				expectRejected(profile.edit((data) => (data.pixels = buffer.create(3000))));
			});
		});
	});

	it("a trade or transaction aborts for all its profiles if one's final result exceeds maxBytes", () => {
		limited((host) => {
			const [ann, bob] = [1, 2].map((user) => host.join(user).profile);
			const item = "x".rep(LIMIT * 0.6);
			host.run(() => {
				for (const profile of [ann, bob]) profile.edit((data) => data.items.push(item)).unwrap();
				const give = (giver: Bag, taker: Bag) => taker.items.push(giver.items.pop()!);
				expectRejected(trade(ann, bob, editing(give)));
				expectRejected(
					transaction([ann, bob], (ctx) => {
						ctx.edit(ann, (data) => data.items.clear());
						ctx.edit(bob, (data) => data.items.push(item));
					}),
				);
				same(`${ann.data.items.size()} ${bob.data.items.size()}`, "1 1", "the items");
				transaction([bob], (ctx) => {
					ctx.edit(bob, (data) => data.items.push(item.upper()));
					ctx.edit(bob, (data) => data.items.remove(0) !== undefined);
				}).unwrap();
				same(bob.data.items.join(), item.upper(), "Bob's items");
			});
		});
	});

	it("a commit aborts if its function edits another profile beyond maxBytes and ignores the error", () => {
		limited((host) => {
			const [ann, bob, cid] = [1, 2, 3].map((user) => host.join(user).profile);
			host.run(() => {
				const guild = host.driver.lockless("Guild").unwrap();
				guild.fetch().unwrap();
				for (const grow of [() => cid.set("sign", LONG), () => guild.set("sign", LONG)]) {
					const pay = (): void => {
						ann.increment("coins", -1);
						grow();
					};
					expectRejected(trade(ann, bob, editing(pay)));
					expectRejected(transaction([ann], (ctx) => ctx.edit(ann, pay)));
				}
				const store = create(host.server.platform).New("Others", { coins: 0 });
				const [, problem] = store.TradeAsync([store.StartSessionAsync("a")], () => {
					cid.set("sign", LONG);
					return true;
				});
				same(problem, "too_large", "the problem of TradeAsync");
			});
			same(ann.data.coins, DEFAULTS.coins, "Ann's coins");
		});
	});

	it("a purchase is granted even if its edits take the buyer or another profile beyond maxBytes", () => {
		limited((host) => {
			const [{ profile }, { profile: friend }] = [host.join(), host.join(USER + 1)];
			const product = editing<Bag>((data) => {
				data.items.push(LONG);
				profile.set("sign", LONG).unwrap();
				friend.edit((other) => other.items.push(LONG)).unwrap();
			});
			const answer = host.run(() => receipts(host.driver, { [PRODUCT]: product })(receiptOf()));
			same(answer, Enum.ProductPurchaseDecision.PurchaseGranted, "the answer");
			same(`${profile.data.items.size()} ${friend.data.items.size()}`, "1 1", "the items");
		});
	});

	it("messages, migrations and fill may grow the data beyond maxBytes", () => {
		const migrations = [{ name: "sign", migrate: (data: Bag) => ({ ...data, sign: LONG }) }];
		const fill = (data: Bag) => {
			data.heights ??= table.create(LIMIT, 1);
		};
		const driver = { ...OPTIONS, migrations, fill } as Partial<DriverOptions<Bag>>;
		playWith<Bag>({ driver, attach: false }, (host, world) => {
			const gift = host.run(() =>
				host.driver.message(
					"gift",
					editing((data, item: string) => data.items.push(item)),
				),
			);
			host.attach();
			world.store(STORE).set(KEY, recordWith(DEFAULTS));
			host.run(() => gift.send(USER, LONG).unwrap());
			const { profile } = host.join();
			host.run(() => gift.send(USER, LONG).unwrap());
			world.wait(5);
			const { items, sign, heights } = profile.data;
			same(`${items.size()} ${sign.size()} ${heights!.size()}`, `2 ${LIMIT} ${LIMIT}`, "the sizes");
		});
	});

	it("crash recovery and restoreAt accept data that was written under a higher maxBytes", () => {
		limited(
			(old, world) => {
				const { profile } = old.join();
				world.wait(SETTLE_SECONDS);
				old.run(() => profile.set("sign", LONG).unwrap());
				world.wait(5);
				old.server.crash();
				const host = new Game<Bag>(world, { driver: OPTIONS });
				const recovered = host.load(KEY, { waitForLock: true });
				same(recovered.data.sign, LONG, "the recovered sign");
				host.release(recovered).unwrap();
				const moment = host.server.platform.time() + 5;
				world.wait(3700);
				const later = host.load();
				host.run(() => later.set("sign", "").unwrap());
				host.release(later).unwrap();
				same(host.run(() => host.driver.restoreAt(KEY, moment).unwrap()).sign, LONG, "the restored sign");
			},
			{ maxBytes: 1_000_000 },
		);
	});

	it("maxBytes rejects a lockless update when it is made, but not when a flush reruns it on larger data", () => {
		limited((host, world) => {
			const item = "x".rep(LIMIT * 0.6);
			const guilds = [host, new Game<Bag>(world, { driver: OPTIONS })].map((each) => ({
				each,
				guild: each.run(() => each.driver.lockless("Guild").unwrap()),
			}));
			for (const { each, guild } of guilds) {
				each.run(() => {
					guild.fetch().unwrap();
					expectRejected(guild.set("sign", LONG));
					guild.queue(
						each.driver.message<string>(
							"add",
							editing((data, added) => data.items.push(added)),
						),
						item,
					);
				});
			}
			for (const { each, guild } of guilds) each.save(guild).unwrap();
			same((host.record("Guild")!.Data as Bag).items.size(), 2, "the stored items");
		});
	});

	it("an escrow is refunded if decide exceeds the shared key's maxBytes, while give and refund may exceed the player's", () => {
		limited((host) => {
			const { profile } = host.join();
			host.run(() => {
				const post = escrow(host.driver, host.newDriver({ ...OPTIONS, name: "Boards" }), "post", {
					take: (_, text: string) => text,
					decide: (board, text) => board.items.push(text),
					give: (data) => data.items.push(LONG),
					refund: (data) => (data.sign = LONG),
				});
				expectText(failureOf(post.run(profile, "Board", LONG)).message, "maxBytes");
				same(post.run(profile, "Board", "Hello").unwrap().status, "committed", "the outcome");
			});
			same(`${profile.data.items.size()} ${profile.data.sign.size()}`, `1 ${LIMIT}`, "the sizes");
		});
	});

	it("maxBytes must be a positive whole number", () => {
		limited((host) => {
			for (const maxBytes of [0, 1.5, "1 MB" as never])
				thrownBy(() => host.run(() => host.newDriver({ name: "Others", maxBytes })), "maxBytes");
		});
	});

	for (const limit of [{}, { maxBytes: 300_000 }]) {
		const isSet = "maxBytes" in limit;
		it(`the log_too_large warning suggests maxBytes only if that option is not set (set: ${isSet})`, () => {
			playWith<Bag>({ driver: { defaults: DEFAULTS, ...limit } }, (host, world) => {
				const profiles = [1, 2, 3].map((user) => host.join(user).profile);
				world.wait(SETTLE_SECONDS);
				host.run(() => profiles.forEach((profile) => profile.set("sign", "x".rep(200_000)).unwrap()));
				world.wait(10);
				const warning = host.server.warnings.find((text) => holds(text, "[log_too_large]"));
				must(warning !== undefined, "no warning");
				same(holds(warning, "maxBytes"), !isSet, "whether it names the option");
			});
		});
	}
};
