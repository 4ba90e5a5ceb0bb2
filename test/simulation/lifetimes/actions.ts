import { Outcome } from "./api";
import { Deployment } from "./deployments";

export type ActionKind = "edit" | "save" | "buy" | "trade" | "mail" | "send" | "deposit" | "overwrite";

/** Something that a player or an operator has done. It leaves its id in the data of each of its users. */
export interface Action {
	readonly id: string;
	readonly kind: ActionKind;
	/** For a message, the last one is its recipient. */
	readonly users: ReadonlyArray<number>;
	/** For each user: how often an operator had replaced their data when the action began. */
	readonly epochs: ReadonlyArray<number>;
	/** Whether it began on a driver, whose messages and purchases the other APIs do not read. */
	readonly isOnDriver: boolean;
	outcome: Outcome;
	/** Why the action may be applied twice. */
	mayRepeat?: string;
}

/** Returns the user who gets the action's message, if it has one. */
export function recipientOf(action: Action | undefined): number | undefined {
	return action?.kind === "mail" || action?.kind === "send" ? action.users[action.users.size() - 1] : undefined;
}

/** The only cases in which a life may break a rule. Each is a bug of the last release, or a limit in the manual. */
export const EXEMPTIONS = {
	oldRestore: "the last release's restore or overwrite forgot what its data includes",
	oldReceipt: "the last release's driver got a drop-in's receipt",
	originalOverwrite: "the original library's overwrite left a driver's message waiting",
	returnedUpdate: "OverwriteAsync brought back a global update, which a restore does not remove",
	replacedUpdate: "OverwriteAsync dropped a global update, on the original library or after the ids had restarted",
	unreadUpdate: "a driver with migrations does not read messages for handlers",
} as const;

/** Returns why an action may be applied again after this deployment has stored data that includes it. */
export function excuseOf({ kind, isLastRelease }: Deployment): string | undefined {
	if (kind === "original") return EXEMPTIONS.originalOverwrite;
	return isLastRelease ? EXEMPTIONS.oldRestore : undefined;
}
