import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { GAP, hasWords, isQuoteOf, quotedIn, warningsIn } from "../docs/warnings.ts";
import { filesBelow, fromRoot } from "../lib/root.ts";

const PAGE = "docs/troubleshooting.md";

/** A file for each call of `warn` whose text the source does not tell. The page describes these in prose. */
const PASSED_ON = [
	"src/dropIn/records.ts",
	"src/dropIn/records.ts",
	"src/dropIn/trade.ts",
	"src/dropIn/trade.ts",
	"src/escrow/clerk.ts",
	"src/platform/roblox.ts",
	"src/util/parallel.ts",
];

const warnings = warningsIn(filesBelow("src", ".ts").map((file) => fromRoot(file)));
const worded = warnings.filter(({ text }) => hasWords(text));
const section = /^## Warnings\r?$(.*?)^## /ms.exec(readFileSync(fromRoot(PAGE), "utf8"))![1]!;
const quotes = quotedIn(section);

void test("every warning of the library is quoted whole in the manual", () => {
	const missing = worded.filter(({ text }) => !quotes.some((quote) => isQuoteOf(text, quote)));
	const lines = missing.map(({ place, text }) => `From ${place}:\n> \`${text}\``);
	const advice = `Add these lines to ${PAGE}, under "Warnings". Name each ${GAP}, as in <key>, and write the cause and the cure below.`;
	assert.ok(missing.length === 0, [advice, ...lines].join("\n\n"));
});

void test("the manual quotes no warning that the library has lost", () => {
	const stale = quotes.filter((quote) => !worded.some(({ text }) => isQuoteOf(text, quote)));
	assert.ok(stale.length === 0, [`Remove or reword these in ${PAGE}:`, ...stale].join("\n\n"));
});

void test("the warnings that only pass on a text are known", () => {
	const places = warnings.map(({ place }) => place).filter((place) => !worded.some((each) => each.place === place));
	const advice = `These calls have no words of their own: ${places.join(", ")}. Describe a new one in ${PAGE}, and update PASSED_ON.`;
	assert.deepEqual(places.map((place) => place.split(":")[0]).sort(), PASSED_ON, advice);
});

void test("a warning is read through constants, conditions, functions and parameters", (context) => {
	const folder = mkdtempSync(join(tmpdir(), "baton-warnings-"));
	context.after(() => rmSync(folder, { recursive: true }));
	const source = `
		const TEXTS = { a: "is full", b: "is gone" } as const;
		function named(key) { return \`key "\${key}"\`; }
		function tell(text) { platform.warn(text); }
		function ask(report) { report?.("asked in vain"); }
		tell(signed(named(some.key) + " " + TEXTS[some.kind]));
		platform.warn(some.isLate ? "late" : new BatonError("busy", \`early by \${some.seconds} s\`).message);
		ask(platform.warn);`;
	writeFileSync(join(folder, "a.ts"), source);
	assert.deepEqual(
		warningsIn([join(folder, "a.ts")]).map(({ text }) => text),
		[`Baton: key "${GAP}" is full`, `Baton: key "${GAP}" is gone`, "asked in vain", "late", `early by ${GAP} s`],
	);
});

void test("a quote has to be whole", () => {
	const text = `Baton: "${GAP}" is full (really). Empty it`;
	assert.ok(isQuoteOf(text, 'Baton: "<key>" is full (really). Empty it'));
	assert.ok(!isQuoteOf(text, 'Baton: "<key>" is full (really).'));
});

void test("the manual has the first sentence of every kick, and the warning of an escrow between two realms", () => {
	const read = (file: string): string => readFileSync(fromRoot(file), "utf8");
	const kicks = [...read("src/driver/sessionEnd.ts").matchAll(/"(Your? [^."]*)\./g)].map((match) => match[1]!);
	const realms = /`(Baton: the escrow .*)` \+\s*`(.*)`;/.exec(read("src/escrow/escrowErrors.ts"))!;
	const parts = `${realms[1]!}${realms[2]!}`.split(/\$\{.*?\}/);
	assert.ok(kicks.length > 0);
	assert.deepEqual(
		[...kicks, ...parts].filter((text) => !read(PAGE).includes(text)),
		[],
	);
});
