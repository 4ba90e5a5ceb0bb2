import assert from "node:assert/strict";
import type { DeskScene } from "./deskScene.ts";

const MADE_AT = new Date("2025-01-01T00:00:00Z");
const ID = `${(MADE_AT.getTime() / 1000).toString(16)}0123456789`;
/** With what Luau would spoil, and what a terminal would obey. */
const ORDER = '{"note":"\\u001b[2J\\u009b\\u202e","big":12345678901234567890,"none":null,"empty":{}}';
const ENVELOPE = `{"Kind":"CKEscrow","Open":{"${ID}":{"Name":"buy","Key":"Stall\\u001b\\n7","Order":${ORDER}}}}`;
const OWN = '"coins":70,"bag":{}';
const FENCED = ["first", "CKEscrow:open"];

/** Works on a player with an open escrow request, whose data reach Luau sealed, and on a key with answers. */
export async function checkRequests(scene: DeskScene): Promise<void> {
	const meta = `{"Turn":1,"Migrations":${JSON.stringify(FENCED)}}`;
	await scene.put("Player_9", `{"Data":{${OWN},"CKEscrow":${ENVELOPE}},"Meta":${meta}}`, 9);
	const desk = await scene.desk();
	const data = { coins: 70, bag: {} };
	const requests = [
		{ id: ID, name: "buy", key: "Stall\x1b\n7", madeAt: MADE_AT, order: JSON.parse(ORDER) as unknown },
	];

	const look = await desk.look(9);
	assert.deepEqual([look.data, look.migrations, look.requests], [data, ["first"], requests]);
	assert.deepEqual(await desk.dataAt(9, new Date()), data);
	const preview = await desk.previewRestore(9, new Date());
	assert.deepEqual([preview.data, preview.requests, preview.now.requests], [data, requests, requests]);

	const { output } = await scene.baton("look", "9");
	assert.match(
		output,
		/1 request is paid for and still open:\n {2}buy on Stall\\u001b\\u000a7 \{"note".*, made \d+ days ago/,
	);
	assert.doesNotMatch(output, /[^\n -~]|CKEscrow/);
	const { output: json } = await scene.baton("look", "9", "--json");
	assert.match(json, /"madeAt":\s*"2025-01-01T00:00:00.000Z"/);
	assert.doesNotMatch(json, /CKEscrow/);

	for (const write of [() => desk.send(9, "grant", 5), () => desk.restore(9, new Date()), () => desk.undo(9)]) {
		assert.doesNotMatch(JSON.stringify(await write()), /CKEscrow/);
		const text = await scene.read("Player_9");
		for (const part of [OWN, ORDER, JSON.stringify(FENCED)])
			assert.ok(text.includes(part), `${part} is not in ${text}`);
	}

	const escrow = `"Escrow":{"Seq":2,"Floor":0,"Answers":{"${ID}":{"item":"sword"},"${ID.slice(0, -1)}a":false}}`;
	await scene.put("Stall_7", `{"Data":{"till":30},"Meta":{"Turn":0,"Migrations":[],${escrow}}}`);
	assert.match((await scene.baton("look", "Stall_7")).output, /It holds 2 answers to escrow requests\./);
	await desk.close();
}
