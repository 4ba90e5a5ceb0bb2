import { createHash, randomBytes, timingSafeEqual } from "node:crypto";
import { existsSync, writeFileSync } from "node:fs";
import { readText, UsageError } from "./input.js";

export interface Tokens {
	/** The token that grants full read and write access. */
	readonly token: string;
	/** A second token with full access, for clients that have not switched to `token` yet. */
	readonly previousToken?: string;
	readonly readToken?: string;
	/** The file that was made for a new token, if any. */
	readonly newTokenFile?: string;
}

type Role = "write" | "previous" | "read";
type TokenFiles = Partial<Record<"token-file" | "previous-token-file" | "read-token-file", string>>;

export const TOKEN_FILE = "baton.token";
const MIN_LENGTH = 20;

function checked(source: string, text: string): string {
	const token = text.trim();
	if (token.length >= MIN_LENGTH && /^[\x20-\x7E]+$/.test(token)) return token;
	throw new UsageError(`the token in ${source} must be one line of at least ${MIN_LENGTH} random ASCII characters`);
}

function fromFile(path: string): string {
	// Lines above the token may be comments.
	return checked(
		path,
		readText(path)
			.trim()
			.replace(/^(#.*\n\s*)+/, ""),
	);
}

/**
 * Returns the tokens of the environment, or else of the files. Without any, a new one goes into `baton.token`. Throws a
 * `UsageError`.
 */
export function readTokens(files: TokenFiles, env: NodeJS.ProcessEnv): Tokens {
	const optional = (name: string, file: string | undefined): string | undefined => {
		const text = env[name] ?? "";
		if (text !== "") return checked(name, text);
		return file === undefined ? undefined : fromFile(file);
	};
	const previousToken = optional("BATON_PREVIOUS_TOKEN", files["previous-token-file"]);
	const readToken = optional("BATON_READ_TOKEN", files["read-token-file"]);
	const [given, file] = [env.BATON_TOKEN, files["token-file"]];
	const isNew = given === undefined && file === undefined && !existsSync(TOKEN_FILE);
	if (isNew) writeFileSync(TOKEN_FILE, `${randomBytes(32).toString("base64url")}\n`, { mode: 0o600, flag: "wx" });
	const token = given === undefined ? fromFile(file ?? TOKEN_FILE) : checked("BATON_TOKEN", given);
	if (readToken !== undefined && [token, previousToken].includes(readToken)) {
		throw new UsageError("the read-only token is the same as a token that can write. Give it a different value");
	}
	return { token, previousToken, readToken, newTokenFile: isNew ? TOKEN_FILE : undefined };
}

function digest(text: string): Buffer {
	return createHash("sha256").update(text).digest();
}

/** Returns a function that maps an Authorization header to its token's role. */
export function roleReader({ token, previousToken, readToken }: Tokens): (header?: string) => Role | undefined {
	const known = Object.entries({ write: token, previous: previousToken, read: readToken }).flatMap(([role, text]) =>
		text === undefined ? [] : [{ role: role as Role, wanted: digest(`Bearer ${text}`) }],
	);
	return (header = "") => {
		// Digests have one length, so the time of the comparison tells nothing about the token.
		const given = digest(header);
		return known.find(({ wanted }) => timingSafeEqual(given, wanted))?.role;
	};
}
