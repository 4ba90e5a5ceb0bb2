import { HttpSecret } from "../../../src/platform/platform";

/** The secrets' values, which are hidden from scripts. Only the emulated HttpService reads them. */
const texts = new WeakMap<object, string>();

/** An opaque `Secret`, which does not reveal its value when printed. */
class EmulatedSecret implements HttpSecret {
	public constructor(text: string) {
		texts.set(this, text);
	}

	public AddPrefix(prefix: string): HttpSecret {
		return new EmulatedSecret(prefix + revealSecret(this));
	}

	public AddSuffix(suffix: string): HttpSecret {
		return new EmulatedSecret(revealSecret(this) + suffix);
	}

	public toString(): string {
		return "Secret";
	}
}

export function createSecret(text: string): HttpSecret {
	return new EmulatedSecret(text);
}

/** The text of a secret, or a plain text itself. */
export function revealSecret(value: string | HttpSecret): string {
	return typeIs(value, "string")
		? value
		: (texts.get(value) ?? error("Expected a string or a Secret. Get a Secret from HttpService:GetSecret.", 2));
}
