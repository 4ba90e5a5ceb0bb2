import { test } from "node:test";
import { checkDocCode } from "./compileSamples.ts";

test("every TypeScript block in the docs compiles", checkDocCode);
