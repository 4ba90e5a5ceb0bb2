import assert from "node:assert/strict";
import { test } from "node:test";
import ts from "typescript";
import { fromRoot } from "../../../tools/lib/root.ts";

const isSnippet = (path: string): boolean => /\/src\/snippet\d+\.ts$/.test(path);

/** For each of these sources, what does not compile in it, as if each were a file of the package. */
function problemsOf(sources: ReadonlyArray<string>): Array<Array<string>> {
	const config = ts.readConfigFile(fromRoot("tsconfig.json"), (path) => ts.sys.readFile(path));
	const { options } = ts.parseJsonConfigFileContent(config.config, ts.sys, fromRoot());
	const settings = { ...options, noEmit: true, incremental: false, tsBuildInfoFile: undefined };
	const host = ts.createCompilerHost(settings);
	const plain = ts.createCompilerHost(settings);
	const textOf = (path: string): string => sources[Number(/(\d+)\.ts$/.exec(path)?.[1])] ?? "";
	host.fileExists = (path) => isSnippet(path) || plain.fileExists(path);
	host.readFile = (path) => (isSnippet(path) ? textOf(path) : plain.readFile(path));
	host.getSourceFile = (path, target) =>
		isSnippet(path) ? ts.createSourceFile(path, textOf(path), target) : plain.getSourceFile(path, target);
	const paths = sources.map((_, index) => fromRoot("src", `snippet${index}.ts`));
	const program = ts.createProgram(paths, settings, host);
	return paths.map((_, index) => {
		const file = program.getSourceFiles().find(({ fileName }) => fileName.endsWith(`/src/snippet${index}.ts`));
		assert.ok(file, "the snippet is part of the program");
		return [...program.getSyntacticDiagnostics(file), ...program.getSemanticDiagnostics(file)].map((problem) =>
			ts.flattenDiagnosticMessageText(problem.messageText, "\n"),
		);
	});
}

/** A snippet with a driver and a profile of `{ coins, bag: { items, names } }`. */
function withProfile(statements: string): string {
	return `
		import { DataDriver, Profile } from "./index";
		interface Data { coins: number; bag: { items: Array<string>; owner?: { name: string } }; scores: Map<string, number> }
		declare const profile: Profile<Data>;
		declare const driver: DataDriver<Data>;
		declare const player: Player;
		export declare const { fromProfileStore, fromLapis, fromDataStore2, transaction }: typeof import("./index");
		${statements}
		export {};
	`;
}

/** These compile. */
const RIGHT = `
	export const mockOf05: Pick<import("./index").ProfileStoreModule, "SetConstant"> = {
		SetConstant: (name: string, value: number) => print(name, value),
	};
	mockOf05.SetConstant("LOG_STORE", "dataStore");
	export const coins: number = profile.data.coins;
	export const first: string = profile.data.bag.items[0];
	profile.update((data) => ({ ...data, coins: data.coins + 1 }));
	profile.update((data) => ({ ...data, bag: { ...data.bag, items: [...data.bag.items, "sword"] } }));
	profile.increment("coins", 1);
	profile.set("bag", profile.data.bag);
	profile.set("bag", { items: ["sword"] });
	driver.lockless("key").unwrap().increment("coins", 1);
	export const narrowed = <T extends { coins: number }>(any: Profile<T>): Profile<{ coins: number }> => any;
	const loaded = driver.load("key");
	if (loaded.success) loaded.value.update((data) => data);
	const inferred = new DataDriver({ name: "N", defaults: { coins: 0, list: new Array<number>() } });
	export const list: ReadonlyArray<number> | undefined = inferred.profileOf(player)?.data.list;
	const adopting = new DataDriver({ name: "N", defaults: { coins: 0 }, importLegacy: (value) => (value === 1 ? { coins: 1 } : undefined) });
	const moving = new DataDriver({ name: "N", defaults: { coins: 0 }, importLegacy: fromLapis((data) => data as { coins: number }) });
	const late = new DataDriver({ name: "N", defaults: { coins: 0 }, importLegacy: fromDataStore2("M", (value) => value as { coins: number }) });
	export const coinsOf: number | undefined = (adopting ?? moving ?? late).profileOf(player)?.data.coins;
`;

/** Each of these changes data that are readonly. */
const CHANGES = [
	"profile.data.coins += 1;",
	"profile.data.coins = 5;",
	"profile.data.coins++;",
	"profile.data = profile.data;",
	'profile.data.bag.items[0] = "sword";',
	'profile.data.bag.items.push("sword");',
	'profile.data.bag.owner!.name = "me";',
	'profile.data.scores.set("a", 1);',
	"profile.update((data) => { data.coins += 1; return data; });",
	'profile.update((data) => { data.bag.items.push("sword"); return data; });',
	'driver.peek("k").unwrap()!.coins = 1;',
	"driver.profileOf(player)!.data.coins = 1;",
	"profile.onChanged.connect((data) => { data.coins = 1; });",
];

/** Each of these has a wrong type. */
const WRONG = [
	'new DataDriver({ name: "N" });',
	'new DataDriver({ name: "N", defaults: { coins: 0 }, lockwaitSeconds: 5 });',
	'new DataDriver({ name: "N", defaults: { coins: 0 }, studio: "Live" });',
	'new DataDriver({ name: "N", defaults: { coins: 0 }, importLegacy: () => ({ gold: 1 }) });',
	'new DataDriver({ name: "N", defaults: { coins: 0 }, importLegacy: fromProfileStore(() => ({ gold: 1 })) });',
	'new DataDriver({ name: "N", defaults: { coins: 0 }, importLegacy: fromDataStore2("M", () => ({ gold: 1 })) });',
	'driver.load("k", { waitForlock: true });',
	'profile.update((data) => ({ ...data, coins: "many" }));',
	"profile.update(() => ({ coins: 1 }));",
	'profile.increment("coinz", 1);',
	'profile.increment("bag", 1);',
	'profile.set("coins", "many");',
	'profile.set("coinz", 1);',
	'driver.lockless("key").unwrap().set("coins", "many");',
	'driver.message<number>("m", (data) => data).send(7);',
	'driver.lockless("key").unwrap().queue(driver.message<number>("m", (data) => data));',
	'driver.lockless("key").unwrap().queue(driver.message<{ a: Array<number> }>("m", (data) => data), profile.data);',
	'transaction([profile], (ctx) => ctx.send(driver.message<number>("m", (data) => data), 7));',
];

test("the data of a profile is deep readonly: no assignment to it compiles; nor do options of the wrong type", () => {
	const [right, ...others] = problemsOf([RIGHT, ...CHANGES, ...WRONG].map(withProfile));
	assert.deepEqual(right, []);
	CHANGES.forEach((statement, index) => {
		const problems = others[index] ?? [];
		assert.ok(problems.length > 0, `this compiles: ${statement}`);
		assert.ok(
			problems.every((text) => /read-only|readonly|does not exist on type/.test(text)),
			`${statement} fails for another reason: ${problems.join("; ")}`,
		);
	});
	WRONG.forEach((statement, index) => {
		assert.ok((others[CHANGES.length + index] ?? []).length > 0, `this compiles: ${statement}`);
	});
});

/** Games that import the library from Baton, and keep the type names of its old package. */
const SWITCHED = [
	`
	import { ProfileService } from "./index";
	import type Original from "@rbxts/profileservice";
	import * as Old from "@rbxts/profileservice/globals";
	interface Data { coins: number }
	export const library: typeof Original = ProfileService;
	const store = ProfileService.GetProfileStore("Players", { coins: 0 });
	export const named: Old.ProfileStore<Data> = store;
	export const tagged: Old.ProfileStore<Data, { rank: number }> = ProfileService.GetProfileStore({ Name: "P" }, { coins: 0 });
	declare const onLocked: Old.notReleasedHandlerFunc;
	declare const post: Old.GlobalUpdateHandler;
	const profile = store.LoadProfileAsync("1", onLocked)!;
	new Map<string, Old.Profile<Data>>().set("1", profile);
	export const view: Old.ViewProfile<Data> | undefined = store.ViewProfileAsync("1");
	export const updates: Old.GlobalUpdates | void = store.GlobalUpdateProfileAsync("1", post);
	export const metaData: Old.ProfileMetaData = profile.MetaData;
	export const hop: RBXScriptSignal = profile.ListenToHopReady(() => profile.GetMetaTags("version"));
	profile.MetaTagsUpdated.Once((latest: Old.ProfileMetaData) => latest);
	profile.GlobalUpdates.ListenToNewActiveUpdate((id: number, data: Old.GlobalUpdateData) => [id, data]);
	`,
	`
	import { ProfileStore } from "./index";
	import type Original from "@rbxts/profile-store";
	import { JSONAcceptable, Profile, Store, VersionQuery } from "@rbxts/profile-store";
	interface Data { coins: number }
	export const library: typeof Original = ProfileStore;
	const store = ProfileStore.New("Players", { coins: 0 });
	export const named: [Store<Data>, ProfileStore.Store<Data>] = [store, store];
	const profile = store.StartSessionAsync("1");
	export const profiles: [Profile<Data>, ProfileStore.Profile<Data>] = [profile, profile];
	export const ranked: Profile<Data, { rank: number }> = ProfileStore.New<Data, { rank: number }>("P").StartSessionAsync("1");
	export const versions: VersionQuery<Data> = store.Mock.VersionQuery("1");
	declare const message: JSONAcceptable;
	store.MessageAsync("1", message);
	profile.MessageHandler<{ coins: number }>(({ coins }) => (profile.Data.coins += coins));
	`,
];

test("an accidental answer gets an error that names the fix", () => {
	const cases = [
		[`driver.message("m", editing((data, key: string) => data.scores.delete(key)))`, /Use braces/],
		[
			`driver.message("m", editing((data) => { if (data.coins > 0) return false; return true; }))`,
			/return nothing, not true/,
		],
		[`trade(profile, profile, editing(() => "too poor"))`, /true to commit, or false to cancel/],
	] as const;
	const problems = problemsOf(
		cases.map(([code]) => withProfile(`import { editing, trade } from "./index"; ${code};`)),
	);
	cases.forEach(([, fix], index) => assert.match(problems[index]!.join("\n"), fix));
});

test("a game compiles against the type names of the package that it has switched from", () => {
	assert.deepEqual(problemsOf(SWITCHED), [[], []]);
});

const LISTS = `
	import { DataDriver, DeepReadonly, Draft, editing, Profile, trade } from "./index";
	export type List<T> = Array<T> & { _list?: [T] };
	export type Json = string | number | boolean | Array<Json> | { [key: string]: Json };
	export type { DataDriver, DeepReadonly, Draft, editing, Profile, trade };
`;

/** A line after `@ts-expect-error` must not compile. */
const SHAPES = {
	"an accidental false in a message, product, give or refund": `
		import { escrow, ProfileService, ProfileStore, receipts, stock, transaction } from "./index";
		interface Data { coins: number; banned: boolean; ads: boolean; pets: Set<string>; title: string; muted?: boolean; items: Array<string>; rods: Map<string, { tags: Set<string> }> }
		declare const driver: DataDriver<Data>;
		declare const profile: Profile<Data>;
		declare const helper: (data: Data) => unknown;
		// @ts-expect-error
		driver.message("a", editing((data, on: boolean) => (data.banned = on)));
		// @ts-expect-error
		driver.message<string>("b", editing((data, id) => data.pets.delete(id)));
		// @ts-expect-error
		driver.message("c", editing((data) => (data.ads = false)));
		// @ts-expect-error
		driver.message("d", editing((data) => { if (data.ads) return false; return true; }));
		driver.message("e", editing((data, on: boolean) => { data.banned = on; }));
		driver.message("f", editing((data) => (data.banned = true)));
		driver.message<number>("g", editing((data, coins) => (data.coins += coins)));
		driver.message<string>("h", editing((data, title) => (data.title = title)));
		driver.message<string>("i", editing((data, id) => data.pets.add(id)));
		driver.message<string>("j", editing((data, id) => { if (data.pets.size() > 9) return false; data.pets.add(id); }));
		// @ts-expect-error
		driver.message("k", editing((data) => helper(data)));
		// @ts-expect-error
		driver.message("m", editing((data, id: string) => data.rods.get(id)?.tags.delete("new")));
		// @ts-expect-error
		driver.message("n", editing((data, set: { muted?: boolean }) => (data.muted = set.muted)));
		// @ts-expect-error
		driver.message("o", editing(async (data, on: boolean) => (data.ads = on)));
		driver.message("p", editing(async (data, on: boolean) => { data.ads = on; }));
		driver.message("q", editing(() => error("never")));
		driver.message("l", editing<Data, number>((data, coins) => (data.coins += coins)));
		receipts(driver, {
			// @ts-expect-error
			1: editing((data) => (data.ads = false)),
			2: editing((data) => { data.ads = false; }),
			3: editing((data, receipt) => { if (data.ads) return false; data.coins += receipt.CurrencySpent; return true; }),
			4: editing((data) => { if (data.ads) return false; data.coins += 1; }),
			5: editing(() => true),
			6: editing((data) => (data.banned = true)),
			7: (data) => (data.ads ? false : { ...data, coins: 1 }),
			8: () => true,
			9: editing((data) => { if (data.ads) return false; return data.items.push("a"); }),
		});
		const pack = (coins: number) => editing((data: Draft<Data>) => { if (data.ads) return false; data.coins += coins; return true; });
		const products = { 1: pack(5), 2: editing((data: Draft<Data>) => !data.ads) };
		receipts(driver, products);
		// @ts-expect-error
		editing((data: Draft<Data>) => (data.ads = false));
		transaction([profile], (ctx) => {
			// @ts-expect-error
			ctx.edit(profile, (data) => (data.ads = false));
			ctx.edit(profile, (data) => (data.coins += 1));
			ctx.edit<Data>(profile, (data) => { data.ads = false; });
			ctx.edit(profile, (data) => { if (data.ads) return false; data.coins += 1; return true; });
		});
		// @ts-expect-error
		trade(profile, profile, editing((a) => { if (a.ads) return "too poor"; return true; }));
		// @ts-expect-error
		trade(profile, profile, editing((a) => a.pets.add("cat")));
		trade(profile, profile, editing((a) => (a.coins += 1)));
		trade(profile, profile, editing(() => profile.increment("coins", 1)));
		trade(profile, profile, editing(async (a) => { if (a.ads) return; return true; }));
		for (const store of [ProfileStore.New("a", {})]) {
			// @ts-expect-error
			store.TradeAsync([], () => "too poor");
			const forwardTrade = (change: () => defined | void) => store.TradeAsync([], change);
			forwardTrade(() => true);
			store.TradeAsync([], () => { if (profile.active) return false; });
		}
		// @ts-expect-error
		ProfileService.GetProfileStore("a", {}).TradeAsync([], () => "too poor");
		for (const store of [ProfileService.GetProfileStore("a", {})])
			store.TradeAsync([], () => { if (profile.active) return false; return store.GlobalUpdateProfileAsync("b", () => {}); });
		export const forwardGift = (change: () => defined | void) => ProfileService.GetProfileStore("a", {}).TradeAsync([], change);
		trade(profile, profile, editing((a) => { if (a.ads) return $tuple(undefined, "why"); return $tuple(true); }));
		// @ts-expect-error
		trade(profile, profile, editing(() => $tuple("too poor", 1)));
		export const forward = <R,>(change: (data: Draft<Data>) => R) => profile.edit(change);
		profile.edit((data) => (data.ads = false));
		trade(profile, profile, editing((a, b) => a.coins > b.coins));
		trade(profile, profile, editing(() => false));
		driver.transaction([profile], editing(([data]) => data.pets.delete("cat")));
		const [take, decide] = [() => "cat", () => 1];
		// @ts-expect-error
		escrow(driver, driver, "a", { take, decide, give: (data) => (data.ads = false) });
		// @ts-expect-error
		escrow(driver, driver, "b", { take, decide, refund: (data, id) => data.pets.delete(id) });
		escrow(driver, driver, "c", { take, decide, give: (data) => (data.ads = true), refund: (data, id) => data.pets.add(id) });
		escrow<Data, Data, undefined, string, number>(driver, driver, "d", { take, decide, give: (data) => (data.coins += 1) });
		// @ts-expect-error
		stock(driver, "e", { count: 1, take, give: (data, id) => data.pets.delete(id) });
		const put = (data: Draft<Data>, id: string): void => { data.pets.add(id); };
		// @ts-expect-error
		escrow(driver, driver, "g", { take, decide: (data, id) => put(data, id), refund: put });
		// @ts-expect-error
		stock(driver, "h", { count: 1, take: (data) => put(data, "cat"), give: () => {} });
		stock(driver, "f", { count: 1, take, give: (data, id) => { if (data.ads) return false; data.pets.add(id); } });`,
	"a typed migration and an async observer": `
		const driver = new DataDriver({
			name: "N",
			defaults: { coins: 0 },
			migrations: [
				{ name: "typed", migrate: (old: { gold: number }) => ({ coins: old.gold }) },
				{ name: "checked", migrate: (old) => (typeIs(old, "table") && "gold" in old ? { coins: old.gold } : old) },
			],
		});
		driver.observe(async (_, profile) => print(profile.data.coins));
		// @ts-expect-error
		driver.observe(async () => () => print("a cleanup that would never run"));`,
	"a branded list in a draft": `
		declare const profile: Profile<{ ids: List<number>; pets: List<{ readonly tags: List<string> }> }>;
		profile.edit((data) => {
			data.ids.push(1);
			data.ids = [1];
			data.pets[0].tags = [];
			data.pets.forEach((pet) => pet.tags.push("new"));
			const own: List<number> = data.ids;
			for (const id of data.ids) own.push(id);
			// @ts-expect-error
			data.ids.push("one");
		});`,
	"a branded list in profile.data": `
		type Sorted = Array<number> & { readonly sorted: true };
		declare const profile: Profile<{ ids: List<number>; sorted: Sorted }>;
		export const lists: [ReadonlyArray<number>, Sorted] = [profile.data.ids, profile.data.sorted];
		profile.update((data) => ({ ...data, ids: [...data.ids, 1] }));
		// @ts-expect-error
		profile.data.ids[0] = 1;`,
	"recursive data": `
		interface Data { extra: Json; log: Array<Json> }
		const profile = new DataDriver<Data>({ name: "N", defaults: { extra: 1, log: [] } }).load(1).unwrap();
		declare const json: Json;
		profile.edit((data) => { data.extra = { a: [1, json] }; data.log.push(json); });
		profile.update((data) => ({ ...data, log: [...data.log, json] }));
		profile.set("extra", json);
		trade(profile, profile, editing((a, b) => { a.log.push(b.extra); }));
		// @ts-expect-error
		profile.data.log.push(1);`,
	tuples: `
		declare const profile: Profile<{ pair: readonly [string, { n: number }]; some: [number?]; rest: [...Array<string>, number] }>;
		export const pair: readonly [string, { n: number }] = profile.data.pair;
		profile.edit((data) => {
			data.pair[0] = "a";
			data.pair[1].n += 1;
			// @ts-expect-error
			data.pair[0] = { n: 1 };
			// @ts-expect-error
			data.some = [1, 2];
			// @ts-expect-error
			data.rest = ["a"];
		});
		// @ts-expect-error
		profile.data.pair[1].n = 1;`,
	"generic code": `
		export function add<V extends defined>(profile: Profile<{ items: Array<V> }>, item: Draft<V>): DeepReadonly<V> {
			profile.edit((data) => { data.items[0] = item; });
			return profile.data.items[0];
		}
		export function count<T extends { coins: number; items: Array<string> }>(profile: Profile<T>): number {
			profile.edit((data) => { data.coins += 1; data.items.push("a"); });
			return profile.data.coins + profile.data.items.size();
		}
		export const size = <L extends Array<string>>(a: DeepReadonly<L>, b: Draft<L>): number => a.size() + b.push("a");
		export const narrow = <T extends { items: Array<string> }>(any: Profile<T>): Profile<{ items: Array<string> }> => any;`,
	"the cast to a mutable type": `
		interface Data { items: Array<{ tags: Array<string> }>; scores: Map<string, number> }
		declare const profile: Profile<Data>;
		export const cast = profile.data as Data;
		// @ts-expect-error
		export const direct: Data = profile.data;`,
};

test("drafts and readonly data keep the shape of the game's types", () => {
	const problems = problemsOf(Object.values(SHAPES).map((code) => LISTS + code));
	assert.deepEqual(
		Object.keys(SHAPES).flatMap((name, index) => problems[index]!.map((text) => `${name}: ${text}`)),
		[],
	);
});

test("Baton's connections have Destroy", () => {
	const code = `
		import { onMetric, onWarning } from "./index";
		profile.onChanged.connect(print).Destroy();
		profile.onSaved.Once(print).Destroy();
		driver.onReady.Connect(print).Destroy();
		driver.lockless("key").unwrap().onChanged.once(print).Destroy();
		export const maid: Array<{ Destroy(): void }> = [onWarning.connect(print), onMetric.connect(print)];
	`;
	assert.deepEqual(problemsOf([withProfile(code)]), [[]]);
});

test("a trade that changes its data without editing gets an error that names the fix", () => {
	const statements = [
		"trade(profile, profile, (giver, taker) => { giver.coins -= 1; taker.coins += 1; });",
		"trade(profile, profile, (giver: Data) => { giver.coins -= 1; return true; });",
	];
	const sources = statements.map((statement) => withProfile(`import { trade } from "./index"; ${statement}`));
	for (const problems of problemsOf(sources)) {
		assert.match(problems.join("\n"), /ReturnNewDataOrWrapInEditing/);
		assert.doesNotMatch(problems.join("\n"), /overload/);
	}
});
