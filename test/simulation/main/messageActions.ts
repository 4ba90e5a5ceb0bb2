import { DataDriver } from "../../../src/driver/dataDriver";
import { Message } from "../../../src/message/message";
import { isWallet } from "../oracle/oracle";
import { Holdings } from "./holdings";
import type { Letter } from "../oracle/messageChecker";
import type { Lobby } from "./lobby";

/** What sending answers even where nothing goes wrong. */
const EVEN_IN_CALM = ["profile_closed", "inbox_full"];

/** Defines the message that a letter is, as every server of the game does. */
export function letterOf(driver: DataDriver<Holdings>): Message<number> {
	return driver.message("letter", (data, id: number) => ({ ...data, letters: [...data.letters, id] }));
}

/** The letters that one simulated server sends, and whether what it is told of them is true. */
export class MessageActions {
	public constructor(private readonly lobby: Lobby) {}

	/** The message that reaches a key. */
	public messageTo(key: string): Message<number> {
		const { letter, guildLetter } = this.lobby;
		return isWallet(key) ? letter! : guildLetter!;
	}

	/** Sends a letter once. Yields. */
	public send(key: string, waitSeconds: number): void {
		const { server, rules } = this.lobby;
		this.post(rules.oracle.letters.begin({ key, server, isPlain: true }), waitSeconds);
	}

	/** Sends a letter that other servers may send as well, and that counts once all the same. Yields. */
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
		// Another server may have sent the same one.
		if (isKnown) oracle.letters.tell(letter, "failed");
		else if (letter.told !== "sent") oracle.letters.tell(letter, "unknown");
	}
}
