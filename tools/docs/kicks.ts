import { entryText, pageText } from "./entryText.ts";
import { type Entry, readTables } from "./sourceEntries.ts";

const SOURCE = "src/driver/sessionEnd.ts";

const HEAD = `# Why a player is kicked

A driver kicks a player whose data it cannot load or can no longer save. Each \`reason\` below is followed by the text that the player sees. To show your own text, pass [\`onSessionEnd\`](../reference/options.md#onsessionend), which gets both.`;

/** Returns the kicks of each reason. The `value` of a kick is its text. */
export function readKicks(): Map<string, Array<Entry>> {
	const tables = new Map(readTables(SOURCE).map(({ name, entries }) => [name, entries]));
	const kicks = new Map(tables.get("SESSION_END_MESSAGES")!.map((kick) => [kick.name, [kick]]));
	kicks.get("load_failed")!.push(...tables.get("LOAD_FAILED_MESSAGES")!);
	return kicks;
}

/** Returns the page of kicks. Each text is a heading, because a player reports the text and never sees the reason. */
export function kicksPage(): string {
	const parts = [...readKicks()].flatMap(([reason, kicks]) => [
		`## \`${reason}\``,
		...kicks.map((kick) => entryText(`### "${kick.value}"`, kick)),
	]);
	return pageText(SOURCE, [HEAD, ...parts]);
}
