import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { test } from "node:test";
import { readRequest, type Request } from "../../../server/src/cli/access.ts";
import { begin, commandOf } from "../../../server/src/cli/commands.ts";
import type { Desk } from "../../../server/src/desk/index.ts";
import type { UsageError } from "../../../server/src/input.ts";
import { readEnvFile } from "../../../server/src/envFile.ts";
import { readPlayers } from "../../../server/src/cli/players.ts";
import { showProgress } from "../../../server/src/cli/terminal.ts";
import { ValueColumn } from "../../../server/src/cli/valueColumn.ts";
import { readTime, readValue } from "../../../server/src/cli/values.ts";
import { seal, unseal } from "../../../server/src/desk/sealedData.ts";
import { newFile } from "../../../tools/host/recordServer.ts";

function fileOf(content: string | Buffer): string {
	const path = newFile();
	writeFileSync(path, content);
	return path;
}

/** A text as editors and shells save it. */
function savedForms(text: string): Array<string> {
	const windows = `\ufeff${text.replaceAll("\n", "\r\n")}`;
	const wide = () => Buffer.from(windows, "utf16le");
	return [text, text.replaceAll("\n", "\r"), windows, wide(), wide().swap16(), Buffer.from(text, "latin1")].map(
		fileOf,
	);
}

test("a list of players is read as people save it", () => {
	for (const text of [
		"7\n1234567890",
		"Cheaters, December\n\n 7 \n\n1234567890;;\n",
		'id,name,userId\n1,"Zoë, the\nfirst",7\n2,player,1234567890\n',
		"sep=;\nReport;2026-12-24\n;;\nName;Roblox User ID;Gain\nAnn; 7 ;1,5\n;;\nBob;1234567890;2\n",
		'User IDs\n\tuser_id\tnote\n\t"7" \t5" tall\n\t="1234567890"\n',
		"user id\n7\nuser id\n1234567890\n",
	]) {
		for (const file of savedForms(text))
			assert.deepEqual(
				readPlayers(file).players.map(({ who }) => who),
				[7, 1234567890],
				text,
			);
	}
	assert.deepEqual(readPlayers(fileOf("from,to\n\n1,2\n"), "To").players, [{ row: 3, who: 2 }]);
});

test("a doubtful row is refused by its number", () => {
	for (const cell of [
		"1.23457E+09",
		"1,234,567",
		'"1,234,567"',
		"1.234",
		"1 234",
		"Builderman",
		"12345678901234567890",
	]) {
		for (const above of ["user id\n7\n\n", "7\n8\n\n"])
			assert.throws(() => readPlayers(fileOf(`${above}${cell}\n9\n`)), /row 4:/, cell);
	}
	for (const text of [
		"1.23457E+09\n7\n",
		"1,234\n7\n",
		"#REF!\n7\n",
		"１２\n7\n",
		"user 1234567\n7\n",
		"7\nuser id\n8\n",
		"user id,player id\n1,2\n",
		"Ann,7\nBob,8\n",
	]) {
		assert.throws(() => readPlayers(fileOf(text)), /row 1/, text);
	}
	assert.throws(() => readPlayers(fileOf("name,user id\nAnn,\n")), /row 2/);
	assert.throws(() => readPlayers(fileOf("")), /no player/);
	assert.throws(() => readPlayers(fileOf("7\n".repeat(5_000_001))), /over 10 MB/);
});

test(".env is read as people save it, and a line that cannot be is not skipped", () => {
	for (const text of [
		"BATON_SERVER=http://a/records\nBATON_TOKEN=b=",
		'Zoë\'s settings\n\n  BATON_SERVER = http://a/records  # live\n \nexport BATON_TOKEN="b="\n',
		"BATON_SERVER=http://a/records;\nBATON_TOKEN='b=';\n",
	]) {
		for (const file of savedForms(text)) {
			const { BATON_SERVER, BATON_TOKEN } = readEnvFile(file);
			assert.deepEqual([BATON_SERVER, BATON_TOKEN], ["http://a/records", "b="], text);
		}
	}
	assert.throws(() => readEnvFile(fileOf("\nBATON_SERVER: http://a\n")), /line 2/);
});

test("the store, its scope and the pattern of keys come from .env, unless the command names them", () => {
	const env = { BATON_SERVER: "a", BATON_TOKEN: "b", BATON_SCOPE: "s", BATON_KEY_PATTERN: "User_{UserId}" };
	const read = (...args: Array<string>) => (readRequest(["look", "7", ...args], () => env) as Request).access;
	assert.deepEqual([read().scope, read().key], ["s", "User_{UserId}"]);
	assert.equal(read("--key", "P{UserId}").key, "P{UserId}");
});

test("the command line takes negative numbers, fields, and only days that exist", () => {
	const read = (...args: Array<string>) =>
		readRequest(args, () => ({ BATON_SERVER: "a", BATON_TOKEN: "b" })) as Request;
	const { words, id } = read("send", "-1", "grant", "-500", "--id", "-2");
	assert.deepEqual([words, id], [["send", "-1", "grant", "-500"], "-2"]);
	assert.throws(() => read("erase", "7", "--at", "2h"), /--at works only with look/);
	assert.deepEqual(readValue(["coins=500", "item=sword"]), { coins: 500, item: "sword" });
	for (const torn of [["{coins: 500}"], ["'{coins:", "500}'"]]) assert.throws(() => readValue(torn), /coins=500/);
	for (const day of ["2025-11-31T10:00Z", "2025-13-01"]) assert.throws(() => readTime(day), /not a time/);
	process.env.TZ = "Asia/Tokyo";
	for (const text of ["2025-12-24", "2025-12-24 00:00"])
		assert.equal(readTime(text).toJSON(), "2025-12-23T15:00:00.000Z");
});

test("a value means the same on the command line and in a file", () => {
	const inFile = (cell: string) =>
		new ValueColumn("a", ["a"], false).read({ row: 2, cells: [cell], width: 1, text: cell });
	for (const [text, value] of [
		["False", false],
		["TRUE", true],
		["-1.5", -1.5],
		['{"On":true}', { On: true }],
	] as const) {
		assert.deepEqual([readValue([text]), readValue([`a=${text}`]), inFile(text)], [value, { a: value }, value]);
	}
	for (const text of ["123456789012345678", "1234567890123456800", '{"id":123456789012345678}']) {
		for (const read of [() => readValue([text]), () => readValue([`a=${text}`]), () => inFile(text)])
			assert.throws(read, /rounded/);
	}
	for (const text of ["null", "{id:1}", "4K"])
		for (const read of [() => readValue([`a=${text}`]), () => inFile(text)]) assert.throws(read);
	assert.deepEqual(readValue(["coins=1000000000000000000"]), { coins: 1e18 });
	for (const text of ["nil", "Nil", "null", "NULL", "undefined", "NaN"]) {
		for (const read of [() => readValue([text]), () => readValue([`a=${text}`]), () => inFile(text)])
			assert.throws(read, /missing value/, text);
	}
	assert.deepEqual(readValue(['skin="4K"']), { skin: "4K" });
	assert.throws(() => readValue(["skin=4K"]), /write 'skin="4K"'$/);
});

test("a doubtful field is refused with each meaning, and honest text is sent as typed", () => {
	for (const [word, bare, value] of [
		["a=nil", "a=false", false],
		["a=sword,", "a=sword", "sword"],
		["a=false;", "a=false", false],
		["a=,sword", "a=sword", "sword"],
		["a==sword", "a=sword", "sword"],
		["a=sword\r", "a=sword", "sword"],
		["a= sword", "a=sword", "sword"],
		["a='sword'", "a=sword", "sword"],
		["a=“sword”", "a=sword", "sword"],
		['a="sword",', "a=sword", "sword"],
		['a=\\"sword\\"', "a=sword", "sword"],
	] as const) {
		assert.throws(
			() => readValue([word, "count=5"]),
			({ correction }: UsageError) => {
				assert.deepEqual([correction!.wrong, correction!.choices[0]], [word, bare]);
				assert.deepEqual(
					correction!.choices.map((choice) => readValue([choice])),
					[{ a: value }, { a: word.slice(2) }],
				);
				return true;
			},
			word,
		);
	}
	for (const word of ["a=sword count=5", "a=sword, count=5", "a=sword;count=5", "a=,"])
		assert.throws(() => readValue([word]), /would send the string.*If you mean a string/, word);
	assert.throws(() => readValue(["a=it's x=5"]), /write 'a="it'\\''s x=5"'$/);
	assert.throws(() => readValue(["sword"]), /write a string as '"sword"'/);
	const texts = [
		"None",
		"Nile",
		"Sorry, Ann!",
		"Thanks.",
		";)",
		"players'",
		"'tis",
		'say "hi"',
		"YQ==",
		"https://a.example/?b=1&c=2",
	];
	for (const text of texts) assert.deepEqual(readValue([`a=${text}`]), { a: text });
});

test("a message's name that may be a value or a player needs JSON's quotes", async () => {
	const nameOf = async (...words: Array<string>): Promise<unknown> => {
		const request = readRequest(["send", "7", ...words], () => ({
			BATON_SERVER: "a",
			BATON_TOKEN: "b",
		})) as Request;
		const names = new Array<string>();
		const desk = {
			look: () => Promise.resolve({ key: "Player_7", kind: "record" }),
			send: (_: number, name: string) => Promise.resolve({ key: "Player_7", count: names.push(name) }),
		};
		const begun = await begin(commandOf(request), desk as unknown as Desk, request);
		if ("run" in begun) await begun.run();
		return names[0];
	};
	for (const [name, ...rest] of [
		["8", "500"],
		["8"],
		["8,9", "grant"],
		["Player_8", "500"],
		["U.8", "500", "--key", "U.{UserId}"],
		["true", "500"],
		["undefined", "500"],
		["grant,", "500"],
		["grant:", "500"],
		["grant 500"],
		["grant coins=500"],
	] as const) {
		await assert.rejects(
			nameOf(name, ...rest),
			({ message }: Error) => message.endsWith(`write '"${name}"'`),
			name,
		);
		if (rest[0] !== "grant") assert.equal(await nameOf(`"${name}"`, ...rest), name);
	}
	await assert.rejects(nameOf('"sword"'), /looks like a value/);
	for (const name of ["grant2", "2x_boost", "season 2", "shop:refund", "Player_ban"])
		assert.equal(await nameOf(name, "1"), name);
	assert.equal(await nameOf("daily reward"), "daily reward");
});

test("a sweep fails if a removal or a read has failed", async () => {
	const request = readRequest(["sweep"], () => ({ BATON_SERVER: "a", BATON_TOKEN: "b" })) as Request;
	const hasFailed = async (journals: number, failed: number) => {
		const desk = { sweep: () => Promise.resolve({ journals, markers: 0, kept: 0, young: 0, failed }) };
		const begun = await begin(commandOf(request), desk as unknown as Desk, request);
		return ("run" in begun ? await begun.run() : begun).hasFailed;
	};
	assert.deepEqual([await hasFailed(1, 0), await hasFailed(1, 1), await hasFailed(0, 1)], [false, true, true]);
});

test("only the game's data are sealed, and they come back byte for byte", () => {
	const data = '{ "secret": ["}\\\\", "\\"]", null, {"Data":{}}] }';
	for (const value of [
		`{"Data":${data},"Pending":{"Id":"open","Data":${data}}}`,
		`{"Entries":{"Data":{"Seen":["open"],"Data":${data}}}}`,
		`{"T":{"Data":{"open":{"P":${data}}}}}`,
	]) {
		for (const text of [value, `{"value":${value}}`]) {
			assert.deepEqual([seal(text).includes("secret"), seal(text).includes('"open"')], [false, true]);
			assert.equal(unseal(JSON.stringify(JSON.parse(seal(text)))), text);
		}
	}
});

test("open requests stay readable beside sealed data, and only their orders are sealed", () => {
	const secret = '{ "secret": ["},\\"", null, {}], "CKEscrow": {"Kind":"CKEscrow"} }';
	const open = `"Open":{"id":{"Name":"buy","Order":${secret}},"other":{"Name":"sell","Order":"secret"}}`;
	for (const data of [
		`{"a":${secret},"b":12345678901234567890,"CKEscrow":{"Kind":"CKEscrow",${open},"Own":"secret"}}`,
		`{"CKEscrow":{"Kind":"CKEscrow",${open},"List":[${secret}]}}`,
	]) {
		const text = `{"Data":${data}}`;
		assert.match(seal(text), /"CKEscrow":\{"Kind":"CKEscrow","Open":\{"id":\{"Name":"buy"/);
		assert.doesNotMatch(seal(text), /secret/);
		assert.equal(unseal(JSON.stringify(JSON.parse(seal(text)))), text);
	}
	assert.doesNotMatch(seal('{"Data":{"CKEscrow":{"Kind":"mine","Open":{}}}}'), /CKEscrow/);
});

test("the progress bar fills on a terminal, and stays out of a pipe", (context) => {
	const { isTTY } = process.stderr;
	context.after(() => (process.stderr.isTTY = isTTY));
	const write = context.mock.method(process.stderr, "write", () => true);
	for (const isTerminal of [false, true]) {
		process.stderr.isTTY = isTerminal;
		for (const done of [1, 2]) showProgress(done, 2);
	}
	assert.match(write.mock.calls.map((call) => call.arguments[0]).join(""), /^\r\[#+ +\] 1\/2\r\[#+\] 2\/2\n$/);
});
