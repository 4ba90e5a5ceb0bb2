import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { generateEntryPages } from "../../../tools/docs/entryPages.ts";
import { filesBelow, fromRoot } from "../../../tools/lib/root.ts";

const read = (file: string): string => readFileSync(fromRoot(file), "utf8").replaceAll("\r\n", "\n");

// The generator throws for an entry without a cause or a fix.
void test("the pages of error types, kicks and warnings are up to date", () => {
	for (const [page, text] of generateEntryPages())
		assert.ok(read(page) === text, `Run npm run docs -- --write: ${page}`);
});

void test("every sentence in the source of the kicks is a heading of their page", () => {
	const texts = read("src/driver/sessionEnd.ts").match(/"[A-Z][^"\n]*[.!?]"/g) ?? [];
	const headings = read("docs/troubleshooting/kicks.md").match(/(?<=^### ).*/gm) ?? [];
	assert.ok(texts.length > 0);
	assert.deepEqual(texts.toSorted(), headings.toSorted());
});

void test("no kick bypasses the documented texts", () => {
	const kicks = filesBelow("src", ".ts").flatMap((file) =>
		(read(file).match(/\.Kick\b[^;\n]*/g) ?? []).map((call) => `${file}: ${call}`),
	);
	assert.deepEqual(kicks.toSorted(), [
		// This `message` has the type `KickMessage`.
		"src/driver/playerSessions.ts: .Kick(message)",
		"src/dropIn/scannedSession.ts: .Kick(SESSION_END_MESSAGES.server_froze)",
	]);
});
