import { DataDriver } from "../../../src/driver/dataDriver";
import { Message } from "../../../src/message/message";
import { isWallet } from "../oracle/oracle";
import { Holdings } from "./holdings";
import type { Letter } from "../oracle/messageChecker";
import type { Lobby } from "./lobby";

/** The errors that a send may return even without faults. */
const EVEN_IN_CALM = ["profile_closed", "inbox_full"];

/** Defines the game's one message, called a letter, on a driver. */
export function letterOf(driver: DataDriver<Holdings>): Message<number> {
	return driver.message("letter", (data, id: number) => ({ ...data, letters: [...data.letters, id] }));
}

/** Sends one server's messages, and checks that the results are true. */
export class MessageActions {
	public constructor(private readonly lobby: Lobby) {}

	/** Returns the message of the driver that stores this key. */
	public messageTo(key: string): Message<number> {
		const { letter, guildLetter } = this.lobby;
		return isWallet(key) ? letter! : guildLetter!;
	}

	/** Sends a new message without an id. Yields. */
	public send(key: string, waitSeconds: number): void {
		const { server, rules } = this.lobby;
		this.post(rules.oracle.letters.begin({ key, server, isPlain: true }), waitSeconds);
	}

	/** Sends a message with an id. Other servers may send it too, but it must be applied only once. Yields. */
	public sendAgain(letter: Letter): void {
		this.post(letter, 0);
	}

	private post(letter: Letter, waitSeconds: number): void {
		const { oracle } = this.lobby.rules;
		const { id, key, isPlain } = letter;
		const options = isPlain ? { waitSeconds } : { id: `letter ${id}` };
		const sent = this.messageTo(key).send(key, id, options);
		if (sent.success) return oracle.letters.tell(letter, "sent", sent.value === "applied");
		const { error: cause } = sent;
		oracle.count(`letter ${cause.type}`);
		this.lobby.expectCalm(key, cause, EVEN_IN_CALM);
		const isKnown = isPlain && cause.type !== "unknown_outcome";
		// A message with an id never counts as failed, since another server may have sent it too.
		if (isKnown) oracle.letters.tell(letter, "failed");
		else if (letter.told !== "sent") oracle.letters.tell(letter, "unknown");
	}
}
