import { urlDecode } from "./encoding/urlEncode";

/** What a request for Baton's record server is about, from its address below `/records/`. Pure. */
export function partsOf(path: string): { store: string; scope: string; key: string; query: string } {
	const [place, query = ""] = path.split("?");
	const [store, scope, key] = place.split("/").map(urlDecode);
	return { store, scope, key, query };
}
