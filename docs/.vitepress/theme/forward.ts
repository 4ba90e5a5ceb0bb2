import { movedSectionsOf } from "../moved";

/** Takes a reader who has come for a section that has moved to its new place. */
export function followMovedSection(): void {
	const page = /([\w-]+)(?:\.html)?$/.exec(location.pathname)?.[1];
	const link = page === undefined ? undefined : movedSectionsOf(page)[location.hash];
	if (link !== undefined) location.replace(link);
}
