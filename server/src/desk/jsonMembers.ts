/** One field of a JSON object, with its name and value as raw JSON text. */
export interface Member {
	readonly name: string;
	readonly value: string;
}

/** Returns where the string that opens at `from` closes. */
export function endOfString(text: string, from: number): number {
	let at = from + 1;
	while (at < text.length && text[at] !== '"') at += text[at] === "\\" ? 2 : 1;
	return at;
}

/** Returns the fields of a JSON object, without decoding them. Any other value has none. */
export function membersOf(text: string): Array<Member> {
	const members: Array<Member> = [];
	if (!text.startsWith("{")) return members;
	let [depth, from, colon] = [0, 1, 0];
	for (let at = 1; at < text.length; at++) {
		const char = text[at];
		if (char === '"') at = endOfString(text, at);
		else if (char === "{" || char === "[") depth += 1;
		else if (depth > 0) depth -= Number(char === "}" || char === "]");
		else if (char === ":") colon = at;
		else if ((char === "," || char === "}") && colon > from) {
			members.push({ name: text.slice(from, colon).trim(), value: text.slice(colon + 1, at).trim() });
			from = at + 1;
		}
	}
	return members;
}

/** Joins fields into an object's JSON, without the braces. */
export function textOfMembers(members: ReadonlyArray<Member>): string {
	return members.map(({ name, value }) => `${name}:${value}`).join();
}

/** Maps the raw field values of a JSON object. Returns any other JSON unchanged. */
export function mapMembers(text: string, valueOf: (member: Member) => string): string {
	const members = membersOf(text).map((member) => ({ ...member, value: valueOf(member) }));
	return members.length > 0 ? `{${textOfMembers(members)}}` : text;
}
