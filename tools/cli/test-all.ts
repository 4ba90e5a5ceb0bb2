import { runSuite } from "../suite/run.ts";

await runSuite("all", process.argv.slice(2));
