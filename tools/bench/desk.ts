import { cpSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { DeskScene } from "../cloud/deskScene.ts";
import { TOKEN } from "../host/recordServer.ts";
import { StepFailure } from "../lib/failure.ts";
import { fromRoot } from "../lib/root.ts";
import { buildServer } from "../release/serverPackage.ts";
import type { Limited, Measured } from "./limits.ts";

const PLAYERS = 500;
const COMMANDS = ["send", "restore", "erase"] as const;

/** The most requests per player. `--from` makes more than the library, since its preview reads the records. */
const LIMITS = { send: [2.3, 2.2], restore: [7.5, 5.5], erase: [6.7, 4.5] } as const;

/** Counts the requests of one process that does a command for all players: `baton`, or a script with the library. */
async function measure(scene: DeskScene, command: (typeof COMMANDS)[number], isScript: boolean): Promise<number> {
	const ids = await scene.exploit(PLAYERS);
	const time = scene.before.toISOString();
	const words = { send: ["grant", "5"], restore: [time], erase: ["--keep-versions"] }[command];
	const args = { send: '"grant", 5', restore: `new Date("${time}")`, erase: "{ purge: false }" }[command];
	scene.save("players.csv", ids.join("\n"));
	scene.save(
		"script.mjs",
		`import { Desk } from "${pathToFileURL(join(scene.built, "desk.js")).href}";
		const desk = new Desk({ store: "PlayerData", recordServer: { url: "${scene.url}", token: "${TOKEN}" } });
		await Promise.all([${ids.join()}].map((id) => desk.${command}(id, ${args})));
		await desk.close();`,
	);
	let requests = 0;
	scene.server.server.on("request", () => (requests += 1));
	const { code, output } = await (isScript
		? scene.node("script.mjs")
		: scene.baton(command, ...words, "--from", "players.csv", "--id", "bench", "--yes"));
	if (code !== 0) throw new StepFailure(`${command} failed`, output);
	return requests;
}

/** Counts the admin CLI's requests to a local SQLite record server, with 1 KB records. Needs the test place. */
export async function benchDesk(): Promise<Measured> {
	const built = fromRoot("build", "server");
	await buildServer(fromRoot("build", "test"), built);
	cpSync(fromRoot("server", "package.json"), join(built, "package.json"));
	const lines = [[`${PLAYERS} players`, "`--from`, with its preview", "The library, all calls at once"]];
	const figures: Array<Limited> = [];
	for (const command of COMMANDS) {
		const cell = async (isScript: boolean): Promise<string> => {
			const requests = await DeskScene.during(built, (scene) => measure(scene, command, isScript));
			const name = `Requests per player of ${command} ${isScript ? "in the library" : "--from"}`;
			figures.push({ name, value: requests / PLAYERS, limit: LIMITS[command][isScript ? 1 : 0] });
			return `${requests.toLocaleString("en")} requests`;
		};
		lines.push([`\`${command}\``, await cell(false), await cell(true)]);
	}
	return { lines, figures };
}
