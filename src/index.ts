export {
	Answer,
	Backend,
	BackendTraits,
	Change,
	KeyPage,
	ReadRecord,
	RecordInfo,
	RecordVersion,
	Transform,
} from "./backend/backend";
export { BackendContext, BackendFactory } from "./backend/factory";
export { httpBackend } from "./backend/http/http";
export { HttpOptions, SecretHeader } from "./backend/http/options";
export { memoryBackend } from "./backend/memory";
export { MemoryRecords } from "./backend/memoryRecords";
export { MemoryDriver, MemoryDriverOptions, MemoryRead, MemorySet } from "./handoff/memoryDriver";
export { MessageDriver, MessageDriverOptions, Subscription } from "./handoff/messageDriver";
export { Job, JobOptions, JobPriority, Scheduler, SchedulerLike, SchedulerOptions } from "./util/scheduler";
export { DataDriver, trade, transaction } from "./compat";
export { Api01, TradeResult, TransactionConfig } from "./compat/types01";
export { Draft, editing, EditPath } from "./session/editing";
export { FieldOf, NumberFieldOf } from "./session/fields";
export { ErasureTemplate } from "./driver/erase";
export { Health, health, onMetric, onWarning, ServiceStatus } from "./driver/monitoring";
export { Kernel, KernelEvents, KernelSessions, plainKernel } from "./driver/kernel";
export { ProfileObserver } from "./driver/observers";
export { DriverOptions, LoadOptions, PeekOptions, Starter, StudioMode } from "./driver/options";
export { Profile } from "./session/profile";
export { SessionEndHandler, SessionEndReason } from "./driver/sessionEnd";
export { BatonError, ErrorDetails, ErrorType, LockHolder, LostChanges, RobloxErrorKind } from "./errors";
export { HandoffDriver } from "./handoff/drivers";
export { Handoff } from "./handoff/handoff";
export { HandoffOptions } from "./handoff/serverParts";
export { PresenceReading, PresenceStore } from "./handoff/presence";
export { Leaderboard, leaderboard, LeaderboardOptions } from "./leaderboard/leaderboard";
export { RankedUser } from "./leaderboard/boardStore";
export { DataStore2Options, fromDataStore2 } from "./legacy/fromDataStore2";
export { fromLapis } from "./legacy/fromLapis";
export { LegacyOptions } from "./legacy/legacyOptions";
export { fromProfileStore, ProfileExtras } from "./legacy/fromProfileStore";
export { LocklessProfile } from "./lockless/locklessProfile";
export { Message, SendOptions } from "./message/message";
export { Platform } from "./platform/platform";
export { robloxPlatform } from "./platform/roblox";
export { UserLike } from "./platform/user";
export { boundReceipts, ReceiptHandler, ReceiptHandlers, ReceiptOptions, receipts } from "./receipts/receipts";
export { DeepReadonly } from "./data/deepReadonly";
export { ImportLegacy, LegacyFormat, LegacyKeyInfo, LegacyLock, LegacyRecord } from "./legacy/importLegacy";
export { Migration } from "./data/migrations";
export { fromStored, RobloxValue, Stored, toStored } from "./data/robloxValues";
export { leaderstats, LeaderstatsOptions } from "./replication/leaderstats";
export { replicate, ReplicateOptions } from "./replication/replicate";
export { Err, Ok, Result, err, ok } from "./result";
export { Journal, JournalEntry, JournalState } from "./recovery/journal";
export { Recovery, RecoveryReason } from "./recovery/recovery";
export { TradeChange, TradeOptions } from "./transaction/trade";
export { TransactionOptions } from "./transaction/options";
export { TransactionOutcome } from "./transaction/options";
export { Transactable, TransactionContext, TransactionProfile } from "./transaction/context";
export { BatonConnection, BatonSignal, Signal, SignalConnection, Subscribable } from "./util/signal";
export { BatonWarning, WarningSeverity } from "./util/warnings";
export { MetricHandler } from "./util/metrics";
export { escrow, stock } from "./escrow/escrow";
export {
	Escrow,
	EscrowDefinition,
	EscrowOutcome,
	EscrowPlayers,
	EscrowProfile,
	Stock,
	StockDefinition,
} from "./escrow/types";
export { ProfileService, ProfileStore } from "./dropIn";
export { ProfileSignal } from "./dropIn/emitter";
export {
	GlobalUpdateData,
	ProfileServiceModule,
	ServiceGlobalUpdates,
	ServiceMetaData,
	ServiceProfile,
	ServiceSignal,
	ServiceStore,
	ServiceVersionQuery,
} from "./dropIn/serviceTypes";
export {
	ProfileStoreModule,
	StoreOfProfiles,
	StoreProfile,
	StoreVersionQuery,
	TradeProblem,
} from "./dropIn/storeTypes";
