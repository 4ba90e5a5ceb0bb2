/** `HttpService:UrlEncode`: every byte that is no letter or digit becomes `%XX`, the dot too. */
export function urlEncode(text: string): string {
	const [encoded] = string.gsub(text, "[^%w]", (char: string) => string.format("%%%02X", string.byte(char)[0]));
	return encoded;
}

/** The inverse of `urlEncode`. */
export function urlDecode(text: string): string {
	const [plain] = string.gsub(text, "%%(%x%x)", (digits: string) => string.char(tonumber(digits, 16)!));
	return plain;
}
