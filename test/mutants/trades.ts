import { Store } from "../../src/platform/platform";
import { Journal } from "../../src/recovery/journal";
import { RuleMutant } from "./mutant";
import { drivers, throwsNothing } from "./game";
import { onLostAnswers, onStores, replace, seesRecord, writesRecord } from "./seam";

function isJournal(value: unknown): value is Journal {
	return typeIs(value, "table") && (value as Partial<Journal>).Kind === "CKTransaction";
}

/** Removes a key as soon as a value that `isOver` was written there. */
export function removesAtOnce(store: Store, isOver: (value: unknown) => boolean): void {
	replace(store, "UpdateAsync", (update) => (handle, key, transform) => {
		const [value, info] = update(handle, key, transform);
		if (isOver(value)) pcall(() => handle.RemoveAsync(key));
		return $tuple(value, info);
	});
}

/** Rules 5.1 to 5.8: trades. */
export const trades: ReadonlyArray<RuleMutant> = [
	{
		name: "misuse of trade is answered and not thrown",
		rules: ["5.1"],
		scriptedOnly: "no game misuses the API",
		breaks: throwsNothing("src/transaction/trade", "trade"),
	},
	{
		name: "a prepare stores the data of the last save",
		rules: ["5.2"],
		breaks: writesRecord((wanted, before) => {
			const isPrepare = wanted.Meta.PendingTransaction !== undefined && before !== undefined;
			return isPrepare ? { ...wanted, Data: before.Data } : wanted;
		}),
	},
	{
		name: "a refused journal is forgotten",
		rules: ["5.3"],
		breaks: writesRecord((wanted) => ({ ...wanted, Meta: { ...wanted.Meta, RefusedTransaction: undefined } })),
	},
	{
		name: "a trade's journal goes with its decision",
		rules: ["5.4"],
		breaks: onStores((store) => {
			removesAtOnce(store, (value) => isJournal(value) && value.State !== "Preparing");
		}),
	},
	{
		name: "a decision makes a journal anew that is gone",
		rules: ["5.5"],
		breaks: onStores((store) => {
			const journals = new Map<string, Journal>();
			replace(store, "UpdateAsync", (update) => (handle, key, transform) => {
				const [value, info] = update(handle, key, (stored, storedInfo) =>
					transform(stored ?? journals.get(key), storedInfo),
				);
				if (isJournal(value)) journals.set(key, { ...value, State: "Preparing" });
				return $tuple(value, info);
			});
		}),
	},
	{
		name: "a journal does not tell which try has made it",
		rules: ["5.5"],
		scriptedOnly:
			"needs a late journal of a frozen server whose trade others have recovered: one seed in thousands",
		breaks: (load) => {
			const module = load("src/recovery/journal") as Writable<typeof import("../../src/recovery/journal")>;
			module.commitJournal = (value, { Token }) => module.decideJournal(value, Token, "Committed");
		},
	},
	{
		name: "recovery leaves the lock that it passed",
		rules: ["5.6"],
		breaks: writesRecord((wanted, before, { platform }) => {
			const isSettled =
				before?.Meta.PendingTransaction !== undefined && wanted.Meta.PendingTransaction === undefined;
			const isForeign = before?.Lock !== undefined && before.Lock.JobId !== platform.jobId;
			return isSettled && isForeign && wanted.Lock === undefined ? { ...wanted, Lock: before.Lock } : wanted;
		}),
	},
	{
		name: "a trade whose decision was not answered is said to be aborted",
		rules: ["5.7"],
		breaks: onLostAnswers((wanted, transform) => {
			if (!isJournal(wanted) || wanted.State !== "Committed") return undefined;
			transform({ ...wanted, State: "Aborted" }, undefined);
			return wanted;
		}),
	},
	{
		name: "a trade whose journal is lost is dropped without a word of an operator",
		rules: ["5.8"],
		scriptedOnly: "only an operator removes a journal that is needed",
		breaks: (load) => {
			const pointers = new Map<string, string>();
			seesRecord((record, { key }) => {
				const { PendingTransaction } = record.Meta;
				if (PendingTransaction !== undefined) pointers.set(key, PendingTransaction.Token);
				return record;
			})(load);
			replace(drivers(load), "load", (original) => (driver, key, options) => {
				const answer = original(driver, key, options);
				if (answer.success || answer.error.message.find("journal is missing")[0] === undefined) return answer;
				return original(driver, key, { ...options, abandonTransaction: pointers.get(key as string) });
			});
		},
	},
];
