import { simulate } from "../../../kit/cloud/simulate";
import { StoreProfile } from "../../../src/dropIn/storeTypes";
import { expectText, same } from "../assertions";
import { SETTLE_SECONDS } from "../game";
import { Lobby } from "./lobby";
import { Data, template } from "./programs";

const withMetatable = (fields: object, metatable: object): Data => setmetatable(fields, metatable as never) as Data;
const textOf = ({ coins, pets }: Data): string => `${coins} coins, ${pets.size()} pets`;

/** Runs `body` with a profile that has saved 500 coins and a pet. */
function play(body: (lobby: Lobby, profile: StoreProfile<Data>) => void): void {
	simulate({ profile: "live" }, (world) => {
		const lobby = new Lobby(world);
		const profile = lobby.start();
		profile.Data.coins = 500;
		profile.Data.pets.push({ level: 1 });
		lobby.save(profile);
		world.wait(SETTLE_SECONDS);
		body(lobby, profile);
	});
}

/** Returns what the next server loads after a crash, with the template's values for missing fields. */
function afterCrash(lobby: Lobby): string {
	lobby.server.world.wait(3);
	return textOf({ ...template(), ...lobby.crash().start().Data });
}

const PROXIES: Record<string, (data: Data) => Data> = {
	"an empty proxy": (data) => withMetatable({}, { __index: data, __newindex: data }),
	"a proxy with functions and a field of its own": (data) =>
		withMetatable(
			{ changes: 0 },
			{
				__index: (_: object, key: string) => rawget(data, key),
				__newindex: (_: object, key: string, value: unknown) => rawset(data, key, value),
			},
		),
	"a proxy with a locked metatable": (data) =>
		withMetatable({}, { __index: data, __newindex: data, __metatable: "locked" }),
};

export = () => {
	for (const [name, wrap] of pairs(PROXIES)) {
		describe(`${name} in place of Data`, () => {
			it("erases nothing in a crash, and fires OnError", () =>
				play((lobby, profile) => {
					profile.Data = wrap(profile.Data);
					same(afterCrash(lobby), "500 coins, 1 pets", "the data");
					expectText(lobby.errors.join(), "is a proxy");
				}));

			it("erases nothing in a crash after the game has removed one field through it", () =>
				play((lobby, profile) => {
					const boosted = profile as StoreProfile<Data & { boost?: number }>;
					boosted.Data.boost = 2;
					lobby.save(profile);
					profile.Data = wrap(profile.Data);
					boosted.Data.boost = undefined;
					same(afterCrash(lobby), "500 coins, 1 pets", "the data");
				}));

			it("loses no change if the game puts the plain table back at the leave", () =>
				play((lobby, profile) => {
					const data = profile.Data;
					profile.Data = wrap(data);
					profile.Data.coins += 1;
					lobby.server.world.wait(10);
					profile.Data = data;
					lobby.server.run(() => profile.EndSession());
					same(afterCrash(lobby), "501 coins, 1 pets", "the data");
				}));
		});
	}

	describe("Data that has a metatable but is no proxy", () => {
		it("is saved if it is a reset to the fallback values of __index", () =>
			play((lobby, profile) => {
				profile.Data = withMetatable({}, { __index: template() });
				same(afterCrash(lobby), "0 coins, 0 pets", "the data");
				same(lobby.errors.join(), "", "the errors");
			}));

		it("is saved if __newindex only guards against new fields", () =>
			play((lobby, profile) => {
				withMetatable(profile.Data, { __index: template(), __newindex: () => error("no such field") });
				profile.Data.coins += 1;
				same(afterCrash(lobby), "501 coins, 1 pets", "the data");
				same(lobby.errors.join(), "", "the errors");
			}));
	});
};
