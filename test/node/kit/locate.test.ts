import assert from "node:assert/strict";
import { test } from "node:test";
import { Files } from "../../../kit/cli/locate.js";

test("script locations are translated quickly after a long line", () => {
	const files = new Files("default.project.json", { name: "Shop", className: "Script", filePaths: ["a.luau"] }, []);
	const long = "x".repeat(100_000);
	const before = process.cpuUsage();
	assert.equal(files.translate(`${long}\nerror: Shop:1 Shop:2`), `${long}\nerror: a.luau:1 a.luau:2`);
	assert.ok(process.cpuUsage(before).user < 1e6, "took over a second of CPU time");
});
