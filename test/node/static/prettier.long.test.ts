import { test } from "node:test";
import { checkFormat } from "../../../tools/lib/checks.ts";

test("Prettier would change no file", checkFormat);
