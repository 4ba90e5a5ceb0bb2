import assert from "node:assert/strict";
import { test } from "node:test";
import { bodyOf, chunkOf, chunksOf, FILE_HEADER, uint32 } from "../../../kit/cli/binaryChunks.ts";

const BODY = "Baton ".repeat(40);
/** `BODY` as the program `zstd` compresses it. */
const FRAME = Buffer.from("28b52ffd20f06d0000304261746f6e200100e750a508", "hex");

test("a zstd chunk is read, and so is the chunk after it", () => {
	const compressed = [Buffer.from("PROP"), uint32(FRAME.length), uint32(BODY.length), uint32(0), FRAME];
	const file = Buffer.concat([Buffer.alloc(FILE_HEADER), ...compressed, chunkOf("END\0", Buffer.from("</roblox>"))]);
	assert.deepEqual(
		chunksOf(file).map((chunk) => bodyOf(chunk).toString()),
		[BODY, "</roblox>"],
	);
});
