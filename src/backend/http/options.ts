import { checkOptions, isNumber, mustBe, Rules } from "../../util/options";

/** A header whose value is one of the experience's secrets. Your code never sees the value. */
export interface SecretHeader {
	/** The name of the header, such as `Authorization`. */
	readonly name: string;
	/** The secret's name in the experience's settings, as `HttpService:GetSecret` takes it. */
	readonly secret: string;
	/** Text to put before the secret, such as `Bearer ` including the space. */
	readonly prefix?: string;
}

/** The options of `httpBackend`. */
export interface HttpOptions {
	/** The base URL. A record is at `<url>/<store>/<scope>/<key>`, with each part percent-encoded. */
	readonly url: string;
	/** Headers to send with every request. For credentials, use `secretHeader`. */
	readonly headers?: Readonly<Record<string, string>>;
	readonly secretHeader?: SecretHeader;
	/** Seconds to wait for a response. Default: 15. */
	readonly timeoutSeconds?: number;
	/** The number of times to retry a failed request. Default: 2. */
	readonly retries?: number;
	/** Seconds before the first retry. The delay doubles with each retry. Default: 0.5. */
	readonly retrySeconds?: number;
	/** Whether the API can delete records and list keys, which `driver.erase` requires. Default: false. */
	readonly remove?: boolean;
	/**
	 * Whether the API is Baton's record server (`@rbxts/baton-server`), which also supports `driver.erase`,
	 * `driver.listVersions` and `driver.restoreAt`. Default: false.
	 */
	readonly recordServer?: boolean;
}

/** Headers that carry credentials. */
const SECRET_HEADERS = new Set(["authorization", "proxy-authorization", "cookie", "x-api-key", "api-key"]);
/** Headers that the backend itself sets. */
const OWN_HEADERS = new Set(["if-match", "if-none-match", "content-type"]);

const notNegative = isNumber("0 or more", (value) => value >= 0);

const RULES: Rules<HttpOptions> = {
	url: (url) =>
		typeIs(url, "string") && url.match("^https?://.")[0] !== undefined
			? undefined
			: `must begin with http:// or https://, not "${url}"`,
	headers: (headers) => {
		if (!typeIs(headers, "table")) return "must be a table";
		for (const [name] of headers as Map<string, string>) {
			if (SECRET_HEADERS.has(name.lower()))
				return `must not contain ${name}, which carries a secret; use the option secretHeader instead`;
			if (OWN_HEADERS.has(name.lower())) return `must not contain ${name}, which the backend sets itself`;
		}
		return undefined;
	},
	secretHeader: mustBe("a table with the header's name and the secret's name", (value) => {
		return typeIs(value, "table") && (value as SecretHeader).name !== "" && (value as SecretHeader).secret !== "";
	}),
	timeoutSeconds: isNumber("above 0", (value) => value > 0),
	retries: notNegative,
	retrySeconds: notNegative,
	// Whatever is not `true` counts as off.
	remove: () => undefined,
	recordServer: () => undefined,
};

/** Throws at the caller of `httpBackend` if an option is invalid. */
export function checkHttpOptions(options: HttpOptions): void {
	checkOptions("httpBackend", options, RULES, 3);
	if (options.url === undefined) error('Baton: httpBackend needs the option "url"', 3);
}
