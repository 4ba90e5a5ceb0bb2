import assert from "node:assert/strict";
import { test } from "node:test";
import { importsOf } from "../../../tools/lib/imports.ts";
import { filesBelow, root } from "../../../tools/lib/root.ts";

// ESLint's rule against cycles ignores `import type`.
test("no module of the kit, the admin CLI, the record server or the tools is in an import cycle, even of types", () => {
	const files = ["kit/api", "kit/cli", "kit/host", "admin", "server/src", "tools"].flatMap((folder) =>
		filesBelow(folder, ".ts"),
	);
	const imports = new Map(files.map((file) => [file, importsOf(root, file)]));
	const inCycles = files.filter((file) => {
		const reached = new Set(imports.get(file));
		for (const module of reached) for (const imported of imports.get(module) ?? []) reached.add(imported);
		return reached.has(file);
	});
	assert.deepEqual(inCycles, []);
});
