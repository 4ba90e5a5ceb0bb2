import { Players, ReplicatedStorage, ServerStorage } from "@rbxts/services";
import type * as Baton from "../../../src";
import { Platform } from "../../../src/platform/platform";
import { CheckStore, STORE_NAME } from "../checkStore";
import { startClone } from "../facts/disposableScript";
import { Section } from "../report";
import { Outcome, planTrials } from "./trial";
import { compareUserIds } from "./userIds";

/** Where a driver keeps the records of a play test. */
const STUDIO_SCOPE = "Studio";
/** The RemoteEvent by which `test/liveClient` tells what its replica shows. */
const REPORTS = "LiveCheckClient";
/** How long the client, or a score, is waited for. */
const WAIT_SECONDS = 10;

interface Coins {
	readonly coins: number;
}

interface Game {
	readonly baton: typeof Baton;
	readonly driver: Baton.DataDriver<Coins>;
	readonly board: Baton.Leaderboard;
	readonly player: Player;
}

function shippedModel(): ModuleScript {
	return (ServerStorage.FindFirstChild("Baton") as ModuleScript | undefined) ?? error("Baton.rbxm is missing", 0);
}

function load(model: ModuleScript): typeof Baton {
	// eslint-disable-next-line @typescript-eslint/no-require-imports -- Roblox's require
	return require(model) as typeof Baton;
}

/** Uses `Baton.rbxm`, the model of the release page, as a Luau game does: on the engine itself, with the real player. */
export class ShippedCheck {
	public readonly section: Section = new Section(["Baton.rbxm", "Expected"], { good: "working", bad: "NOT working" });
	/** The keys of the driver. Those of the drop-in are in the check's main scope. */
	public readonly studio: CheckStore = new CheckStore(STUDIO_SCOPE);
	private readonly runTrials: (isStopped: () => boolean) => void;
	private started?: Game;

	public constructor(
		private readonly platform: Platform,
		private readonly stored: CheckStore,
	) {
		this.runTrials = planTrials(platform, this.section, [
			{
				what: "ProfileStore's API saves, and loads again",
				expected: "stored 5, loaded 5",
				run: () => this.dropIn(),
			},
			{ what: "A driver saves the player", expected: "stored 5", run: () => this.player() },
			{ what: "A driver finds the profile of player.User", expected: "found", run: () => this.user() },
			{ what: "A driver saves test player -1", expected: "stored 5", run: () => this.testPlayer() },
			{ what: "A client that was there first sees", expected: "5, 8", run: () => this.client() },
			{ what: "A leaderboard has the player's score", expected: "8", run: () => this.score() },
			{ what: "The script that first required it is destroyed", expected: "2 coins", run: () => this.orphaned() },
		]);
	}

	/** Yields until all is tried, and the keys are removed. */
	public check(isStopped: () => boolean): void {
		// A record that a stopped run has left would begin with its coins.
		pcall(() => this.studio.cleanLeftOvers());
		this.runTrials(isStopped);
		if (this.started !== undefined) {
			const { driver, player } = this.started;
			driver.close();
			const scores = this.platform.dataStores.GetOrderedDataStore(STORE_NAME, STUDIO_SCOPE);
			for (const userId of [player.UserId, -1]) pcall(() => scores.RemoveAsync(`Player_${userId}`));
		}
		this.studio.clean("");
		this.stored.clean(this.dropInKey());
	}

	private dropInKey(): string {
		return `${this.stored.run}dropIn`;
	}

	/** The game, which starts at the first call. Yields until there is a player. */
	private running(): Game {
		if (this.started !== undefined) return this.started;
		const baton = load(shippedModel());
		const player = Players.GetPlayers()[0] ?? Players.PlayerAdded.Wait()[0];
		const driver = new baton.DataDriver<Coins>({
			name: STORE_NAME,
			defaults: { coins: 0 },
			scope: this.platform.isStudio ? undefined : STUDIO_SCOPE,
			// A kick would take the report off the screen.
			onSessionEnd: (_, reason) => warn(`The live check's session has ended: ${reason}`),
		});
		const board = baton.leaderboard(driver, STORE_NAME, ({ coins }) => coins);
		this.studio.note(`Player_${player.UserId}`);
		this.started = { baton, driver, board, player };
		driver.attach();
		return this.started;
	}

	/** What Roblox has, past Baton and the read cache. Yields. */
	private coinsIn({ store }: CheckStore, key: string): number | undefined {
		const [record] = store.GetAsync<{ Data: Coins }>(key, this.platform.uncachedRead as DataStoreGetOptions);
		return record?.Data.coins;
	}

	private dropIn(): string {
		const key = this.stored.note(this.dropInKey());
		const store = load(shippedModel()).ProfileStore.New(STORE_NAME, { coins: 0 });
		const visit = (change: (data: { coins: number }) => void): number => {
			const profile = store.StartSessionAsync(key);
			const found = profile.Data.coins;
			profile.AddUserId(-1);
			change(profile.Data);
			profile.EndSession();
			profile.OnAfterSave.Wait();
			return found;
		};
		visit((data) => (data.coins = 5));
		return `stored ${this.coinsIn(this.stored, key)}, loaded ${visit(() => {})}`;
	}

	private saved(profile: Baton.Profile<Coins>): string {
		profile.edit((data) => (data.coins = 5)).unwrap();
		profile.save().unwrap();
		return `stored ${this.coinsIn(this.studio, profile.key)}`;
	}

	private player(): string {
		const { driver, player } = this.running();
		return this.saved(driver.waitForProfile(player).unwrap());
	}

	private user(): Outcome {
		const { driver, player } = this.running();
		return compareUserIds(driver, player);
	}

	private testPlayer(): string {
		const { driver, player } = this.running();
		// In a local server test, that is the player.
		if (player.UserId === -1) return this.player();
		this.studio.note("Player_-1");
		return this.saved(driver.load(-1).unwrap());
	}

	/** `replicate` comes late, so the client's modules arrive while its script waits for them. */
	private client(): string {
		const { baton, driver, player } = this.running();
		const seen = new Array<string>();
		const reports = ReplicatedStorage.FindFirstChild(REPORTS) as RemoteEvent;
		reports.OnServerEvent.Connect((from, text) => from === player && seen.push(tostring(text)));
		baton.replicate(driver, ({ coins }) => ({ coins }));
		this.waitUntil(() => seen.size() >= 1);
		const profile = driver.waitForProfile(player).unwrap();
		profile.edit((data) => (data.coins = 8)).unwrap();
		this.waitUntil(() => seen.size() >= 2);
		return seen.isEmpty() ? "nothing" : seen.join(", ");
	}

	private score(): string {
		const { driver, board, player } = this.running();
		driver.waitForProfile(player).unwrap().release().unwrap();
		// `top` keeps its answer for a minute, so it is asked once the score is there.
		const scores = this.platform.dataStores.GetOrderedDataStore(STORE_NAME, STUDIO_SCOPE);
		this.waitUntil(() => scores.GetSortedAsync(false, 1).GetCurrentPage()[0]?.value === 8, 2);
		const top = board.top(2).unwrap();
		return tostring(top.find(({ userId }) => userId === player.UserId)?.value);
	}

	/** A copy of the model, whose own threads, and those that run edits, are made in a script that then goes away. */
	private orphaned(): string {
		const model = shippedModel().Clone();
		model.Name = "Copy";
		model.Parent = ServerStorage;
		let opened: { readonly driver: Game["driver"]; readonly profile: Baton.Profile<Coins> } | undefined;
		const doomed = startClone(() => {
			const baton = load(model);
			const driver = new baton.DataDriver<Coins>({ name: STORE_NAME, defaults: { coins: 0 }, backend: "Memory" });
			const profile = driver.load("a").unwrap();
			profile.edit((data) => (data.coins += 1)).unwrap();
			opened = { driver, profile };
		});
		this.waitUntil(() => opened !== undefined);
		doomed.destroy();
		if (opened === undefined) return "the script did not start";
		const { driver, profile } = opened;
		this.platform.task.wait(1);
		let hasRun = false;
		driver.platform.task.delay(0.5, () => (hasRun = true));
		this.waitUntil(() => hasRun);
		if (!hasRun) return "its threads do not run";
		profile.edit((data) => (data.coins += 1)).unwrap();
		profile.release().unwrap();
		const coins = driver.peek("a").unwrap()?.coins;
		driver.close();
		return `${coins} coins`;
	}

	private waitUntil(isDone: () => boolean, pause = 0.1): void {
		const { clock, task: tasks } = this.platform;
		const deadline = clock() + WAIT_SECONDS;
		while (!isDone() && clock() < deadline) tasks.wait(pause);
	}
}
