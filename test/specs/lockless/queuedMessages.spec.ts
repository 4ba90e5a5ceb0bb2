import { DriverOptions, editing, LocklessProfile, Message, transaction } from "../../../src";
import { World } from "../../../kit/cloud/world";
import { simulate } from "../../../kit/cloud/simulate";
import { expectText, failureOf, same, thrownBy } from "../assertions";
import { Game } from "../game";

interface Guild {
	readonly members: ReadonlyArray<string>;
	readonly bank: number;
}

const GUILD = "Guild";
const defaults: Guild = { members: [], bank: 0 };

/** A server with a fetched guild, and messages that add and remove members. */
class Hall extends Game<Guild> {
	public readonly guild: LocklessProfile<Guild>;
	public readonly admit: Message<string>;
	public readonly expel: Message<undefined>;

	public constructor(world: World, options: Partial<DriverOptions<Guild>> = {}) {
		super(world, { driver: { name: "Guilds", defaults, ...options } });
		const { driver } = this;
		this.admit = driver.message(
			"admit",
			editing((data, name: string) => data.members.push(name)),
		);
		this.expel = driver.message<undefined>("expel", (data) => ({ ...data, members: [] }));
		this.guild = this.run(() => driver.lockless(GUILD).unwrap());
		this.run(() => this.guild.fetch().unwrap());
	}

	public queue<M>(message: Message<M>, value: M): void {
		this.run(() => this.guild.queue(message, value));
	}

	/** Flushes, and returns "saved" or the error's type. */
	public flush(): string {
		const saved = this.save(this.guild);
		return saved.success ? "saved" : saved.error.type;
	}

	public stored(): Guild {
		return (this.record(GUILD)?.Data as Guild | undefined) ?? defaults;
	}
}

function inHall(options: Partial<DriverOptions<Guild>>, body: (hall: Hall, world: World) => void): void {
	simulate({}, (world) => body(new Hall(world, options), world));
}

/** Ways to allow only one member. */
const LIMITS: Record<string, (hall: Hall) => Message<string>> = {
	"returns false": ({ driver }) =>
		driver.message(
			"limited",
			editing((data, name: string) => {
				if (!data.members.isEmpty()) return false;
				data.members.push(name);
			}),
		),
	throws: ({ driver }) =>
		driver.message("limited", (data, name: string) =>
			data.members.isEmpty() ? { ...data, members: [name] } : error("full"),
		),
	"fails check": ({ admit }) => admit,
};

export = () => {
	it("edit and update throw, and name what replaces them", () =>
		inHall({}, (hall) => {
			const guild = hall.guild as unknown as Record<string, (own: object, change: Callback) => void>;
			for (const method of ["edit", "update"])
				thrownBy(
					() => hall.run(() => guild[method](guild, () => {})),
					"transaction",
					"increment",
					"driver.message",
					"queue",
				);
		}));

	it("each server's queued messages show at once, and count once after one write", () =>
		inHall({}, (hall, world) => {
			const other = new Hall(world);
			for (const name of ["ann", "bob"]) hall.queue(hall.admit, name);
			other.queue(other.admit, "cat");
			same(hall.guild.data!.members.join(","), "ann,bob", "the members before the flush");
			same(`${other.flush()} ${hall.flush()}`, "saved saved", "the results");
			same(hall.stored().members.join(","), "cat,ann,bob", "the stored members");
			same(hall.writes({ server: hall.server, key: GUILD }), 1, "the writes");
		}));

	it("a message can be both queued and sent, and each counts once", () =>
		inHall({}, (hall) => {
			hall.queue(hall.admit, "ann");
			hall.run(() => hall.admit.send(GUILD, "bob").unwrap());
			hall.flush();
			same([...hall.run(() => hall.guild.fetch().unwrap()).members].sort().join(","), "ann,bob", "the members");
		}));

	it("the value is copied at the call, and may exceed the 4 KB of a sent message", () =>
		inHall({}, (hall, world) => {
			const admitAll = hall.driver.message("all", (data, names: Array<string>) => ({ ...data, members: names }));
			const names = ["x".rep(50_000)];
			hall.queue(admitAll, names);
			names.clear();
			const other = new Hall(world);
			other.run(() => other.guild.increment("bank", 1));
			same(`${other.flush()} ${hall.flush()}`, "saved saved", "the results");
			same(hall.stored().members[0].size(), 50_000, "the stored name");
		}));

	it("a value that cannot be stored throws, and so does another driver's message", () =>
		inHall({}, (hall) => {
			for (const value of [hall.server.join(1), new Map([[5, 5]]), 0 / 0])
				thrownBy(() => hall.queue(hall.admit, value as never), '"admit"', `"${GUILD}"`, "value");
			const foreign = hall.another("Other").driver.message("admit", (data) => data);
			for (const message of [foreign, "admit", () => {}])
				thrownBy(() => hall.queue(message as Message<string>, "ann"), 'the driver "Guilds"');
			same(hall.flush(), "saved", "the result");
			same(hall.record(GUILD), undefined, "the record");
		}));

	for (const [how, limit] of pairs(LIMITS)) {
		const check =
			how === "fails check" ? (data: unknown): data is Guild => (data as Guild).members.size() < 2 : undefined;
		for (const hasRoom of [false, true]) {
			const outcome = hasRoom
				? "is stored if another server has made room"
				: "fails the save if the guild is still full";
			it(`a message that ${how} on the fetched data ${outcome}`, () =>
				inHall({ check }, (hall, world) => {
					const admit = limit(hall);
					hall.queue(admit, "ann");
					hall.flush();
					if (hasRoom) {
						const other = new Hall(world, { check });
						other.queue(other.expel, undefined);
						other.flush();
					}
					hall.queue(admit, "bob");
					same(hall.guild.data!.members.join(","), "ann", "the members before the flush");
					same(hall.flush(), hasRoom ? "saved" : "invalid_data", "the result");
					same(hall.stored().members.join(","), hasRoom ? "bob" : "ann", "the stored members");
					same(hall.warned("[update_dropped]"), hasRoom ? 0 : 1, "the drops");
					same(hall.warned("[edit_rejected]"), 0, "the rejections");
				}));
		}
	}

	it("a message beyond maxBytes fails the save, and the others are stored", () =>
		inHall({ maxBytes: 1000 }, (hall) => {
			for (const name of ["x".rep(2000), "ann"]) hall.queue(hall.admit, name);
			expectText(failureOf(hall.save(hall.guild)).message, "maxBytes");
			same(hall.stored().members.join(","), "ann", "the stored members");
		}));

	it("save fails for a message that was refused because the record is newer than this server", () =>
		inHall({}, (hall, world) => {
			const newer = new Hall(world, { migrations: [{ name: "v2", migrate: (data: Guild) => data }] });
			newer.queue(newer.admit, "ann");
			newer.flush();
			hall.run(() => hall.guild.fetch());
			hall.queue(hall.admit, "bob");
			same(hall.flush(), "outdated", "the result");
		}));

	it("inside a queued message, the profile's data shows the draft in every run", () =>
		inHall({}, (hall, world) => {
			const count = (data: { members: Array<string>; bank: number }, name: string): void => {
				data.members.push(name);
				data.bank = hall.guild.data!.members.size();
			};
			hall.queue(hall.driver.message("count", editing(count)), "ann");
			same(hall.guild.data!.bank, 1, "the count before the flush");
			const other = new Hall(world);
			other.queue(other.admit, "bob");
			other.flush();
			hall.flush();
			same(hall.stored().bank, 2, "the stored count");
		}));

	it("fill completes what a queued message adds, as for a sent one", () => {
		const fill = (data: { members: Array<string> }): void => {
			data.members = data.members.map((name) => name.upper());
		};
		inHall({ fill }, (hall) => {
			hall.queue(hall.admit, "ann");
			hall.flush();
			same(hall.stored().members.join(","), "ANN", "the stored members");
		});
	});

	it("inside a player's edit or transaction, a message counts only if that call succeeds", () =>
		inHall({}, (hall, world) => {
			const { profile } = new Game(world, { on: hall.server }).attach().join();
			for (const isKept of [true, false]) {
				const queue = (name: string): true => {
					hall.guild.queue(hall.admit, `${name} ${isKept}`);
					return isKept || error("undone");
				};
				hall.run(() => pcall(() => profile.edit(() => queue("edit"))));
				hall.run(() => pcall(() => transaction([profile], () => queue("transaction"))));
			}
			hall.flush();
			same(hall.stored().members.join(","), "edit true,transaction true", "the stored members");
		}));

	it("a message that charges a player is dropped whole, even if that player has left by the flush", () =>
		inHall({}, (hall, world) => {
			const players = new Game(world, { on: hall.server, driver: { defaults: { coins: 100 } } }).attach();
			const { player, profile } = players.join();
			const deposit = hall.driver.message("deposit", (data, amount: number) => {
				players.driver.profileOf(player)?.increment("coins", -amount);
				return { ...data, bank: data.bank + amount };
			});
			hall.queue(deposit, 10);
			hall.run(() => profile.edit(() => hall.guild.queue(deposit, 10)));
			hall.server.leave(player);
			players.waitUntilFree();
			expectText(failureOf(hall.save(hall.guild)).message, "changes another profile");
			same(`${players.coins()} ${hall.stored().bank}`, "100 0", "the coins");
		}));
};
