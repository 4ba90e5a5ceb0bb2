import { StoredMessage } from "../record/types";
import { perPlatform } from "../util/perPlatform";
import { Binding, Envelope } from "./messenger";

/** Stores the messages of transactions in one store's records. `Messenger` documents the methods. */
export interface Carrier {
	/** Its name in a kept message, on every server. */
	readonly place: string;
	readonly context: { readonly isClosing: boolean };
	bind(envelope: Envelope, tx: string, again?: StoredMessage, canKeep?: () => boolean): Binding;
	settle(key: string, message: StoredMessage, isCommitted: boolean): boolean;
	leave(key: string, message: StoredMessage): void;
}

/** A message, and what takes it to its recipient. */
export interface Post {
	readonly messenger: Carrier;
	readonly envelope: Envelope;
}

/** The carriers of a server, by their place. */
export const carriersOf = perPlatform(() => new Map<string, Carrier>());
