/** The only cases in which a life may break a rule. Each is a bug of an original library, or a limit in the manual. */
export const EXEMPTIONS = {
	// Sessions.
	originalSave: "an original library's session outlived an erasure, and saved over the next one on its server",
	adopted: "a driver that could not reach the record resumed its own unreleased session, which lacks later changes",

	// Messages and receipts.
	originalOverwrite: "the original library's overwrite left a driver's message waiting",
	originalIds: "the original library forgot a send's id",
	returnedUpdate: "OverwriteAsync brought back a global update, which a restore does not remove",
	redirected: "a restore left a message waiting that its data includes, after the admin CLI had redirected it",
	replacedUpdate: "OverwriteAsync dropped a global update, on the original library or after the ids had restarted",
	importedUpdate: "restoreAt imported a record, and rolled back the messages that the import had applied",
	appliedByHolder: "a restore rolled back a waiting message that the lock's holder had applied",
	rolledBack: "a restore or overwrite dropped a message that an operator had rolled back before",
	unreadUpdate: "a message for a handler waits, and the game has no handlers any more",
	erasedId: "a receipt or send was not repeated, because an erasure had removed its id",
	driverReceipt: "a receipt that a driver had seen was not passed to another API",

	// Logged edits.
	unreadLog: "an original library, the admin CLI or a driver without handoff took the lock, and lost a logged edit",
	expiredLog: "a logged edit was lost, because its log had expired",
	failedLog: "a logged edit was lost, because its log could not be read",
	erasedLog: "a logged edit was lost, because an erasure had begun",
	lateEdit: "an edit was logged after Steal or an overwrite had begun, and was lost",
} as const;

export type Exemption = (typeof EXEMPTIONS)[keyof typeof EXEMPTIONS];
