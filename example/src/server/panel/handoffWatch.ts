import { onReceived, onSent } from "./messages";

/** Baton also polls the record, so a load can finish before the reply arrives. */
const LATE_REPLY_SECONDS = 5;

interface HandoffWatch {
	/** Returns the panel's lines for the request and the reply, with times since the watch began. Yields. */
	readonly describe: () => string;
	readonly stop: () => void;
}

/** Records this server's first request for the lock of `key`, and the holder's reply. */
export function watchHandoff(key: string): HandoffWatch {
	const startedAt = os.clock();
	const elapsed = (): string => "after %.1f s".format(os.clock() - startedAt);
	let request: string | undefined;
	let reply: string | undefined;
	const stops = [
		onSent("request", key, (topic) => (request ??= `sent to ${topic} ${elapsed()}`)),
		onReceived("reply", key, () => (reply ??= `received ${elapsed()}`)),
	];
	return {
		describe: () => {
			const deadline = os.clock() + LATE_REPLY_SECONDS;
			while (reply === undefined && os.clock() < deadline) task.wait(0.1);
			return `Request: ${request ?? "NOT SENT"}\nReply: ${reply ?? "NOT RECEIVED"}`;
		},
		stop: () => stops.forEach((stop) => stop()),
	};
}
