import { runTestFile } from "../suite/run.ts";

await runTestFile("test/node/install/install.test.ts");
