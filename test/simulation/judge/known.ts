import { Court } from "./court";
import { Alarm } from "./edit";

/** A fault of Baton that is not mended yet. The search counts its alarms, and goes on. */
export interface KnownFault {
	readonly name: string;
	readonly is: (alarm: Alarm, court: Court) => boolean;
}

/** Each has a scene in `known.spec.ts`, which fails once the fault no longer occurs. */
export const KNOWN_FAULTS: ReadonlyArray<KnownFault> = [
	{
		name: "a running commit parts a drop-in's data from a driver's",
		is: ({ rule, edit, later, server, at }, { commits }) =>
			rule === "ahead" &&
			edit!.terms.isDropIn === true &&
			later!.terms.isDropIn !== true &&
			later!.terms.kind !== "message" &&
			!commits.during(server, at, edit!.at).isEmpty(),
	},
	{
		name: "a message gets ahead of the changes before it",
		is: ({ rule, later }) => rule === "ahead" && later!.terms.kind === "message",
	},
	{
		name: "a server that closes in a stuck commit drops the edits on top",
		is: ({ rule, server, at, edit }, court) => {
			const { closingAt = math.huge, ofStores, freezes } = court.holdsOf(server);
			const isStuck = [...ofStores, ...freezes].some((hold) => hold.from <= at && hold.until >= (edit?.at ?? 0));
			return rule === "dropped" && closingAt <= at && isStuck;
		},
	},
];
