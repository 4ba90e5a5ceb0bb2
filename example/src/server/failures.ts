import type { BatonError } from "@rbxts/baton";

export const NOT_LOADED = "Your data is not loaded";

/** Returns the text that a player sees for an error. Its message names keys and stores, so only the log gets that. */
export function explain(failure: BatonError): string {
	if (failure.type === "busy") return "Another trade or purchase is being saved. Try again in a moment.";
	warn(failure.message);
	// This trade can still commit, so the player must not be told to repeat it.
	if (failure.type === "undecided") return "The trade is not confirmed yet. It will either complete or be undone.";
	return "That did not work. Please try again.";
}
