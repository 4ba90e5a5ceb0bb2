// The parts of the core that the drop-in may import. This is not a public API.
export { cachedKeysOf } from "../backend/cachedKeys";
export { UpdateAnswer } from "../backend/dataStore";
export { checkKey, checkName, CLOCK_KEY, DEFAULT_SCOPE } from "../backend/limits";
export { robloxErrorKind } from "../backend/robloxErrors";
export { jsonBytes, LARGE_BYTES } from "../backend/throughput";
export { Waiting } from "../backend/timeouts";
export { MAX_DEPTH } from "../data/check/sizeInfo";
export { stepTo, tooDeep, unstorable } from "../data/check/unstorable";
export { draftOf, Sources, tryFold } from "../data/fold";
export { LargeTables } from "../data/largeTables";
export { removedDefaults } from "../data/migrations";
export { escapeNumber, escapeOdd, escapeText, GAP, readsAsMarker, unescapeOdd } from "../data/oddValues";
export { reportEarlyReturn } from "../data/slips";
export { BatonError, ErrorType, signed } from "../errors";
export { Carrier, carriersOf, Post } from "../message/carrier";
export { refuseLateSend } from "../message/lateSend";
export { Binding, Envelope } from "../message/messenger";
export { KeyInfo, Platform, Store, TransformReturn, VersionInfo, VersionPages } from "../platform/platform";
export { gameDataIn, OpenRequests, requestsIn, withRequests } from "../record/openRequests";
export { Carried } from "../record/payload";
export { withId } from "../record/transactionIds";
export { StoredMessage } from "../record/types";
export { MARKER_STORE } from "../recovery/markerStore";
export { err, ok, Result } from "../result";
export { Cooldown } from "../session/cooldown";
export { earlierChangesOf } from "../session/earlierChanges";
export { Extras, tableWatchOf } from "../session/extras";
export { LateChanges } from "../session/finalScan";
export { hasPost, POST_ID_LENGTH, withoutPost, withPost, withUpdates } from "../sharing/boundPosts";
export { BoundPost, GlobalUpdate, GlobalUpdates, SessionTag, TIMES } from "../sharing/format";
export {
	hasCommit,
	holderOf,
	isClosed,
	isForeign,
	RawRecord,
	recordOf,
	updatesOf,
	withFields,
	withoutSession,
	withPostedSince,
	withTemplate,
	withWholeLists,
} from "../sharing/rawRecord";
export { dataStoreLogUsersOf, isLogStore } from "../tails/logStore";
export { NESTED_CURE } from "../transaction/whileReserved";
export { checkColon, checkDot } from "../util/callStyle";
export { Changes } from "../util/changes";
export { addReachable, Checkpoint } from "../util/checkpoint";
export { followOutside, runOutside, stayOutside } from "../util/deciding";
export { errorText } from "../util/errorText";
export { currentRun, findRun, FunctionRun, repairIfTimedOut, Role, runFunction, running } from "../util/functionRun";
export { deferRestartable, runRestartable } from "../util/restartable";
export { MAX_TIMEOUTS, runSteps, scriptTimeoutsOf, unwrapEnding, withCleanup } from "../util/scriptTimeouts";
export { gameCallsOf } from "../util/gameCalls";
export { gameLine, noteCallSite } from "../util/gameLine";
export { Ran, valueOf } from "../util/noYield";
export { Operation, retried } from "../util/operation";
export { inOwnThread } from "../util/ownThread";
export { deliverPending } from "../util/pendingEvents";
export { perPlatform } from "../util/perPlatform";
export { doubling, pauseAfter } from "../util/retry";
export { sameData } from "../util/sameData";
export { Signal, SignalConnection } from "../util/signal";
export { DAY_SECONDS, HEARTBEAT, WINDOW_SECONDS } from "../util/timing";
export { isUtf8, repairedUtf8 } from "../util/utf8";
export { Waiter } from "../util/waiter";
export { WarningCode } from "../util/warningCodes";
export { logWarning, Subject, warnOnce } from "../util/warnings";
export { Worker } from "../util/worker";
export { collectsOf, onServerClosing, useScanner } from "./frontServer";
export { FrontSession } from "./frontSession";
export { FrontStore, Rewritten, MAX_DATA_BYTES } from "./frontStore";
export { TableChange, tradeTables } from "./frontTrade";
