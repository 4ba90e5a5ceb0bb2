/**
 * A declaration as `file#name`, or one member as `file#name#member`. Members are listed with `prefix` before their
 * names. The member `new` is a class's constructor, and `*` shows a whole type as one entry.
 */
export type Source = readonly [declaration: string, prefix?: string];

export interface ReferencePage {
	readonly title: string;
	/** What the page has, as the reference's first page says it. */
	readonly summary: string;
	/** The sources of its entries, by the section's title. */
	readonly sections: Readonly<Record<string, ReadonlyArray<Source>>>;
}

/** The types that the signatures name, as `file#name`. */
const TYPES: ReadonlyArray<string> = [
	"src/backend/factory#BackendFactory",
	"src/util/diagnostics/warnings#BatonWarning",
	"src/editing/editing#EditPath",
	"src/driver/erase#ErasureTemplate",
	"src/escrow/types#EscrowDefinition",
	"src/escrow/types#EscrowOutcome",
	"kit/cloud/faults#Fault",
	"kit/cloud/faults#FaultEffect",
	"kit/cloud/faults#FaultHandle",
	"src/driver/monitoring#Health",
	"src/importers/importLegacy#ImportLegacy",
	"src/leaderboard/leaderboard#LeaderboardOptions",
	"src/replication/leaderstats#LeaderstatsOptions",
	"src/errors#LockHolder",
	"src/util/diagnostics/metrics#MetricHandler",
	"src/record/migrations#Migration",
	"src/importers/fromProfileStore#ProfileExtras",
	"src/driver/observers#ProfileObserver",
	"src/leaderboard/boardStore#RankedUser",
	"src/receipts/receipts#ReceiptHandler",
	"src/receipts/receipts#ReceiptHandlers",
	"src/backend/backend#RecordVersion",
	"src/client/receiver#Replica",
	"src/result#Result",
	"src/errors#RobloxErrorKind",
	"src/data/robloxValues#RobloxValue",
	"src/backend/http/options#SecretHeader",
	"kit/cloud/latency#ServiceName",
	"src/driver/monitoring#ServiceStatus",
	"src/driver/sessionEnd#SessionEndHandler",
	"src/driver/sessionEnd#SessionEndReason",
	"src/escrow/types#StockDefinition",
	"kit/cloud/datastore/stored-keys#StoredInfo",
	"kit/cloud/datastore/stored-keys#StoredKeys",
	"src/driver/options#StudioMode",
	"kit/api/host#Supplied",
	"kit/cloud/switches#Switches",
	"src/transaction/trade#TradeChange",
	"src/transaction/trade#TradeOptions",
	"src/dropIn/storeTypes#TradeProblem",
	"src/dropIn/storeTypes#Trader",
	"src/transaction/context#Transactable",
	"src/transaction/options#TransactionOutcome",
	"src/platform/user#UserLike",
	"src/util/diagnostics/warnings#WarningSeverity",
];

/** The pages of `docs/reference` by their file's name. */
export const PAGES: Readonly<Record<string, ReferencePage>> = {
	options: {
		title: "Driver options",
		summary: "what `DataDriver.new` takes",
		sections: { Options: [["src/driver/options#DriverOptions"]] },
	},
	driver: {
		title: "Driver",
		summary: "loading, finding, restoring and erasing profiles",
		sections: {
			Members: [["src/driver/dataDriver#DataDriver#new"], ["src/driver/dataDriver#DataDriver", "driver."]],
			"Load and peek options": [
				["src/driver/options#LoadOptions"],
				["src/driver/options#PeekOptions"],
				["src/driver/options#RestoreOptions"],
			],
			"Message options": [["src/driver/options#MessageOptions"]],
		},
	},
	profile: {
		title: "Profile",
		summary: "reading, changing and saving one player's data",
		sections: { Members: [["src/session/profile#Profile", "profile."]] },
	},
	lockless: {
		title: "Lockless profile",
		summary: "data that several servers change",
		sections: { Members: [["src/lockless/locklessProfile#LocklessProfile", "lockless."]] },
	},
	trades: {
		title: "Trades and transactions",
		summary: "`trade`, `transaction` and `editing`",
		sections: {
			Functions: [
				["src/transaction/trade#trade"],
				["src/transaction/transaction#transaction"],
				["src/editing/editing#editing"],
			],
			"Transaction context": [["src/transaction/context#TransactionContext", "ctx."]],
			"Transaction options": [["src/transaction/options#TransactionOptions"]],
		},
	},
	messages: {
		title: "Purchases and messages",
		summary: "`receipts`, `boundReceipts` and `message.send`",
		sections: {
			Purchases: [["src/receipts/receipts#receipts"], ["src/receipts/receipts#boundReceipts"]],
			"Receipt options": [["src/receipts/receipts#ReceiptOptions"]],
			Messages: [["src/message/message#Message", "message."]],
			"Message options": [["src/message/message#SendOptions"]],
		},
	},
	escrow: {
		title: "Escrows and limited items",
		summary: "`escrow` and `stock`",
		sections: {
			Escrows: [["src/escrow/escrow#escrow"], ["src/escrow/types#Escrow", "escrow."]],
			"Limited items": [["src/escrow/escrow#stock"], ["src/escrow/types#Stock", "stock."]],
		},
	},
	replication: {
		title: "Replication and leaderboards",
		summary: "`replicate`, `replica`, `replicas`, `leaderstats` and `leaderboard`",
		sections: {
			"On the server": [["src/replication/replicate#replicate"], ["src/replication/leaderstats#leaderstats"]],
			"Replication options": [["src/replication/replicate#ReplicateOptions"]],
			"On the client": [
				["src/client/replica#replica"],
				["src/client/replica#replicas"],
				["src/client/gallery#Replicas", "replicas."],
			],
			Leaderboards: [
				["src/leaderboard/leaderboard#leaderboard"],
				["src/leaderboard/leaderboard#Leaderboard", "board."],
			],
		},
	},
	storage: {
		title: "Values and backends",
		summary: "`toStored`, `fromStored`, `httpBackend` and `memoryBackend`",
		sections: {
			"Roblox values": [["src/data/robloxValues#toStored"], ["src/data/robloxValues#fromStored"]],
			Backends: [["src/backend/http/http#httpBackend"], ["src/backend/memory#memoryBackend"]],
			"HTTP options": [["src/backend/http/options#HttpOptions"]],
		},
	},
	switching: {
		title: "Imports and drop-ins",
		summary: "`fromProfileStore`, `fromLapis`, `fromDataStore2`, `TradeAsync` and `OnEscrow`",
		sections: {
			Imports: [
				["src/importers/fromProfileStore#fromProfileStore"],
				["src/importers/fromLapis#fromLapis"],
				["src/importers/fromDataStore2#fromDataStore2"],
			],
			"Import options": [
				["src/importers/legacyOptions#LegacyOptions"],
				["src/importers/fromDataStore2#DataStore2Options"],
			],
			"Drop-in additions": [
				["src/dropIn/storeTypes#StoreOfProfiles#TradeAsync", "store."],
				["src/dropIn/storeTypes#StoreOfProfiles#OnEscrow", "store."],
			],
		},
	},
	errors: {
		title: "Errors and monitoring",
		summary: "the fields of errors, `health`, `onWarning` and `onMetric`",
		sections: {
			Errors: [
				["src/errors#ErrorType"],
				["src/errors#BatonError#type", "error."],
				["src/errors#BatonError#message", "error."],
				["src/errors#ErrorDetails", "error."],
				["src/errors#LostChanges"],
			],
			Monitoring: [
				["src/driver/monitoring#health"],
				["src/driver/monitoring#onWarning"],
				["src/driver/monitoring#onMetric"],
			],
		},
	},
	kit: {
		title: "Test kit",
		summary: "the emulated cloud, its servers and their clients",
		sections: {
			Cloud: [["kit/api/cloud#Cloud#new"], ["kit/api/cloud#Cloud", "cloud."]],
			"Cloud options": [["kit/api/options#CloudOptions"]],
			Server: [["kit/api/cloud#GameServer", "server."]],
			"Server options": [["kit/api/options#GameServerOptions"]],
			Client: [["kit/api/cloud#Client", "client."]],
		},
	},
	chaos: {
		title: "Chaos",
		summary: "the chaos module, and what its actions and rules receive",
		sections: {
			"Chaos module": [["kit/chaos/chaos#Chaos"]],
			"Chaos actions": [["kit/chaos/chaos#ChaosPlayer", "player."]],
			"Chaos rules": [["kit/chaos/chaos#Calm", "calm."]],
		},
	},
	types: {
		title: "Types",
		summary: "the results, handlers and other named types that games use",
		sections: { "By name": TYPES.map((type) => [`${type}#*`]) },
	},
};

/** TypeScript signatures that replace a declaration which only the compiler can read. */
export const PLAIN_SIGNATURES: Readonly<Record<string, string>> = {
	editing: `// For trade:
editing(change: (a: Draft<T>, b: Draft<T>) => boolean, path?: EditPath)
// For driver.transaction:
editing(change: (all: Array<Draft<T>>) => boolean, path?: EditPath)
// For a message with the value M:
editing(change: (data: Draft<T>, message: M) => false | void, path?: EditPath)
// For a product:
editing(change: (data: Draft<T>, info: ReceiptInfo) => boolean, path?: EditPath)`,
};

/** The pages that the reference links to where a doc comment says `"Title" in the manual`, by that title. */
export const CITED_PAGES: Readonly<Record<string, string>> = {
	"Error types": "troubleshooting/errors.md",
	"Why a player is kicked": "troubleshooting/kicks.md",
};

/** The page or section with an example of each main call. */
export const EXAMPLES: Readonly<Record<string, string>> = {
	"driver.attach": "getting-started.md",
	"driver.lockless": "shared-keys.md#lockless-profiles",
	"lockless.queue": "shared-keys.md#lockless-profiles",
	"driver.message": "messages.md",
	"driver.profileOf": "getting-started.md#4-wait-until-the-data-has-loaded",
	"driver.observe": "recipes.md#offline-earnings",
	"driver.peek": "support.md#view-or-read-the-data-of-an-offline-player",
	"driver.restoreAt": "support.md#rollback",
	"driver.erase": "support.md#gdpr-erasure",
	"profile.onChanged": "editing.md#listen-for-changes",
	"profile.increment": "editing.md#one-field",
	"profile.set": "editing.md#one-field",
	"profile.edit": "editing.md",
	editing: "trades.md",
	trade: "trades.md",
	transaction: "transactions.md",
	receipts: "purchases.md",
	replicate: "getting-started.md#5-show-the-coins-and-pets",
	replica: "getting-started.md#5-show-the-coins-and-pets",
	replicas: "replication.md#for-everybody",
	leaderstats: "getting-started.md#5-show-the-coins-and-pets",
	leaderboard: "replication.md#global-leaderboards",
	escrow: "shared-keys.md#a-guild-bank",
	stock: "shared-keys.md#a-limited-drop",
	health: "outages.md#pause-trading-and-send-an-alert",
	onWarning: "outages.md#pause-trading-and-send-an-alert",
	toStored: "edits-in-depth.md#a-vector3-a-cframe-a-hotbar",
	fromProfileStore: "importing.md#from-profilestore-or-lapis",
	fromDataStore2: "importing.md#from-datastore2",
	httpBackend: "../server/record-server.md#start-it",
	"store.TradeAsync": "from-profilestore.md#trades",
	"ctx.send": "messages.md",
	"message.send": "messages.md",
	"cloud.startServer": "testing.md",
};
