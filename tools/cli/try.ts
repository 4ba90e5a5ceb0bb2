import { print } from "../lib/report.ts";
import { readArguments, runCommand, UsageError } from "../lib/usage.ts";
import { buildPage, servePage } from "../playground/build.ts";

const USAGE = `npm run try                  builds the playground and serves it on this computer
npm run try -- --build       only builds it, into build/page: static files for any host
npm run try -- --port <n>    serves it on another port than 4173`;

const OPTIONS = { build: { type: "boolean" }, port: { type: "string", default: "4173" } } as const;

await runCommand(USAGE, async () => {
	const { values } = readArguments(USAGE, OPTIONS, { allowPositionals: false });
	const port = Number(values.port);
	if (!Number.isInteger(port) || port < 0 || port > 65535) throw new UsageError("--port takes a number");
	await buildPage();
	if (values.build === true) print("The page is in build/page: any web server can serve it.");
	else print(`Open ${(await servePage(port)).url} (Ctrl+C ends it)`);
});
