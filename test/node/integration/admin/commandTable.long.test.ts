import assert from "node:assert/strict";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { dirname, join } from "node:path";
import { test } from "node:test";
import ts from "typescript";
import { COMMANDS } from "../../../../server/src/cli/commands.ts";
import { AUDIT_FILE } from "../../../../server/src/desk/audit.ts";
import { DeskScene } from "../../../../tools/cloud/deskScene.ts";
import { programOf } from "../../packages/declarations.ts";
import { fromRoot } from "../../../../tools/lib/root.ts";
import { buildServerTypes } from "../../../../tools/release/serverPackage.ts";
import { tempFolder } from "../../support/tempFolder.ts";
import { builtServer } from "../builds.ts";

function textOf(problems: ReadonlyArray<ts.Diagnostic>): string {
	return ts.formatDiagnostics(problems, ts.createCompilerHost({}));
}

/** Returns the type errors of `file` after replacing the keys of `edits` with their values, in memory. */
function errorsAfter(tsconfig: string, file: string, edits: Record<string, string>): string {
	const { config } = ts.readConfigFile(fromRoot(tsconfig), (path) => ts.sys.readFile(path)) as { config: unknown };
	const { options } = ts.parseJsonConfigFileContent(config, ts.sys, dirname(fromRoot(tsconfig)));
	const path = fromRoot(file).replaceAll("\\", "/");
	const text = Object.entries(edits).reduce((all, [from, to]) => all.replace(from, to), readFileSync(path, "utf8"));
	const program = programOf([path], options, new Map([[path, text]]));
	return textOf(program.getSemanticDiagnostics(program.getSourceFile(path)));
}

test("a Luau handler cannot write in a read call, or return another call's result", () => {
	const errors = errorsAfter("tsconfig.packages.json", "admin/node/handlers.ts", {
		"desk.dataAt(": "desk.restore(",
		"desk.undo(who, id)": "desk.reopen(who)",
	});
	assert.match(errors, /'restore' does not exist on type 'ReadOnlyDesk'/);
	assert.match(errors, /'Result<Reopened>' is not assignable to type 'Result<Restored>'/);
});

test("Node cannot make a write call without the audit log, or with an unknown argument", () => {
	const errors = errorsAfter("server/tsconfig.json", "server/src/desk/index.ts", {
		'this.write("undo"': 'this.read("undo"',
		"thread.write(": "thread.call(",
		"{ who, limit }": "{ who, limit, page: 1 }",
	});
	assert.match(errors, /'"undo"' is not assignable to parameter of type 'keyof Reads'/);
	assert.match(errors, /'call' is private/);
	assert.match(errors, /'page' does not exist/);
});

test("the published declarations compile without the repository or Node's types", async () => {
	const folder = tempFolder();
	await buildServerTypes(folder);
	const paths = readdirSync(join(folder, "types")).map((name) => join(folder, "types", name));
	const program = programOf(paths, { strict: true, noResolve: true, types: [], lib: ["lib.es2022.d.ts"] });
	assert.equal(textOf(ts.getPreEmitDiagnostics(program)), "");
});

test("every command writes only after a confirmation, and during an audit entry of its name", async () => {
	await DeskScene.during(await builtServer(), async (scene) => {
		await scene.exploit(2);
		// Give reopen a key with only a message, and sweep an undo copy.
		await scene.baton("send", "7", "grant", "--create", "--yes");
		await scene.baton("restore", "1002", "1h", "--yes");
		const examples: Record<string, string> = {
			send: "1001 grant",
			restore: "1001 1h",
			reopen: "7 --to handler",
			erase: "1001 --keep-versions",
			sweep: "--undo-days 0",
		};
		const entries = new Set<string>();
		scene.server.server.on("request", ({ method }: IncomingMessage) => {
			if (method === "GET") return;
			const last = readFileSync(join(scene.folder, AUDIT_FILE), "utf8").trim().split("\n").at(-1)!;
			const { action, state } = JSON.parse(last) as Record<string, string>;
			entries.add(`${action} ${state}`);
		});
		for (const command of COMMANDS) {
			const { name } = command;
			const words = (examples[name] ?? "1001").split(" ");
			entries.clear();
			const asks = (await scene.baton(name, ...words)).output.includes("Add --yes");
			assert.equal(entries.size, 0, `${name} wrote without a confirmation`);
			assert.ok(
				asks || !("action" in command || name === "sweep"),
				`${name} should ask for a confirmation. Check its entry in examples`,
			);
			const { code, output } = await scene.baton(name, ...words, "--yes");
			assert.equal(code, 0, output);
			assert.deepEqual(
				[...entries],
				asks ? [`${name} begun`] : [],
				`${name} should write only inside its own audit entry`,
			);
		}
	});
});

test("a call that writes is stopped before its first write, if it is declared as a read", async () => {
	const built = await builtServer();
	for (const name of readdirSync(built).filter((each) => each.endsWith(".js"))) {
		const text = readFileSync(join(built, name), "utf8");
		writeFileSync(join(built, name), text.replace('this.write("send"', 'this.read("send"'));
	}
	await DeskScene.during(built, async (scene) => {
		const methods = new Set<string | undefined>();
		scene.server.server.on("request", ({ method }: IncomingMessage) => methods.add(method));
		assert.match(
			(await scene.baton("send", "7", "grant", "--create", "--yes")).output,
			/tried to write without the audit log/,
		);
		assert.deepEqual([...methods], ["GET"]);
	});
});
