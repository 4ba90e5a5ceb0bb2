/** The field of stored data in which Baton keeps a player's open requests, as src/record/openRequests.ts has it. */
export const ENVELOPE = "CKEscrow";

export interface OpenRequest {
	readonly Name: string;
	readonly Order: unknown;
}

interface Enveloped {
	readonly [ENVELOPE]?: { readonly Open?: Readonly<Record<string, OpenRequest>> };
}

/** Stored data as the game sees them, and the requests that are stored with them. */
export function partsOf(stored: unknown): { readonly data: unknown; readonly open: ReadonlyArray<OpenRequest> } {
	if (!(stored instanceof Object) || !(ENVELOPE in stored)) return { data: stored, open: [] };
	const { [ENVELOPE]: envelope, ...data } = stored as Enveloped;
	return { data, open: Object.values(envelope?.Open ?? {}) };
}
