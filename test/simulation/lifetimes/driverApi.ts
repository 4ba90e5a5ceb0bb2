import type * as Baton from "../../../src";
import { Platform } from "../../../src/platform/platform";
import { STORE } from "../fleet/games";
import { Api, depositOn, GIFT, giftId, LifeData, mark, newData, outcomeOf, Session } from "./api";
import { Deployment } from "./deployments";

const PRODUCT = 7;

/** Returns the migrations up to `version`. Each throws if it runs twice or out of order, which fails the load. */
function migrationsTo(version: number): Array<Baton.Migration> {
	const migrations = new Array<Baton.Migration>();
	for (const step of $range(1, version)) {
		const migrate = (old: unknown): LifeData => {
			const data = old as LifeData;
			assert(data.version === step - 1, `migration ${step} got data of version ${data.version}`);
			return { ...data, version: step, PurchaseIdCache: undefined };
		};
		migrations.push({ name: `to version ${step}`, migrate });
	}
	return migrations;
}

/** Converts the original library's data, and applies its waiting messages, as the manual's importer does. */
function imported(old: unknown, messages: ReadonlyArray<unknown>): LifeData {
	const stored = (old ?? newData(0)) as LifeData;
	const data = { ...stored, tags: new Map([...stored.tags]) };
	for (const message of messages) mark(data, giftId(message));
	return data;
}

function profileOf({ profile }: Session): Baton.Profile<LifeData> {
	return profile as Baton.Profile<LifeData>;
}

/** The game on a `DataDriver` of this or an earlier release. Call it on the server. */
export function driverApi(baton: typeof Baton, platform: Platform, deployment: Deployment): Api {
	const { version, library, imports, receiveShared, options } = deployment;
	const oldRecords =
		imports === true
			? { importLegacy: baton.fromProfileStore(imported), migrateImports: true }
			: { shareWith: library, migrateShared: library !== undefined ? true : undefined };
	const driver = new baton.DataDriver<LifeData>({
		...options,
		name: STORE,
		defaults: newData(version),
		migrations: migrationsTo(version),
		check: (data) => (data as LifeData).version === version,
		...oldRecords,
		key: imports === true || library !== undefined ? (player: Player) => `Player_${player.UserId}` : undefined,
		platform,
	});
	const gift = driver.message<string>(
		GIFT,
		baton.editing((data: LifeData, value: unknown) => mark(data, giftId(value))),
		{ receiveShared },
	);
	const deposit = depositOn(baton, platform, driver);
	driver.attach();
	const processReceipt = baton.receipts(driver, {
		[PRODUCT]: baton.editing((data: LifeData, { PurchaseId }: ReceiptInfo) => mark(data, PurchaseId)),
	});
	const sessionOf = (player: Player, profile: Baton.Profile<LifeData>): Session => {
		const edit = (id: string): boolean => profile.edit((data) => mark(data, id)).success;
		return {
			profile,
			data: () => profile.data as LifeData,
			isActive: () => profile.active,
			edit,
			save: (id) => edit(id) && profile.save().success,
			buy: (PurchaseId) =>
				processReceipt({ PlayerId: player.UserId, ProductId: PRODUCT, PurchaseId } as ReceiptInfo) ===
				Enum.ProductPurchaseDecision.PurchaseGranted,
			// The driver releases the profile of a player who leaves.
			leave: () => {},
		};
	};
	return {
		open: (player) => {
			const loaded = driver.waitForProfile(player);
			return loaded.success ? sessionOf(player, loaded.value) : undefined;
		},
		send: (user, id, hasId) => (gift.send(user, id, hasId ? { id } : {}).success ? "confirmed" : "unknown"),
		erase: (user) => driver.erase(user),
		trade: (a, b, id, asTransaction) => {
			const [one, other] = [profileOf(a), profileOf(b)];
			if (!asTransaction) {
				const markBoth = (mine: LifeData, theirs: LifeData): true => {
					mark(mine, id);
					mark(theirs, id);
					return true;
				};
				return outcomeOf(baton.trade(one, other, baton.editing(markBoth)));
			}
			const committed = baton.transaction([one, other], (ctx) => {
				for (const profile of [one, other]) ctx.edit(profile, (data) => mark(data, id));
				return true;
			});
			return outcomeOf(committed);
		},
		mail: (sender, user, id) => {
			const committed = baton.transaction([profileOf(sender)], (ctx) => {
				ctx.edit(profileOf(sender), (data) => mark(data, id));
				ctx.send(gift, user, id);
				return true;
			});
			return outcomeOf(committed);
		},
		deposit,
		restoreAt: (user, unixSeconds) =>
			driver.restoreAt(user, unixSeconds, { waitForLock: true, evenIfErased: true }),
	};
}
