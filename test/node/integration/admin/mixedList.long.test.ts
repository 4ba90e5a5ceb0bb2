import assert from "node:assert/strict";
import { test } from "node:test";
import { DeskScene } from "../../../../tools/cloud/deskScene.ts";
import { builtServer } from "../builds.ts";

const built = await builtServer();

const UNIMPORTED = { Data: { coins: 5 }, MetaData: { SessionLoadCount: 1 }, GlobalUpdates: [0, []] };
const IMPORTED = {
	...UNIMPORTED,
	MetaData: { ActiveSession: "Baton", SessionLoadCount: 0 },
	Meta: { Turn: 1, Migrations: [], KeepsOut: "ProfileStore" },
};

interface Stored {
	readonly GlobalUpdates: [lastId: number, list: Array<unknown>];
	readonly Meta?: { readonly Inbox?: Array<unknown> };
}

/** Returns how many messages wait for a user's driver, and for their handlers. */
async function waitingFor(scene: DeskScene, userId: number): Promise<[number, number]> {
	const { Meta, GlobalUpdates } = (JSON.parse(await scene.read(`Player_${userId}`)) as { value: Stored }).value;
	return [Meta?.Inbox?.length ?? 0, GlobalUpdates[1].length];
}

test("two runs pay a list of imported and unimported players once each, and a third changes nothing", () =>
	DeskScene.during(built, async (scene) => {
		// More than a send's preview reads.
		const ids = Array.from({ length: 54 }, (_, index) => index + 1);
		for (const id of ids) await scene.put(`Player_${id}`, JSON.stringify(id % 2 === 0 ? IMPORTED : UNIMPORTED), id);
		scene.save("list.csv", ids.join("\n"));
		const send = async (to: string): Promise<string> =>
			(await scene.baton("send", "--from", "list.csv", "grant", "500", "--id", "outage", "--to", to, "--yes"))
				.output;
		assert.match(await send("driver"), /^27 failed; 27 done\.$/m);
		const second = await send("handler");
		assert.match(second, /^27 done; 27 failed\.$/m);
		assert.match(second, /row 2, 2: failed.*nothing more is needed.*--even-if-imported/);
		assert.match(await send("driver"), /^54 repeated\.$/m);
		for (const id of ids)
			assert.deepEqual(await waitingFor(scene, id), id % 2 === 0 ? [1, 0] : [0, 1], `user ${id}`);
	}));

test("--even-if-imported reaches the handlers of an imported record, and needs --to handler", () =>
	DeskScene.during(built, async (scene) => {
		await scene.put("Player_1", JSON.stringify(IMPORTED), 1);
		const send = ["send", "1", "grant", "500", "--even-if-imported", "--yes"];
		assert.match((await scene.baton(...send)).output, /needs --to handler/);
		assert.equal((await scene.baton(...send, "--to", "handler")).code, 0);
		assert.deepEqual(await waitingFor(scene, 1), [0, 1]);
	}));
