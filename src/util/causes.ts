import { BatonError } from "../errors";

/** The last sentence of the error for a write that failed. */
export const MAY_BE_STORED = " The write may have been stored despite the error.";

/** The last sentence of the error for a request without a result. */
export const MAY_TAKE_EFFECT = " The request may have taken effect, or may still do so.";

/** How the sentences begin that tell a caller whether to repeat a call. */
const RETRY_ADVICE = ["Try again", "A later attempt", "A retry would"];

/**
 * Returns the text of `cause` for a message that gives its own advice. It leaves out whether to retry, which could
 * contradict that advice. Pure.
 */
export function reasonOf({ message }: BatonError): string {
	return RETRY_ADVICE.reduce((text, start) => text.gsub(`%. ${start}[^.]*`, "")[0], message);
}

/**
 * Returns the text of `cause` for the error of a call that is known to be aborted. It leaves out any doubt about a
 * single write, which no longer affects the outcome. Pure.
 */
export function abortReason(cause: BatonError): string {
	const { message } = cause.type === "unknown_outcome" ? (cause.cause ?? cause) : cause;
	return message.split(MAY_BE_STORED).join("").split(MAY_TAKE_EFFECT).join("");
}
