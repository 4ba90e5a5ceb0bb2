import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import ts from "typescript";
import { findBreaks } from "./breaks.ts";
import { type Declarations, declarationsOf, programOf } from "./declarations.ts";
import { checkOut, isInHistory, lackOf, type Release, RELEASES } from "../../../tools/lib/releases.ts";
import { fromRoot, root } from "../../../tools/lib/root.ts";

/** The interfaces that programs supply. */
const INPUTS =
	/Options$|^(TransactionConfig|Platform|Backend|Kernel.*|SchedulerLike|HandoffDriver|Legacy.*|Migration|SecretHeader|ErrorDetails|ReadRecord|RecordInfo|Answer|Chaos|DataSource|Fault|WebResponse)$/;

/** The handles that only Baton creates. A game may implement any other exported interface. */
const OUTPUTS = /^((Lockless|Service|Store)?Profile|ServiceStore|StoreOfProfiles|TransactionContext|ChaosPlayer)$/;

const ROLES = { inputs: INPUTS, outputs: OUTPUTS };

/** These gained required members in 0.4.0, whose programs now use them. The comparison with 7bb660d2 rejects any more. */
const SIGNALS = ["implements SignalConnection", "implements Subscribable"];

const EXCEPTIONS: Partial<Record<Release, ReadonlyArray<string>>> = {
	"0c1bb75": [
		// These have their former types only with `api: "0.1"`, which the specs and the released example check.
		"trade",
		"transaction",
		"DataDriver.transaction",
		"ErrorType",
		"all of ErrorType",
		// It grew in 70559e7.
		"all of SessionEndReason",
		// Its verdict has one more value, `givenUp`, which needs a claim that this release could not make.
		"Recovery.resolve",
		...SIGNALS,
	],
	"70559e7": SIGNALS,
	"47c3ce2": SIGNALS,
	"2e3cb52": SIGNALS,
};

const PACKAGES = [
	{ name: "baton", tsconfig: "tsconfig.json", entry: "src/index.ts", sources: ["src"], since: 0 },
	{
		name: "baton-kit",
		tsconfig: "kit/api/tsconfig.json",
		entry: "kit/api/index.ts",
		sources: ["src", "kit"],
		since: 1,
	},
	{
		name: "baton-server",
		tsconfig: "server/tsconfig.types.json",
		entry: "server/src/desk/index.ts",
		// Releases up to 0.8.0 have `admin` under another name.
		sources: ["."],
		since: 1,
	},
];

const todays = new Map<string, Declarations>();

/** Today's declarations of a package, made once. */
function todayOf(tsconfig: string, entry: string): Declarations {
	if (!todays.has(entry)) todays.set(entry, declarationsOf(fromRoot(tsconfig), root, entry));
	return todays.get(entry)!;
}

for (const { name, tsconfig, entry, sources, since } of PACKAGES) {
	for (const release of RELEASES.slice(since)) {
		test(`no name or signature of @rbxts/${name} has gone or narrowed since ${release}`, async (t) => {
			if (!(await isInHistory(release))) return t.skip(lackOf(release));
			const folder = fromRoot("build", "sources", release);
			await checkOut(release, sources, folder);
			const today = todayOf(tsconfig, entry);
			const breaks = findBreaks(declarationsOf(fromRoot(tsconfig), folder, entry), today, ROLES)
				.filter((each) => EXCEPTIONS[release]?.includes(each.name) !== true)
				.map((each) => `${each.name}: ${each.reason}`);
			assert.ok(breaks.length === 0, breaks.join("\n"));
		});
	}
}

/** The sorted names of the public members of a class or interface in `source`. */
function membersOf(source: string, name: string): Array<string> {
	const { statements } = ts.createSourceFile("source.ts", source, ts.ScriptTarget.Latest, true);
	const types = statements.filter((each) => ts.isClassDeclaration(each) || ts.isInterfaceDeclaration(each));
	return [...types.find((each) => each.name?.text === name)!.members]
		.flatMap((member): Array<ts.NamedDeclaration> =>
			ts.isConstructorDeclaration(member) ? member.parameters.filter((each) => each.modifiers) : [member],
		)
		.filter((member) => !(ts.getCombinedModifierFlags(member) & ts.ModifierFlags.Private))
		.map((member) => member.name!.getText())
		.sort();
}

test("the deprecated interfaces of Handoff have exactly the members that 7bb660d2 exposed", async (t) => {
	if (!(await isInHistory("7bb660d2"))) return t.skip(lackOf("7bb660d2"));
	const released = (path: string, name: string): Array<string> =>
		membersOf(execFileSync("git", ["show", `7bb660d2:src/${path}.ts`], { cwd: root, encoding: "utf8" }), name);
	const frozen = readFileSync(fromRoot("src", "handoff", "deprecated.ts"), "utf8");
	const expected = {
		ReleasedPresence: released("handoff/presence", "Presence"),
		ReleasedTails: [...released("tails/tails", "Tails"), ...released("tails/deprecated", "HandoffTails")].sort(),
		ReleasedPeers: released("tails/peerTails", "PeerTails"),
		ReleasedSweep: released("tails/sweep", "Sweep"),
		ReleasedRequestBox: released("handoff/requestBox", "RequestBox"),
		ReleasedLifeWatch: released("handoff/lifeWatch", "LifeWatch"),
	};
	for (const [name, members] of Object.entries(expected)) assert.deepEqual(membersOf(frozen, name), members, name);
});

const GAME = `import { Api01, BatonError, DataDriver, ErrorType, Result, trade, transaction } from "./index";
const options = { name: "Data", defaults: { coins: 0 } };
declare const report: (result: Result<unknown>) => void;`;

const EXHAUSTIVE = `declare const texts: Record<Released, string>;
const all: Record<ErrorType, string> = texts;
const each = (name: Released) => new BatonError(name, all[name]);
const textOf = (result: Result<unknown>) => result.success || texts[result.error.type];
const generic = <E extends BatonError>(problem: E) => texts[problem.type];
const named = <E extends BatonError>(problem: E): ErrorType => problem.type;
class Own extends BatonError { text(): string { return texts[this.type]; } }
const own: BatonError = new Own("busy", "");`;

const INFERRED = `const driver = new DataDriver({ ...options, api: "0.1" });
const profile = driver.load(1).unwrap();
const traded = trade(profile, profile, (a, b) => [a, b]);
const paid = transaction([profile], () => true);
const moved = driver.transaction([profile], (data) => data);
if (!traded.success && traded.error.type === "duplicate_id") report(traded);
if (!paid.success && paid.error.type === "tx_unknown") report(paid);
if (!moved.success && moved.error.type === "tx_aborted") report(moved);
report(traded);`;

/** What a game of a release has to add. */
const ADDED: Partial<Record<Release, string>> = {
	"0c1bb75": 'declare module "./index" { interface BatonError extends Api01 {} }',
};

for (const release of RELEASES) {
	test(`a game of ${release} can match its error types exhaustively`, async (t) => {
		if (!(await isInHistory(release))) return t.skip(lackOf(release));
		const { entry, files, options } = todayOf("tsconfig.json", "src/index.ts");
		const errors = execFileSync("git", ["show", `${release}:src/errors.ts`], { cwd: root, encoding: "utf8" });
		const released = `type Released =${/type (?:Default)?ErrorType =(?! ErrorTypeOf)([^;]+;)/.exec(errors)![1]}`;
		const path = entry.replace("index.d.ts", "game.ts");
		const game = [GAME, ADDED[release] ?? "", released, EXHAUSTIVE, INFERRED].join("\n");
		const program = programOf([path], { ...options, noUnusedLocals: false }, new Map([...files, [path, game]]));
		const problems = [path, ...files.keys()].flatMap((name) => {
			const file = program.getSourceFile(name);
			return file === undefined ? [] : program.getSemanticDiagnostics(file);
		});
		assert.ok(problems.length === 0, `${release}: ${ts.formatDiagnostics(problems, ts.createCompilerHost({}))}`);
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
