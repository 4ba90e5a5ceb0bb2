import { Profile, Result, trade, transaction } from "../../../src/index";
import { Fault } from "../../../kit/cloud/faults";
import { World } from "../../../kit/cloud/world";
import { must } from "../assertions";
import { Coins, Game, KEY, playWith, SETTLE_SECONDS, Started } from "../game";

/** What can become of one write. */
const FATES = {
	answered: undefined,
	answerLost: { effect: "loseAnswer" },
	/** It takes 6 s longer to reach the store. */
	slow: { effect: "delay", seconds: 6 },
	/** Its caller hears an error at once, and it is applied 6 s later. */
	landsLate: { effect: "landLate", seconds: 6 },
	fails: { effect: "failBefore" },
} as const satisfies Record<string, Pick<Fault, "effect" | "seconds"> | undefined>;
type Fate = keyof typeof FATES;
const ALL: ReadonlyArray<Fate> = ["answered", "answerLost", "slow", "landsLate", "fails"];

/** Every row of so many fates. */
function rowsOf(length: number): ReadonlyArray<ReadonlyArray<Fate>> {
	if (length === 0) return [[]];
	const rows = new Array<ReadonlyArray<Fate>>();
	for (const row of rowsOf(length - 1)) for (const fate of ALL) rows.push([...row, fate]);
	return rows;
}

/** A profile with one coin that is stored and one that is not, and another one to trade with. */
interface Scene {
	readonly world: World;
	readonly host: Game;
	readonly profile: Profile<Coins>;
	readonly friend: Profile<Coins>;
	released?: Started<Result<undefined>>;
}

const richer = (data: Coins): Coins => ({ ...data, coins: data.coins + 10 });

/** What the game asks for beside the save. */
const ASKED = {
	transaction: ({ profile }: Scene) =>
		transaction([profile], (context) => context.set(profile, richer(context.get(profile)))),
	transactionOfTwo: ({ profile, friend }: Scene) =>
		transaction([profile, friend], (context) => {
			for (const each of [profile, friend]) context.set(each, richer(context.get(each)));
		}),
	trade: ({ profile, friend }: Scene) => trade(profile, friend, (a, b) => [richer(a), richer(b)]),
} satisfies Record<string, (scene: Scene) => Result<unknown>>;

interface Story {
	readonly asks: keyof typeof ASKED;
	/** The store fails for so long, or until the game has its answer. */
	readonly outageSeconds: number;
	/** Presence fails for the first 8 s of the outage, so the lock is written anew with another flag, twice. */
	readonly losesPresence?: boolean;
	/** The profile is released right after the outage. */
	readonly isReleased?: boolean;
}

/**
 * The store fails during a save and during what the game asks for beside it. `fates` are those of the first writes of
 * the record after the outage. `judge` looks when the store has answered everything at once for a minute.
 */
function play(story: Story, fates: ReadonlyArray<Fate>, judge: (scene: Scene) => void): void {
	const attach = story.losesPresence === true;
	playWith({ attach }, (host, world) => {
		// From then on its locks say that it beats.
		if (attach) world.wait(SETTLE_SECONDS);
		const scene: Scene = { world, host, profile: host.load(), friend: host.load("Player_8") };
		const { profile } = scene;
		host.earn(profile, 1);
		host.save(profile).unwrap();
		host.earn(profile, 1);
		const outage = host.fault({ op: "UpdateAsync", key: KEY, effect: "failBefore" });
		if (attach) {
			host.server.partition("MemoryStore");
			world.after(8, () => host.server.heal("MemoryStore"));
		}
		host.start(() => profile.save());
		world.wait(0.5);
		const asked = host.start(() => ASKED[story.asks](scene));
		const outageEnds = world.now() + story.outageSeconds;
		while (asked.answer === undefined && world.now() < outageEnds) world.wait(0.05);
		outage.remove();
		const faults = fates.mapFiltered((name, index) => {
			const fate = FATES[name];
			return fate && host.fault({ op: "UpdateAsync", key: KEY, ...fate, nth: index + 1, count: 1 });
		});
		if (story.isReleased === true) scene.released = host.start(() => profile.release());
		const patience = world.now() + 120;
		while (faults.some(({ hits }) => hits === 0) && world.now() < patience) world.wait(0.5);
		world.faults.clear();
		// The last of them may take 6 s more.
		world.wait(66);
		judge(scene);
	});
}

/** Plays the story with every row of so many fates; throws with the rows after which `judge` throws. */
function playAll(story: Story, length: number, judge: (scene: Scene) => void): void {
	const rows = rowsOf(length);
	const problems = new Array<string>();
	for (const fates of rows) {
		const [isOk, why] = pcall(() => play(story, fates, judge));
		if (!isOk) problems.push(`${fates.join(", ")}: ${tostring(why).split("\n")[0]}`);
	}
	if (problems.isEmpty()) return;
	error(`${problems.size()} of ${rows.size()} rows of writes end wrongly:\n${problems.join("\n")}`, 0);
}

function expectStored({ host, profile }: Scene): void {
	const coins = host.coins();
	must(coins === profile.data.coins, `the game has ${profile.data.coins} coins, and ${coins} are stored`);
}

function expectStoredInPlay(scene: Scene): void {
	must(scene.profile.active, "the profile is closed");
	expectStored(scene);
}

export = () => {
	describe("all data is saved within a minute of an outage, even if the next writes fail or arrive late", () => {
		it("after a failed save and transaction, followed by a slow write and two lost responses", () => {
			const story: Story = { asks: "transaction", outageSeconds: 60 };
			play(story, ["slow", "answerLost", "answerLost"], expectStoredInPlay);
		});

		it("after a failed save and a single-profile transaction [long]", () => {
			playAll({ asks: "transaction", outageSeconds: 60 }, 3, expectStoredInPlay);
		});

		it("after a failed save and a single-profile transaction, while heartbeats also fail [long]", () => {
			playAll({ asks: "transaction", outageSeconds: 60, losesPresence: true }, 3, expectStoredInPlay);
		});

		it("after a failed save and a two-profile transaction [long]", () => {
			playAll({ asks: "transactionOfTwo", outageSeconds: 3 }, 2, expectStoredInPlay);
		});

		it("after a failed save and a trade [long]", () => {
			playAll({ asks: "trade", outageSeconds: 3 }, 2, expectStoredInPlay);
		});

		it("or a release after the transaction returns undecided, and unlocks in either case [long]", () => {
			playAll({ asks: "transaction", outageSeconds: 3, isReleased: true }, 3, (scene) => {
				const answer = scene.released?.answer;
				must(answer !== undefined, "the release has no answer");
				must(scene.host.lock() === undefined, "the lock is left");
				// While it is unknown whether the transaction is committed, a release gives up the lock alone, and says
				// so.
				if (answer.success) expectStored(scene);
				else must(answer.error.type === "undecided", `the release answers ${answer.error.type}`);
			});
		});
	});
};
