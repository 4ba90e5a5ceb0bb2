import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { test } from "node:test";
import { ESLint } from "eslint";
import ts from "typescript";
import { root } from "../../../tools/lib/root.ts";

const GENERATED = /(^|\/)(node_modules|out)$|^(\.git|build|client|docs\/\.vitepress\/(cache|dist))$/;

function sourcesBelow(prefix: string): Array<string> {
	return readdirSync(join(root, prefix), { withFileTypes: true }).flatMap((entry) => {
		const path = prefix + entry.name;
		if (entry.isDirectory()) return GENERATED.test(path) ? [] : sourcesBelow(`${path}/`);
		return /\.(ts|tsx|mts)$/.test(path) ? [path] : [];
	});
}

const sources = sourcesBelow("");
const projects = new Map<string, ReadonlyArray<string>>();

/** Returns the files that a tsconfig includes, or that the projects it references include. */
function filesOf(config: string): ReadonlyArray<string> {
	const known = projects.get(config);
	if (known !== undefined) return known;
	const json: unknown = ts.readConfigFile(config, (path) => ts.sys.readFile(path)).config;
	const { fileNames, projectReferences = [] } = ts.parseJsonConfigFileContent(json, ts.sys, dirname(config));
	const referenced = projectReferences.flatMap((each) => filesOf(ts.resolveProjectReferencePath(each)));
	const files = [...fileNames.map((name) => resolve(name)), ...referenced];
	projects.set(config, files);
	return files;
}

test("every TypeScript file belongs to its nearest tsconfig.json, which is the one that an editor uses", () => {
	const strays = sources.filter((source) => {
		const file = resolve(root, source);
		return !filesOf(ts.findConfigFile(dirname(file), (path) => ts.sys.fileExists(path))!).includes(file);
	});
	assert.deepEqual(strays, []);
});

test("ESLint covers every TypeScript file", async () => {
	const eslint = new ESLint({ cwd: root });
	const ignored: Array<string> = [];
	for (const source of sources) if (await eslint.isPathIgnored(source)) ignored.push(source);
	assert.deepEqual(ignored, []);
});

test("every test file is in a folder that a runner searches", () => {
	const SEARCHED = /^test\/node\/.*\.test\.ts$|^(test\/specs|(example|test\/\w+)\/src)\/.*\.spec\.ts$/;
	assert.deepEqual(
		sources.filter((source) => /\.(test|spec)\./.test(source) && !SEARCHED.test(source)),
		[],
	);
});
