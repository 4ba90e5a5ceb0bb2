import { test } from "node:test";
import { lint } from "../../../tools/lib/checks.ts";

test("ESLint finds no problem", lint);
