import { LastLook } from "../../src/dropIn/scans/lastLook";
import { Scanner } from "../../src/dropIn/scans/scanner";
import { ScannedSession } from "../../src/dropIn/scannedSession";
import { SizeGuard } from "../../src/dropIn/scans/sizeGuard";
import { Snapshots } from "../../src/dropIn/scans/snapshots";
import { DropInWait } from "../../src/dropIn/core/dropInWait";
import { StoreAdapter, ViewedRecord } from "../../src/dropIn/core/storeAdapter";
import { Handoff } from "../../src/handoff/handoff";
import { RequestBox } from "../../src/handoff/requestBox";
import { FinalScan } from "../../src/session/writes/finalScan";
import { SessionCore } from "../../src/session/sessionCore";
import { ForeignWait } from "../../src/shareWith/foreignWait";
import { Coordinator } from "../../src/transaction/coordinator";
import { Load, RuleMutant } from "./mutant";
import { classOf, replace } from "./seam";

const waits = (load: Load) => classOf<ForeignWait>(load, "src/shareWith/foreignWait", "ForeignWait");
const snapshots = (load: Load) => classOf<Snapshots>(load, "src/dropIn/scans/snapshots", "Snapshots");
const sessions = (load: Load) => classOf<ScannedSession>(load, "src/dropIn/scannedSession", "ScannedSession");

/** ProfileStore's and ProfileService's API on Baton. */
export const dropIn: ReadonlyArray<RuleMutant> = [
	{
		name: "TradeAsync gives up like a commit without edits on top",
		rules: ["E12"],
		breaks: (load) =>
			replace(
				classOf<Coordinator>(load, "src/transaction/coordinator", "Coordinator"),
				"run",
				(run) => (each) => run(each),
			),
	},
	{
		name: "TradeAsync scans only its participants",
		rules: ["E12"],
		breaks: (load) =>
			replace(classOf<Scanner>(load, "src/dropIn/scans/scanner", "Scanner"), "runNow", () => () => {}),
	},
	{
		name: "the tables of a failed trade are scanned",
		rules: ["E12"],
		breaks: (load) => {
			replace(
				classOf<SessionCore<object>>(load, "src/session/sessionCore", "SessionCore"),
				"hasDroppedEdits",
				() => () => false,
			);
			replace(sessions(load), "abandon", (abandon) => (session) => {
				session.dropOutcome();
				session.scan(0);
				session.commit();
				abandon(session);
			});
		},
	},
	{
		name: "a write takes no final scan",
		rules: ["S26"],
		breaks: (load) =>
			replace(classOf<FinalScan>(load, "src/session/writes/finalScan", "FinalScan"), "plan", () => () => {}),
	},
	{
		name: "the drop-in never falls back",
		rules: ["S27"],
		breaks: (load) =>
			replace(
				classOf<DropInWait>(load, "src/dropIn/core/dropInWait", "DropInWait"),
				"evidence",
				() => () => undefined,
			),
	},
	{
		name: "the drop-in takes a lock from a server that beats",
		rules: ["S27"],
		breaks: (load) =>
			replace(classOf<Handoff>(load, "src/handoff/handoff", "Handoff"), "isAlive", () => () => false),
	},
	{
		name: "a save that has gone through without late changes is the last",
		rules: ["S26"],
		breaks: (load) =>
			replace(
				classOf<FinalScan>(load, "src/session/writes/finalScan", "FinalScan"),
				"takeDebt",
				() => () => false,
			),
	},
	{
		name: "a holder is asked by messages alone",
		rules: ["S27"],
		breaks: (load) =>
			replace(classOf<RequestBox>(load, "src/handoff/requestBox", "RequestBox"), "leave", () => () => {}),
	},
	{
		name: "a view lacks the tail",
		rules: ["S28"],
		breaks: (load) =>
			replace(
				classOf<StoreAdapter>(load, "src/dropIn/core/storeAdapter", "StoreAdapter"),
				"view",
				(view) => (store) => view(store, "none"),
			),
	},
	{
		name: "a log that cannot be read counts as empty",
		rules: ["S28"],
		breaks: (load) =>
			replace(
				classOf<StoreAdapter>(load, "src/dropIn/core/storeAdapter", "StoreAdapter"),
				"view",
				(view) => (store, key) => {
					const viewed = view(store, key);
					if (viewed.success && viewed.value !== undefined)
						(viewed.value as Writable<ViewedRecord>).isPartial = false;
					return viewed;
				},
			),
	},
	{
		name: "an overwrite ignores what a driver has paid since its view",
		rules: ["S28"],
		breaks: (load) => {
			const ids = load("src/repair/idsAndInbox") as Writable<typeof import("../../src/repair/idsAndInbox")>;
			ids.isPaidSince = () => false;
		},
	},
	{
		name: "an overwrite takes every session for an earlier one",
		rules: ["S28"],
		breaks: (load) =>
			replace(
				classOf<StoreAdapter>(load, "src/dropIn/core/storeAdapter", "StoreAdapter"),
				"now",
				() => () => math.huge,
			),
	},
	{
		name: "a record forgets who has posted to it",
		rules: ["S28"],
		breaks: (load) =>
			replace(
				classOf<StoreAdapter>(load, "src/dropIn/core/storeAdapter", "StoreAdapter"),
				"rewrite",
				(rewrite) => (store, key, change, waiting) =>
					rewrite(store, key, (record) => change({ ...record, CKPosted: undefined }), waiting),
			),
	},
	{
		name: "a load does not wait for its own server's release",
		rules: ["S29"],
		breaks: (load) =>
			replace(sessions(load), "awaitRelease", () => (session) => {
				(session as unknown as { context: { onClosed: () => void } }).context.onClosed();
				return true;
			}),
	},
	{
		name: "a load takes a record that a newer one has asked for",
		rules: ["S30"],
		breaks: (load) => replace(waits(load), "laterAsker", () => () => undefined),
	},
	{
		name: "a load asks for the session of a newer one",
		rules: ["S30"],
		breaks: (load) => replace(waits(load), "waitsFor", () => () => true),
	},
	{
		name: "a scan that spans frames takes no last look",
		rules: ["S33"],
		scriptedOnly: "no scan of the search spans frames",
		breaks: (load) =>
			replace(sessions(load), "scan", (scan) => (session, pass, look) => {
				if (look?.least === undefined) scan(session, pass, look);
			}),
	},
	{
		name: "a last look skims a profile that has a newer snapshot",
		rules: ["S33"],
		scriptedOnly: "no scan of the search spans frames",
		breaks: (load) => {
			const looks = classOf<LastLook>(load, "src/dropIn/scans/lastLook", "LastLook");
			replace(looks, "keep", (keep) => (look, owner, _snapshot, tables) => keep(look, owner, owner, tables));
			replace(looks, "tablesOf", (tablesOf) => (look, owner) => tablesOf(look, owner, owner));
		},
	},
	{
		name: "one oversized value stops all saves",
		rules: ["S34"],
		scriptedOnly: "only the differential game has that much data",
		breaks: (load) =>
			replace(
				classOf<SizeGuard>(load, "src/dropIn/scans/sizeGuard", "SizeGuard"),
				"fit",
				() => (_guard, data) => data,
			),
	},
	{
		name: "a trade is saved without its oversized value",
		rules: ["S34"],
		scriptedOnly: "no trade of the search's games is over 4 MB",
		breaks: (load) => replace(snapshots(load), "isPartial", () => () => false),
	},
	{
		name: "an undone trade's values count as the last good ones",
		rules: ["S34"],
		scriptedOnly: "no trade of the search's games is over 4 MB",
		breaks: (load) => replace(snapshots(load), "checkpoint", () => () => () => {}),
	},
];
