import { test } from "node:test";
import { compilePackage } from "../../../../tools/lib/compile.ts";
import { checkTutorials } from "../../../../tools/lib/tutorials.ts";

test("the tutorial games keep their rules under chaos, on the original libraries and on Baton", async (t) => {
	await compilePackage();
	await checkTutorials({ games: 8, onResult: (text) => t.diagnostic(text) });
});
