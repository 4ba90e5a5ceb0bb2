import assert from "node:assert/strict";
import { test } from "node:test";
import { startVm } from "../../../kit/host/vm.ts";

const vm = await startVm({}, undefined, true);

/** Allocates about so many megabytes of garbage, and returns how many Luau still holds. */
async function heldAfter(megabytes: number): Promise<number> {
	const source = `for _ = 1, ${megabytes} * 64 do table.create(1024) end return gcinfo() / 1024`;
	const [held] = await vm.load(source, "=garbage")();
	return held as number;
}

test("a script that exceeds a limit of the compiler gets an error with its name", () => {
	const source = Array.from({ length: 250 }, (_, index) => `local v${index} = print`).join("\n");
	assert.throws(() => vm.load(source, "=Shop"), /^Error: Shop exceeds a limit of Luau's compiler/);
});

// If this fails after an update of luau-web, correct the offsets in `postponeCollection`.
test("after a snapshot and after each restore, Luau collects no garbage for 128 MB", async () => {
	assert.ok((await heldAfter(100)) < 20);
	const restore = vm.snapshot!();
	for (let game = 0; game < 2; game++) {
		assert.ok((await heldAfter(100)) >= 100);
		assert.ok((await heldAfter(400)) < 200);
		restore();
	}
});
