import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { findBreaks } from "./breaks.ts";
import { type Declarations, declarationsOf } from "./declarations.ts";
import { checkOut, hasLastRelease, LAST_RELEASE, RELEASE_MISSING } from "../../../tools/lib/releases.ts";
import { fromRoot, root } from "../../../tools/lib/root.ts";

/** The interfaces that programs supply. */
const INPUTS =
	/Options$|^(Platform|Backend|Kernel.*|SchedulerLike|HandoffDriver|Legacy.*|Migration|SecretHeader|ErrorDetails|ReadRecord|RecordInfo|Answer|Chaos|DataSource|Fault|WebResponse)$/;

/** The handles that only Baton creates. A game may implement any other exported interface. */
const OUTPUTS = /^((Lockless|Service|Store)?Profile|ServiceStore|StoreOfProfiles|TransactionContext|ChaosPlayer)$/;

const ROLES = { inputs: INPUTS, outputs: OUTPUTS };

const PACKAGES = [
	{ name: "baton", tsconfig: "tsconfig.json", entry: "src/index.ts" },
	{ name: "baton-kit", tsconfig: "kit/api/tsconfig.json", entry: "kit/api/index.ts" },
	{ name: "baton-server", tsconfig: "server/tsconfig.types.json", entry: "server/src/desk/index.ts" },
];

/** Whether Upgrading has the declaration of a break in code spans: both the type and the member, if it has one. */
function isInUpgrading(name: string): boolean {
	const spans = readFileSync(fromRoot("docs", "upgrading.md"), "utf8").match(/`[^`\n]+`/g) ?? [];
	const words = new Set(spans.flatMap((span) => span.split(/\W/)));
	const declaration = name.split(" ").at(-1)!;
	return declaration.split(".").every((word) => words.has(word));
}

for (const { name, tsconfig, entry } of PACKAGES) {
	test(`Upgrading names each declaration of @rbxts/${name} that has gone or narrowed since the last release`, async (t) => {
		if (!(await hasLastRelease())) return t.skip(RELEASE_MISSING);
		const folder = fromRoot("build", "sources", LAST_RELEASE);
		await checkOut(LAST_RELEASE, ["src", "kit", "admin", "server"], folder);
		const declared = (top: string): Declarations => declarationsOf(fromRoot(tsconfig), top, entry);
		const unexplained = findBreaks(declared(folder), declared(root), ROLES)
			.filter((each) => !isInUpgrading(each.name))
			.map((each) => `${each.name}: ${each.reason}`);
		assert.ok(unexplained.length === 0, unexplained.join("\n"));
	});
}

const SAMPLE = `export type Reason = "a" | "b";
export interface OpenOptions { name: string; wait?: number | boolean }
export interface Profile<T> { data: T; reason: Reason; save(key: string | number, force?: boolean): number }
export declare class Driver { private secret; constructor(options?: OpenOptions); static make(): Driver }
export declare function trade<T>(profile: Profile<T>): string;
export interface Connection { label?: string; disconnect(): void }
export interface Fields { set<D, K extends keyof D>(data: D, field: K): void }
`;

function brokenBy(text: string, replacement: string): string {
	const declare = (folder: string, source: string): Declarations => {
		const entry = fromRoot("build", folder, "index.d.ts").replaceAll("\\", "/");
		return {
			entry,
			files: new Map([[entry, source]]),
			options: { strict: true, types: [], lib: ["lib.es5.d.ts"] },
		};
	};
	assert.ok(SAMPLE.includes(text));
	const breaks = findBreaks(declare("was", SAMPLE), declare("now", SAMPLE.replace(text, replacement)), ROLES);
	return [...new Set(breaks.map(({ name }) => name))].join();
}

test("the comparison passes additions, and finds each kind of removal and narrowing", () => {
	const cases = [
		['"b"', '"b" | "c"', "all of Reason"],
		["name: string", "name?: string; more?: number", ""],
		["data: T", "data: T; edit(): void", ""],
		["force?: boolean", "force?: boolean | string, more?: number", ""],
		["private secret", "private other", ""],
		["function trade", "function swap", "trade"],
		["): string", "): string | undefined", "trade"],
		[' | "b"', "", "Reason"],
		["wait?", "waits?", "OpenOptions"],
		["number | boolean", "number", "OpenOptions"],
		["name: string", "name: string; more: number", "OpenOptions"],
		["data: T", "data?: T", "Profile.data"],
		["reason: Reason;", "", "Profile,Profile.reason"],
		["string | number", "string", "Profile.save"],
		[", force?: boolean", "", "Profile.save"],
		["force?", "force", "Profile.save"],
		["field: K", "field: K, value: D[K]", "Fields.set"],
		["disconnect(): void", "disconnect(): void; Destroy?(): void", ""],
		["disconnect(): void", "disconnect(): void; Destroy(): void", "implements Connection"],
		["label?", "label", "implements Connection"],
		["Connection {", "Connection extends Fields {", "implements Connection"],
		["options?", "options", "new Driver"],
		["static make", "static create", "Driver.make"],
	] as const;
	for (const [text, replacement, broken] of cases)
		assert.equal(brokenBy(text, replacement), broken, `${text} to ${replacement}`);
});
