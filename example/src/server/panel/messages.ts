import { t } from "@rbxts/t";

/** A handoff has two messages. Each names the player's key in `K`, and its kind in `T`. */
const KINDS = { request: "Q", reply: "R" };
const isHandoffMessage = t.interface({ T: t.string, K: t.string });

type Listener = (topic: string, message: unknown) => void;
const sent = new Set<Listener>();
const received = new Set<Listener>();

function reporter(listeners: Set<Listener>): Listener {
	return (topic, message) => listeners.forEach((listener) => listener(topic, message));
}

function subscriber(listeners: Set<Listener>) {
	return (kind: keyof typeof KINDS, key: string, callback: (topic: string) => void): (() => void) => {
		const listener: Listener = (topic, message) => {
			if (isHandoffMessage(message) && message.T === KINDS[kind] && message.K === key) callback(topic);
		};
		listeners.add(listener);
		return () => listeners.delete(listener);
	};
}

/** The platform calls these for each message that Roblox has accepted or delivered. */
export const reportSent = reporter(sent);
export const reportReceived = reporter(received);

/** These listen for one kind of message about a key, and return a function that stops listening. */
export const onSent = subscriber(sent);
export const onReceived = subscriber(received);
