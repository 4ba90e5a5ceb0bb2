import { readFileSync } from "node:fs";
import { test } from "node:test";
import { StepFailure } from "../../../../tools/lib/failure.ts";
import { makeGame } from "../../../../tools/lib/packedGame.ts";
import { filesBelow, fromRoot } from "../../../../tools/lib/root.ts";
import { makeModel } from "../../../../tools/release/model.ts";
import { runKit } from "../../support/runKit.ts";
import { packedPackages } from "../builds.ts";
import { migrationSamples } from "./migrations.ts";
import { originalSources, procedureSources } from "./procedures.ts";
import { type SpendingExample, spendingExamples } from "./spending.ts";
import { wholeLuau, wholeTypeScript, withoutCooldown } from "./wholeSamples.ts";

/** The fields of `ServerNames` and `ClickNames` in `test/docSamples/src/scene.ts`. */
const SERVER_NAMES = ["Baton", "playerData", "payment"];
const CLICK_NAMES = ["player", "userId", "friend", "profile", "owner", "buyer", "seller", "guild", "listing"];

type Code = Pick<SpendingExample, "clickFrom" | "call"> & { readonly code: string };

function partsOf({ code, clickFrom, call = "" }: Code): Record<"imports" | "start" | "click", string> {
	const all = code.split("\n");
	const imports = all.filter((line) => line.startsWith("import "));
	const lines = all.filter((line) => !imports.includes(line));
	const cut = clickFrom === undefined ? lines.length : lines.findIndex((line) => clickFrom.test(line));
	if (cut < 0) throw new StepFailure(`no line matches ${String(clickFrom)}`, code);
	return {
		imports: imports.join("\n"),
		start: lines.slice(0, cut).join("\n"),
		click: [...lines.slice(cut), call].join("\n"),
	};
}

/** The inner braces let a block make a name of its own, such as `playerData`. */
function typeScriptModule(example: Code): string {
	const { imports, start, click } = partsOf(example);
	return `${imports}
import type { ClickNames, ServerNames } from "../scene";
export = ({ ${SERVER_NAMES.join(", ")} }: ServerNames) => {{
${start}
return { playerData, click: ({ ${CLICK_NAMES.join(", ")} }: ClickNames) => {{
${click}
}}};
}};
`;
}

function luauModule(example: Code): string {
	const { start, click } = partsOf(example);
	const locals = (names: Array<string>): string => names.map((name) => `local ${name} = names.${name}`).join("\n");
	return `return function(names)
${locals(SERVER_NAMES)}
${start}
return { playerData = playerData, click = function(names)
${locals(CLICK_NAMES)}
${click}
end }
end
`;
}

/** The server code of both example games, with their scripts as modules that hand out the driver. */
function exampleSources(): Record<string, string> {
	const read = (...path: Array<string>): string => readFileSync(fromRoot("example", ...path), "utf8");
	const modules = filesBelow("example/src", ".ts")
		.map((path) => path.replace("example/src/", ""))
		.filter((path) => /^(server|shared)[\w/]+\.ts$/.test(path));
	// A module has to return, so the script's last loop gets a thread.
	const script = read("luau", "src", "Main.server.luau");
	const code = withoutCooldown(script).replace(/^while true do.*/ms, "task.spawn(function()\n$&end)");
	return {
		...Object.fromEntries(modules.map((name) => [`example/${name}`, read("src", name)])),
		"example/server/main.ts": `${read("src", "server", "main.server.ts")}export = () => ({ playerData });\n`,
		"example/luauMain.luau": luauModule({ code }),
	};
}

test("every sample that spends, gives or migrates something survives an impatient player, and every procedure a live game", async () => {
	const packed = await packedPackages();
	const sources = { ...exampleSources(), ...originalSources(), ...procedureSources() };
	for (const [language, inScene, whole] of [
		["ts", typeScriptModule, wholeTypeScript],
		["luau", luauModule, wholeLuau],
	] as const) {
		for (const example of spendingExamples(language)) {
			const file = `${language}/${example.name}.${language}`;
			if (example.hasNoScene !== true) sources[file] = inScene(example);
			if (example.exports === undefined) continue;
			// A sample with a cooldown gets two modules, one with it and one without.
			const eager = withoutCooldown(example.code);
			sources[`whole/${file}`] = whole(eager, example.exports);
			if (eager !== example.code) sources[`paced/${file}`] = whole(example.code, example.exports);
		}
		for (const { name, code, exported } of migrationSamples(language)) {
			sources[`migrations/${language}/${name}.${language}`] = whole(code, [exported]);
		}
	}
	await makeModel(packed.folder);
	const { game } = await makeGame(packed, ["test", "docSamples"], sources);
	const { code, output } = await runKit(game, "test", "--strict");
	if (code !== 0) throw new StepFailure("an example does not survive the impatient player", output);
});
