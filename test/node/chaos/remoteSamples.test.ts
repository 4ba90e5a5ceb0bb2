import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { makeGame } from "../../../tools/lib/packedGame.ts";
import { fromRoot } from "../../../tools/lib/root.ts";
import { makeModel } from "../../../tools/release/model.ts";
import { packedPackages } from "../integration/builds.ts";
import { spendingExamples } from "../integration/docs/spending.ts";
import { wholeLuau, wholeTypeScript, withoutCooldown } from "../integration/docs/wholeSamples.ts";
import { runKit } from "../support/runKit.ts";

const GAMES = process.env.BATON_CHAOS_GAMES ?? "20";

/** A sample that connects a remote, or has a function for a client's unchecked arguments. */
const TAKES_CLIENT_INPUT = /OnServer(Event|Invoke)|^local function \w+\(player: Player, .*: any\b/m;

/**
 * The samples that `test/remoteSamples/src/games.luau` plays. Each has an edit that breaks its Luau version, which
 * proves that the game reaches that line.
 */
const BUGS: Readonly<Record<string, readonly [line: string, broken: string]>> = {
	sellPet: ["price < 0 or price % 1 ~= 0", "false"],
	sellAsync: ["price < 0 or price % 1 ~= 0", "false"],
	guildBank: [" and amount >= 1 and amount % 1 == 0", ""],
	limitedDrop: ["data.hasOrdered or ", ""],
	market: ["stall.till += offer.price", ""],
	robuxGift: [", { id = id }", ""],
	restock: ["data.coins < PRICE", "false"],
	saveSlots: ["not table.find({ 1, 2, 3 }, slot)", "false"],
	luauExample: [" and (coins :: number) > 0", ""],
};

/** The Luau example game, without its endless loop that pays every player. */
const LUAU_EXAMPLE = {
	name: "luauExample",
	code: readFileSync(fromRoot("example/luau/src/Main.server.luau"), "utf8").replace(/^while true do.*/ms, ""),
	exports: ["playerData"],
};
const SAMPLES = { ts: spendingExamples("ts"), luau: [...spendingExamples("luau"), LUAU_EXAMPLE] };

// Each search overwrites the compiled `chaos` module.
const sources: Record<string, string> = { "chaos.luau": "" };
for (const language of ["ts", "luau"] as const) {
	for (const { name, code, exports = ["playerData", name] } of SAMPLES[language]) {
		if (!(name in BUGS)) continue;
		const module = (language === "ts" ? wholeTypeScript : wholeLuau)(withoutCooldown(code), exports);
		sources[`${language}/${name}.${language}`] = module;
		if (language === "luau") sources[`broken/${name}.luau`] = module.replace(...BUGS[name]!);
	}
}
const packed = await packedPackages();
await makeModel(packed.folder);
const { game } = await makeGame(packed, ["test", "remoteSamples"], sources);

function search(name: string, version: string, games: string): ReturnType<typeof runKit> {
	const chaos = `return require(script.Parent.games).${name}(require(script.Parent.${version}.${name}))`;
	writeFileSync(join(game, "out", "chaos.luau"), chaos);
	return runKit(game, "chaos", "--games", games, "--whole");
}

test("every sample that takes a client's input is played", () => {
	const played = SAMPLES.luau.filter(({ name }) => name in BUGS).map(({ code }) => code);
	const missing = SAMPLES.luau.filter(({ code }) => TAKES_CLIENT_INPUT.test(code) && !played.includes(code));
	assert.deepEqual(
		missing.map(({ name }) => name),
		[],
	);
});

for (const name of Object.keys(BUGS)) {
	for (const language of ["ts", "luau"].filter((each) => `${each}/${name}.${each}` in sources)) {
		test(`${name} (${language}) keeps its rules against exploiters and slow calls`, async () => {
			const { code, output } = await search(name, language, GAMES);
			assert.equal(code, 0, output);
		});
	}

	test(`${name} breaks a rule without "${BUGS[name]![0].trim()}"`, async () => {
		assert.match(
			(await search(name, "broken", "40")).output,
			/Broken: (every balance|no (id|coin|pet) |only slots)/,
		);
	});
}
