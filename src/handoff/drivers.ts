import { Metric } from "../util/metrics";

/** A driver, as handoff knows it. */
export interface HandoffDriver {
	/** The store's name, with `/` and its scope if it has one. */
	readonly name: string;
	/** If there is a scope: the store's name alone, which older servers send and expect. */
	readonly unscopedName?: string;
	/**
	 * Another server asks for a key; `token` is that of the lock it saw. `isForNobody`: no player has joined there. May
	 * yield.
	 */
	readonly onRequest: (key: string, requester: string, token: string | undefined, isForNobody: boolean) => void;
	/** Another server says that it no longer holds a key. */
	readonly onReply: (key: string) => void;
	/** The record of a key has new messages for the session with this lock. `requester` waits for them. May yield. */
	readonly onMessages?: (key: string, token: string, requester: string | undefined) => void;
	/** This server cannot beat: its locks must no longer say that it does. */
	readonly onSilent: () => void;
	/** This server beats again, and its locks may say so. */
	readonly onBack?: () => void;
	/** The tails of its profiles are about to be collected. Does not yield. */
	readonly onCollect?: () => void;
	/** Another server took this one for dead, so every lock has to be written anew. */
	readonly onTakenForDead?: () => void;
	/** Gets the figures that concern the whole server. Does not yield. */
	readonly metric?: Metric;
}

/** The drivers that have registered with a server's handoff. Nothing here yields. */
export class Drivers {
	/** Replaced and never changed, so a driver may register while they are walked. */
	public all: ReadonlyArray<HandoffDriver> = [];

	/** Replaces the driver of the same name. */
	public add(driver: HandoffDriver): void {
		this.all = [...this.all.filter((other) => other.name !== driver.name), driver];
	}

	public named(name: string): HandoffDriver | undefined {
		// The wrong scope's driver can do no harm: a request ends only the lock whose token it names.
		const { all } = this;
		return all.find((driver) => driver.name === name) ?? all.find((driver) => driver.unscopedName === name);
	}

	public tell(event: "onSilent" | "onBack" | "onCollect" | "onTakenForDead"): void {
		for (const driver of this.all) driver[event]?.();
	}
}
