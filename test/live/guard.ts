import { DataStoreService, Players, Workspace } from "@rbxts/services";
import { Platform } from "../../src/platform/platform";
import { MARKER_STORE } from "../../src/recovery/markerStore";
import { STORE_NAME, UNWRITTEN_STORE } from "./checkStore";

/** The attribute of Workspace that lets the check run in any experience. */
const ANYWAY = "RunAnyway";
const AGAIN = "Then press Play again.";
const HOW_TO_FORCE = `Use an empty test experience. To run the check here nevertheless, tick the attribute ${ANYWAY} in the properties of Workspace, and press Play again.`;

function holds(text: string, words: ReadonlyArray<string>): boolean {
	const lower = text.lower();
	return words.some((word) => lower.find(word, 1, true)[0] !== undefined);
}

/** The drop-in reads a key of the markers' store, to see whether Studio has access. */
const TOLERATED = [STORE_NAME, UNWRITTEN_STORE, MARKER_STORE];

/** Lists the data stores, up to the first page with one that is not the check's. Yields, and throws. */
export function listStores(): { readonly others: Array<string>; readonly hasOwn: boolean } {
	const pages = DataStoreService.ListDataStoresAsync();
	let hasOwn = false;
	for (;;) {
		const names = (pages.GetCurrentPage() as Array<DataStoreInfo>).map((each) => each.DataStoreName);
		hasOwn ||= names.includes(STORE_NAME);
		const others = names.filter((name) => !TOLERATED.includes(name));
		if (others.size() > 0 || pages.IsFinished) return { others, hasOwn };
		pages.AdvanceToNextPageAsync();
	}
}

/** Why the check must not run here, and what to do, for whoever pressed Play; undefined where it may run. Yields. */
export function reasonNotToRun(): string | undefined {
	const [fine, found] = pcall(() => listStores().others);
	if (!fine) {
		const text = tostring(found);
		if (holds(text, ["publish"])) {
			return `This place is not published, so it has no data stores. In Studio: File > Publish to Roblox, as a new experience. ${AGAIN}`;
		}
		if (holds(text, ["403", "studioaccess", "api access"])) {
			return `Studio may not use this experience's data stores. In Studio: File > Experience Settings > Security > Enable Studio Access to API Services. ${AGAIN}`;
		}
		return `The data stores do not answer: ${text}. Try again later.`;
	}
	if (Workspace.GetAttribute(ANYWAY) === true) return undefined;
	if (found.size() > 0) return `This experience has other data stores: ${found.join(", ")}. ${HOW_TO_FORCE}`;
	const others = Players.GetPlayers().size() - 1;
	return others > 0 ? `There are ${others} other players on this server. ${HOW_TO_FORCE}` : undefined;
}

/** Which of the services that Baton's servers find each other by does not answer, and why. Yields. */
export function silentService({ memoryStores, messaging }: Platform): string | undefined {
	const [hasMemory, memoryCause] = pcall(() => memoryStores.GetHashMap(STORE_NAME).GetAsync("probe"));
	if (!hasMemory) return `MemoryStoreService does not answer: ${memoryCause}`;
	const [hasMessages, messageCause] = pcall(() => messaging.PublishAsync(STORE_NAME, "probe"));
	return hasMessages ? undefined : `MessagingService does not answer: ${messageCause}`;
}
