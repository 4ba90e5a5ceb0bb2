import { runSuite } from "../suite/run.ts";

await runSuite("rest", process.argv.slice(2));
