import { urlDecode } from "./encoding/urlEncode";

/** Parses the part of a record server URL after `/records/`. Pure. */
export function partsOf(path: string): { store: string; scope: string; key: string; query: string } {
	const [place, query = ""] = path.split("?");
	const [store, scope, key] = place.split("/").map(urlDecode);
	return { store, scope, key, query };
}
