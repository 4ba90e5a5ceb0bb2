import * as Baton from "../../../src";
import { waitForRemote } from "../../../src/platform/instances";
import { earn, Errand, Game, newPurse, Purse, RECORDS_URL, sellPet, Setup } from "./game";
import { escrowErrands, Guild, guildDriver, guildKey } from "./guilds";

type Profile = Baton.Profile<Purse>;
type Driver = Baton.DataDriver<Purse>;
type Errands = Record<string, Errand<Profile>>;

const PRODUCT = 1;

/** A remote of the emulator, which takes the client's player and keeps what the server has sent. */
interface Remote {
	readonly Sent: Array<{ readonly player: Player }>;
	FireServer(player: Player): void;
}

function isCommitted(result: Baton.Result<Baton.TransactionOutcome>): boolean {
	return result.success && result.value === "committed";
}

function leaderboardErrands(driver: Driver): Errands {
	const boards = [
		Baton.leaderboard(driver, "Earned", (data) => data.earned),
		Baton.leaderboard(driver, "Coins", (data) => data.coins),
		Baton.leaderboard(driver, "Weekly", (data) => data.earned, { weekly: true }),
	];
	return {
		"leaderboard reads": ({ serial }) => {
			const top = boards[serial % boards.size()].top(10);
			return top.success && !top.value.isEmpty();
		},
	};
}

function replicaErrands(driver: Driver): Errands {
	Baton.replicate(driver, ({ coins, pets }) => ({ coins, pets }), { name: "Own" });
	Baton.replicate(driver, ({ pets }) => ({ pets }), { name: "Team", to: "everybody" });
	Baton.leaderstats(driver, { Coins: (data) => data.coins });
	const remotes = ["Own", "Team"].map((name) => waitForRemote(name) as unknown as Remote);
	// The emulator's lists would keep departed players in memory.
	driver.platform.players.PlayerRemoving.Connect(() => remotes.forEach(({ Sent }) => Sent.clear()));
	return {
		replicas: ({ player }) => {
			for (const remote of remotes) remote.FireServer(player);
			driver.platform.task.wait(1);
			return remotes.every(({ Sent }) => Sent.some((event) => event.player === player));
		},
		leaderstats: ({ player }) => player.FindFirstChild("leaderstats")?.FindFirstChild("Coins") !== undefined,
	};
}

function sharedKeyErrands(driver: Driver, guilds: Baton.DataDriver<Guild>): Errands {
	const gift = driver.message("gift", (data, coins: number) => ({ ...data, coins: data.coins + coins }));
	// Baton remembers this warning for each key.
	const broken = driver.message<boolean>("broken", () => error("a bug of the game", 0));
	return {
		...escrowErrands(driver, guilds),
		messages: ({ friend, serial }) => gift.send(friend, 1, { id: `gift ${serial}`, waitSeconds: 2 }).success,
		"messages that throw": ({ player }) => broken.send(player.UserId, true, { id: "broken" }).success,
		"lockless updates": ({ serial }) => {
			const guild = guilds.lockless(guildKey(serial)).unwrap();
			guild.increment("gold", 1);
			return guild.close().success;
		},
		transactions: ({ profile, friend, serial }) => {
			const guild = guilds.lockless(guildKey(serial)).unwrap();
			const result = Baton.transaction(
				[profile, guild],
				(context) => {
					context.edit(profile, (data) => (data.coins -= 2));
					context.edit(guild, (data) => (data.gold += 1));
					context.send(gift, friend, 1);
				},
				{ id: `donation ${serial}` },
			);
			guild.close();
			return isCommitted(result);
		},
		"loads of other keys": ({ player }) => {
			const plot = driver.load(`Plot_${player.UserId}`);
			return plot.success && plot.value.edit(earn).success && plot.value.release().success;
		},
	};
}

/** Starts the game on a driver with every feature. Call it on the server. */
export function start({ option }: Setup): Game<Profile> {
	const backend = option === "httpBackend" ? Baton.httpBackend({ url: RECORDS_URL, remove: true }) : undefined;
	const driver = new Baton.DataDriver<Purse>({
		name: "Players",
		defaults: newPurse(),
		backend,
		logStore: option === "logStore" ? "dataStore" : undefined,
		shareWith: option === "shareWith" ? "ProfileStore" : undefined,
		key: option === "shareWith" ? (player: Player) => `Player_${player.UserId}` : undefined,
	});
	const loaded = new WeakSet<Profile>();
	let changes = 0;
	driver.observe((_, profile) => {
		loaded.add(profile);
		// The game disconnects nothing, since a profile's listeners must be collected with it.
		profile.onChanged.connect(() => profile.active);
		profile.onReleasing(() => profile.increment("coins", 1));
		return profile.onChangeOf(
			(data) => data.coins,
			() => (changes += 1),
		);
	});
	const errands: Errands = {
		...leaderboardErrands(driver),
		...replicaErrands(driver),
		...sharedKeyErrands(driver, guildDriver(backend)),
		"observed changes": ({ profile }) => {
			const before = changes;
			profile.increment("coins", 1);
			return changes > before;
		},
		saves: ({ profile }) => profile.save().success,
		peeks: ({ friend, serial }) => driver.peek(friend, { savesFirst: serial % 2 === 0 }).success,
		"health checks": () => Baton.health().dataStores === "ok",
	};
	driver.attach();
	let announced: string | undefined;
	const processReceipt = Baton.receipts(
		driver,
		{ [PRODUCT]: (data) => ({ ...data, coins: data.coins + 50 }) },
		{ onGranted: (_, receipt) => (announced = receipt.PurchaseId) },
	);
	return {
		profileOf: (player) => driver.profileOf(player),
		loaded,
		isActive: (profile) => profile.active,
		earnedBy: (profile) => profile.data.earned,
		earn: (profile) => profile.edit(earn),
		trade: (seller, buyer) =>
			isCommitted(
				Baton.trade(
					seller,
					buyer,
					Baton.editing((sellerData, buyerData) => {
						if (!seller.active || !buyer.active) return false;
						sellPet(sellerData, buyerData);
					}),
				),
			),
		buy: ({ player, serial }) => {
			const receipt = { PlayerId: player.UserId, ProductId: PRODUCT, PurchaseId: `purchase ${serial}` };
			processReceipt(receipt as ReceiptInfo);
			return announced === receipt.PurchaseId;
		},
		errands,
	};
}
