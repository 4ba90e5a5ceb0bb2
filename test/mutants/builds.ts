import { Server } from "../../kit/cloud/server";
import { Library } from "../../src/dropIn/library";
import { Autosave, AutosaveOptions } from "../../src/session/writes/autosave";
import { RuleMutant } from "./mutant";
import { all, classOf, isRecord, onPlatforms, onTransforms, replace } from "./seam";

/** Faults that lose play only in long sessions, or only with the drop-in. */
export const builds: ReadonlyArray<RuleMutant> = [
	{
		name: "the drop-in never scans between saves",
		rules: ["T1.3"],
		breaks: (load) => {
			const maker = classOf<{ new: (...args: Array<unknown>) => Library }>(load, "src/dropIn/library", "Library");
			const make = maker.new;
			maker.new = (...args) => {
				const library = make(...args);
				library.constants.SCAN_BETWEEN_SAVES = 0;
				return library;
			};
		},
	},
	{
		name: "there are no autosaves at periods of a minute or more",
		rules: ["T3.4"],
		breaks: (load) =>
			replace(
				classOf<Autosave>(load, "src/session/writes/autosave", "Autosave"),
				"add",
				(add) => (autosave, profile) => {
					const { periodSeconds } = (autosave as unknown as { readonly options: AutosaveOptions }).options;
					if (periodSeconds < 60) add(autosave, profile);
				},
			),
	},
	{
		name: "a tail with over 7 s of play is read, and dropped",
		rules: ["T4.3"],
		breaks: (load) => {
			const servers = new Map<string, Server>();
			const notesServers = onPlatforms(({ jobId }, server) => servers.set(jobId, server));
			const dropsTails = onTransforms((transform, { platform }) => (value, info) => {
				const [wanted, userIds, metadata] = transform(value, info);
				const holder = isRecord(value) ? servers.get(value.Lock?.JobId ?? "") : undefined;
				if (
					!isRecord(value) ||
					!isRecord(wanted) ||
					holder?.endedAt === undefined ||
					holder.jobId === platform.jobId
				)
					return $tuple(wanted, userIds, metadata);
				const { world, endedAt } = holder;
				const unsaved = world.cloudTime() - info!.UpdatedTime / 1000 - (world.now() - endedAt);
				const isTaken = wanted.Lock?.JobId !== holder.jobId;
				const isPlain =
					value.Pending === undefined &&
					value.Meta.PendingTransaction === undefined &&
					value.Meta.Inbox === undefined;
				return $tuple(
					isTaken && isPlain && unsaved > 7 ? { ...wanted, Data: value.Data } : wanted,
					userIds,
					metadata,
				);
			});
			all(notesServers, dropsTails)(load);
		},
	},
];
