import { StoredMessage } from "../record/types";
import { perPlatform } from "../util/perPlatform";
import { Binding, Envelope } from "./messenger";

/** Stores the messages of transactions in one store's records. `Messenger` documents the methods. */
export interface Carrier {
	/** The store's name and scope, by which a message kept in its sender's record names its destination. */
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

/** A server's carriers, by store name and scope. */
export const carriersOf = perPlatform(() => new Map<string, Carrier>());
