import { test } from "node:test";
import { checkToolTypes } from "../../../tools/lib/checks.ts";

test("the Node code and the playground have no type errors", checkToolTypes);
