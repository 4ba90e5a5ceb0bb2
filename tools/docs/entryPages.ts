import { errorTypesPage } from "./errorTypes.ts";
import { kicksPage } from "./kicks.ts";
import { warningsPage } from "./warnings.ts";

/** Returns the text of the pages of error types, kicks and warnings, by their paths in the repository. */
export function generateEntryPages(): ReadonlyMap<string, string> {
	return new Map([
		["docs/troubleshooting/errors.md", errorTypesPage()],
		["docs/troubleshooting/kicks.md", kicksPage()],
		["docs/warnings.md", warningsPage()],
	]);
}
