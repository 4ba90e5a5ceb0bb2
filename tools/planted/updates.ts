import type { Edit } from "./bugs.ts";

/** The title of a game of `test/tutorials`, which names its library. */
type Tutorial = "ProfileStore" | "Baton.ProfileStore" | "ProfileService" | "Baton.ProfileService" | "Baton.DataDriver";

/** One version of a game. `social` is `test/economy` with `test/social`, and `example` is the roblox-ts example. */
export interface Version {
	readonly game: "social" | "example" | Tutorial;
	readonly edits: ReadonlyArray<Edit>;
}

export interface Update {
	readonly live: Version;
	readonly next: Version;
	/** True if the manual says to close the old servers for it. */
	readonly closesFirst?: true;
}

/** Adds the actions and the rule for `test/social` to `test/economy`. Mail needs room in every bag. */
export const SOCIAL: ReadonlyArray<Edit> = [
	["CAPACITY = 11", "CAPACITY = 200"],
	[
		"gift = withData(",
		`mail = withData(function(player, data)
		local id = player:pick(spareIds(data))
		if id then player:fire("Mail", player:friend(), id) end
	end),
	deposit = withData(function(player) player:fire("Deposit", player:number(1, 20)) end),
	gift = withData(`,
	],
	["local start =", "for _, clan in calm:all(Data.clans) do worth += clan.data.bank end local start ="],
];

/** An update that makes `edits` to a game whose live version has `earlier` already. */
function update(game: Version["game"], edits: ReadonlyArray<Edit>, earlier: ReadonlyArray<Edit> = []): Update {
	return { live: { game, edits: earlier }, next: { game, edits: [...earlier, ...edits] } };
}

const social = (...edits: ReadonlyArray<Edit>): Update => update("social", edits);

/** An update from one library to another. */
function move(from: Tutorial, to: Tutorial, ...edits: ReadonlyArray<Edit>): Update {
	return { live: { game: from, edits: [] }, next: { game: to, edits } };
}

const option = (text: string): Edit => ["maxBytes = 100_000,", `maxBytes = 100_000, ${text},`];
const migrationOf = (name: string, body: string): string =>
	`{ name = "${name}", migrate = function(data) ${body} end }`;
const migration = (body: string): Edit => option(`migrations = { ${migrationOf("update", body)} }`);

/** Makes the code call potions elixirs. */
const ELIXIRS: ReadonlyArray<Edit> = [
	["potions = 0", "elixirs = 0"],
	["data.potions += count", "data.elixirs += count"],
	["data.potions * Data", "data.elixirs * Data"],
	["isCount(data.potions)", "isCount(data.elixirs)"],
];

/** Makes the code call a pet's level its rank. A pet without one is worthless. */
const RANKS: ReadonlyArray<Edit> = [
	["level = 1 }", "rank = 1 }"],
	["then pet.level * Data", "then pet.rank * Data"],
	["kept.level += used.level", "kept.rank += used.rank"],
	["worth += pet.level *", "worth += (pet.rank or 0) *"],
];
const RANK_OLD_PETS = "for _, pet in data.pets do pet.rank, pet.level = pet.level or pet.rank, nil end";
const FILLS_RANKS = option(`fill = function(data) ${RANK_OLD_PETS} end`);

const COUNTERS = 'name = "Counters", defaults = { visits = 0 }';
const MIGRATES_COUNTER: ReadonlyArray<Edit> = [
	[
		COUNTERS,
		`name = "Counters", defaults = { joins = 0 }, migrations = {
			${migrationOf("joins", "data.joins, data.visits = data.visits, nil return data")} }`,
	],
	['increment("visits"', 'increment("joins"'],
];

const FIRST_MIGRATION = migrationOf("first", "return data");

/** Updates with one mistake each, which the manual warns of. */
export const MISTAKEN_UPDATES: Readonly<Record<string, Update>> = {
	"a field is renamed without a migration": social(...ELIXIRS),
	"fill computes a field that already has its default": social(
		...ELIXIRS,
		option("fill = function(data) data.elixirs, data.potions = data.elixirs or data.potions, nil end"),
	),
	"a migration returns only the renamed field": social(...ELIXIRS, migration("return { elixirs = data.potions }")),
	"a migration reads a field that only the new defaults have": social(
		["tips = 0,", "tips = 0, gems = 0,"],
		migration("data.gems += #data.hats return data"),
	),
	"a migration is put before an earlier one": update(
		"social",
		[[FIRST_MIGRATION, `${migrationOf("second", "return data")}, ${FIRST_MIGRATION}`]],
		[option(`migrations = { ${FIRST_MIGRATION} }`)],
	),
	"a migration converts pets again that a new server has mailed": social(
		...RANKS,
		FILLS_RANKS,
		migration("for _, pet in data.pets do pet.rank, pet.level = pet.level, nil end return data"),
	),
	"a waiting message has a pet in the old format": social(...RANKS, migration(`${RANK_OLD_PETS} return data`)),
	"only new pets get a field that the code needs": social(
		["level = 1 }", "level = 1, xp = 0 }"],
		["kept.level += used.level", "kept.level += used.level kept.xp += used.xp"],
	),
	"fill pays a bonus at every load": social(option("fill = function(data) data.coins += 10 end"), [
		"local start =",
		"local start = 10 +",
	]),
	"check demands a field that old pets lack": social(
		["level = 1 }", 'level = 1, skin = "plain" }'],
		option(
			"check = function(data) for _, pet in data.pets do if not pet.skin then return false end end return true end",
		),
	),
	"the driver gets another name": social(['name = "PlayerData"', 'name = "PlayerData2"']),
	"the driver gets another key": social(option("key = function(player) return `User_{player.UserId}` end")),
	"a message gets another name": social(['message("mail"', 'message("petMail"']),
	"a message takes another value": social(
		[
			"function(data: any, pet: any)\n\ttable.insert(data.pets, pet)",
			"function(data, parcel) table.insert(data.pets, parcel.pet)",
		],
		["ctx:send(mail, userId, pet)", "ctx:send(mail, userId, { pet = pet })"],
	),
	"an escrow gets another name": social(['Data.clans, "deposit"', 'Data.clans, "donation"']),
	"a product is replaced by another": social(["PRODUCT = 1,", "PRODUCT = 2,"]),
	"a lockless key is migrated beside old servers": social(...MIGRATES_COUNTER),
	"the flag of the starter items gets another name (roblox-ts)": update("example", [
		["readonly isNew: boolean", "readonly isFresh: boolean"],
		["isNew: true", "isFresh: true"],
		["if (data.isNew)", "if (data.isFresh)"],
		["data.isNew = false", "data.isFresh = false"],
	]),
	"a driver has other keys than ProfileStore had": move("ProfileStore", "Baton.DataDriver", [
		"return tostring(player.UserId)",
		"return `Player_{player.UserId}`",
	]),
	"a driver lacks shareWith": move("ProfileStore", "Baton.DataDriver", ['shareWith = "ProfileStore",', ""]),
};

/** Updates that follow the manual. */
export const CORRECT_UPDATES: Readonly<Record<string, Update>> = {
	"defaults add fields to players and to a lockless key": social(
		["tips = 0,", "tips = 0, gems = 5,"],
		[COUNTERS, 'name = "Counters", defaults = { visits = 0, sales = 0 }'],
	),
	"a migration and fill convert pets, and skip converted ones": social(
		...RANKS,
		FILLS_RANKS,
		migration(`${RANK_OLD_PETS} return data`),
	),
	"a lockless key is migrated after the old servers have closed": {
		...social(...MIGRATES_COUNTER),
		closesFirst: true,
	},
	"the update cures a dupe": {
		live: {
			game: "social",
			edits: [
				[
					"used = kept and keptId ~= usedId and Data.take(data, usedId)",
					"used = kept and data.pets[Data.find(data, usedId) or 0]",
				],
			],
		},
		next: { game: "social", edits: [] },
	},
	"a migration renames a field (roblox-ts)": update("example", [
		["readonly lastPlayed: number", "readonly lastSeen: number"],
		[
			"lastPlayed: 0 },",
			`lastSeen: 0 }, migrations: [{ name: "last seen", migrate: (stored) => {
			const data = stored as { lastPlayed?: number; lastSeen?: number };
			data.lastSeen = data.lastPlayed ?? data.lastSeen;
			data.lastPlayed = undefined;
			return data;
		} }],`,
		],
		['set("lastPlayed"', 'set("lastSeen"'],
		["shown.lastPlayed", "shown.lastSeen"],
	]),
	"new players start with more coins (roblox-ts)": update("example", [
		["START_COINS = 100", "START_COINS = 150"],
		[
			"START_COINS * calm.userIds.size()",
			"calm.all(playerData).reduce((sum, { isOld }) => sum + (isOld ? 100 : START_COINS), 0)",
		],
	]),
	"ProfileStore becomes its drop-in": move("ProfileStore", "Baton.ProfileStore"),
	"ProfileService becomes its drop-in": move("ProfileService", "Baton.ProfileService"),
	"ProfileStore becomes a driver with shareWith": move("ProfileStore", "Baton.DataDriver"),
};
