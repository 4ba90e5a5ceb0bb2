import { withBase } from "vitepress";
import { movedSectionsOf } from "../moved";

/** Redirects a link to a section that has moved. */
export function followMovedSection(): void {
	const root = withBase("/");
	const page = location.pathname.slice(root.length).replace(/\.html$/, "");
	const link = movedSectionsOf(page)[location.hash];
	if (link !== undefined) location.replace(new URL(link, location.origin + root));
}
