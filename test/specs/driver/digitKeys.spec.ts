import { expectText, failureOf, holds, same, thrownBy } from "../assertions";
import { Game, play, playWith, recordOf, STORE } from "../game";

const ID = "48103520";

const OPENINGS: Record<string, (lobby: Game) => unknown> = {
	get: ({ driver }) => driver.get(ID),
	load: ({ driver }) => driver.load(ID).unwrap(),
	peek: ({ driver }) => driver.peek(ID).unwrap(),
	lockless: ({ driver }) => driver.lockless(ID).unwrap(),
	listVersions: ({ driver }) => driver.listVersions(ID).unwrap(),
	restoreAt: ({ driver, world }) => driver.restoreAt(ID, world.cloudTime() - 1),
};

export = () => {
	for (const [name, open] of pairs(OPENINGS)) {
		it(`${name} of a user id in a string warns once on an attached driver, and names the line`, () =>
			play((lobby) => {
				lobby.run(() => open(lobby));
				lobby.run(() => lobby.driver.peek("5000007919"));
				const texts = lobby.server.warnings.filter((text) => holds(text, "[id_as_key]"));
				same(texts.size(), 1, "the warnings");
				expectText(texts[0], `"${ID}"`, STORE, "digitKeys.spec", "pass a number");
			}));

		it(`${name} of a key of digits is silent if the driver is unattached, or its users have such keys`, () => {
			for (const options of [{ attach: false }, { driver: { key: ({ UserId }: Player) => `${UserId}` } }])
				playWith(options, (lobby) => {
					lobby.run(() => open(lobby));
					same(lobby.warned("[id_as_key]"), 0, "the warnings");
				});
		});
	}

	it("send still refuses a user id in a string after a peek, and after lockless has got a number", () =>
		play((lobby) => {
			const tip = lobby.driver.message<number>("tip", (data, coins) => ({ coins: data.coins + coins }));
			lobby.run(() => lobby.driver.peek(ID)).unwrap();
			lobby.run(() => lobby.driver.lockless(55 as never)).unwrap();
			same(failureOf(lobby.run(() => tip.send(ID, 1))).type, "invalid_key", "the error");
			same(lobby.record(ID), undefined, "the record");
		}));

	for (const key of ["1337", "Infinity"]) {
		it(`an unattached driver erases the key "${key}", and throws if no record has it`, () =>
			playWith({ attach: false }, (clans, world) => {
				for (const each of [key, "Player_1337"]) world.store(STORE).set(each, recordOf(5));
				clans.run(() => clans.driver.erase(key)).unwrap();
				same(`${clans.coins(key)} ${clans.coins("Player_1337")}`, "nil 5", "the stored coins");
				thrownBy(() => clans.run(() => clans.driver.erase(key)), "as a number", "No record has that key");
			}));
	}

	it("an attached driver throws instead of erasing a key of digits", () =>
		play((lobby, world) => {
			world.store(STORE).set(ID, recordOf(5));
			thrownBy(() => lobby.run(() => lobby.driver.erase(ID)), "as a number");
			same(lobby.coins(ID), 5, "the stored coins");
		}));

	it("lockless opens a whole number as its digits, and rejects a fraction", () =>
		playWith({ attach: false }, (clans) => {
			const { driver } = clans;
			clans.run(() => {
				const clan = driver.lockless(1337 as never).unwrap();
				same(clan.key, "1337", "the key");
				clan.increment("coins", 5);
				driver.lockless("1337").unwrap().save().unwrap();
			});
			same(clans.coins("1337"), 5, "the stored coins");
			same(failureOf(driver.lockless(1.5 as never)).type, "invalid_key", "the error");
		}));
};
