import { GenerationWriter } from "../../src/wal/generationWriter";
import { PeerTails } from "../../src/wal/peerTails";
import { TailSlots } from "../../src/wal/slots";
import { RuleMutant } from "./mutant";
import { classOf, replace } from "./seam";

/** Faults that show only while one service is down. */
export const outages: ReadonlyArray<RuleMutant> = [
	{
		name: "the log stops while MemoryStore fails",
		rules: ["T5.8"],
		breaks: (load) =>
			replace(
				classOf<GenerationWriter>(load, "src/wal/generationWriter", "GenerationWriter"),
				"canFailOver",
				() => () => false,
			),
	},
	{
		name: "a taker skips the spill beside a primary log in form 1",
		rules: ["T5.7"],
		breaks: (load) => {
			const { ok } = load("src/result") as typeof import("../../src/result");
			replace(
				classOf<PeerTails>(load, "src/wal/peerTails", "PeerTails"),
				"closeSpill",
				(close) => (peers, jobId, entry) =>
					typeIs(entry, "table") && entry.V === 1
						? ok({ isWhole: true, tails: { entry } })
						: close(peers, jobId, entry),
			);
		},
	},
	{
		name: "a generation that outgrows the primary log leaves its redo record out",
		rules: ["T1.5"],
		breaks: (load) =>
			replace(classOf<TailSlots>(load, "src/wal/slots", "TailSlots"), "generation", (generation) => (slots) => {
				if (generation(slots).bytes > 1000 * slots.players())
					for (const slot of slots.listed)
						if (slot.collected?.tail.N !== undefined)
							slot.collected = { tail: { ...slot.collected.tail, N: undefined }, bytes: 100 };
				return generation(slots);
			}),
	},
	{
		name: "a closing server logs a release whose data its log lacks",
		rules: ["T4a.6"],
		breaks: (load) =>
			replace(
				classOf<{ logRelease(): boolean }>(load, "src/session/sessionLock", "SessionLock"),
				"logRelease",
				(logRelease) => (lock) => {
					const { context } = (
						lock as unknown as { readonly host: { readonly context: { isClosing: boolean } } }
					).host;
					const { isClosing } = context;
					context.isClosing = false;
					const isReleaseLogged = logRelease(lock);
					context.isClosing = isClosing;
					return isReleaseLogged;
				},
			),
	},
];
