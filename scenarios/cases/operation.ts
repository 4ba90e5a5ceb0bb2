/** What became of a case's trade, gift or rollback. `split` is a dupe or a loss, and must never happen. */
export interface Finding {
	readonly state: "neverBegan" | "whole" | "waits" | "failed" | "split";
	readonly text: string;
	/** True if the check has accounted for every coin, so that a smaller balance is no loss. */
	readonly coversCoins: boolean;
}

/** What the players have once they have rejoined. `D` is the type of their data. */
export interface Evidence<D> {
	/** Returns the data in a user's record. */
	readonly stored: (user: number) => D;
	/** Returns true if a message waits in a user's record. */
	readonly hasMail: (user: number) => boolean;
	/** The data of all players at one moment. Records are saved at different moments while their players go on. */
	readonly loaded: ReadonlyMap<number, D>;
	/** The coins in shared records, by their names. */
	readonly shared: ReadonlyMap<string, number>;
}

/** A case's check of the operation that it has begun. */
export type Judge<D> = (evidence: Evidence<D>) => Finding;

/** A figure that an operation changes: its value now, without the operation, and with it. */
export type Side = readonly [now: number, without: number, withIt: number];

/** Returns a finding whose check has compared every balance with what it should be. */
export function exactly(state: Finding["state"], text: string): Finding {
	return { state, text, coversCoins: state !== "split" };
}

/** Returns whether every side of an operation has its result, or none has. `what` names the operation. */
export function allOrNothing(what: string, sides: ReadonlyArray<Side>): Finding {
	const isShared = sides.size() > 1;
	if (sides.every(([now, , withIt]) => now === withIt))
		return exactly("whole", `The ${what} went through${isShared ? " for everyone" : ""}.`);
	if (sides.every(([now, without]) => now === without))
		return exactly(
			"failed",
			`The ${what} failed, and ${isShared ? "was undone for everyone" : "changed nothing"}.`,
		);
	return exactly("split", `The ${what} was split: something is duplicated or lost.`);
}

/**
 * Like {@link allOrNothing}, for an operation that sends `user` a message. `received` is that user's side, and `others`
 * are the sender's.
 */
export function sentTo(
	what: string,
	{ hasMail }: Pick<Evidence<unknown>, "hasMail">,
	user: number,
	received: Side,
	others: ReadonlyArray<Side> = [],
): Finding {
	const [now, without] = received;
	if (hasMail(user) && now === without && others.every(([paid, , withIt]) => paid === withIt))
		return exactly("waits", `The ${what} is stored, and waits for the next save of Player ${user}.`);
	const finding = allOrNothing(what, [received, ...others]);
	return finding.state === "whole" && others.isEmpty() ? exactly("whole", `The ${what} arrived once.`) : finding;
}
