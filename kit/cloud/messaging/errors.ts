import { FailureKind } from "../requests";

/**
 * MessagingService's errors. They are undocumented: the length errors were measured, and the others only resemble what
 * games have reported. No code may depend on their wording.
 */
export const messagingErrors = {
	topicLength: "MessagingService: Topic cannot be empty, and cannot be more than 80 characters.",
	messageSize: "MessagingService: Cannot publish, data exceeded 1kb",
	messageForm: "MessagingService: Unable to convert the message to JSON.",
	publishRate: "MessagingService: Too many PublishAsync requests. Try sending fewer requests.",
	subscribeRate: "MessagingService: Too many SubscribeAsync requests. Try sending fewer requests.",
	subscriptions: "MessagingService: The server has reached its limit of subscriptions.",
	unpublished: "MessagingService: You must publish this place to use MessagingService.",
	disconnected: "MessagingService: Service disconnected",
};

const failures: Record<FailureKind, string> = {
	failed: "MessagingService: Internal error.",
	answerLost: "MessagingService: Request timed out.",
	throttled: messagingErrors.publishRate,
	unreachable: messagingErrors.disconnected,
};

/** Returns the error message for an injected or network failure. */
export function messagingFailure(kind: FailureKind): string {
	return failures[kind];
}
