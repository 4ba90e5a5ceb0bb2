import { simulate } from "../../../kit/cloud/simulate";
import { ScannedSession } from "../../../src/dropIn/scannedSession";
import { StoreProfile } from "../../../src/dropIn/storeTypes";
import { must, same } from "../assertions";
import { Lobby } from "./lobby";
import { Data } from "./programs";

/** A game's `MessageHandler`. `pay` adds the pet if its player is still there. */
type Handler = (pay: () => void, pause: (seconds: number) => void, processed: () => void) => void;

/** Loads the profile, and gives it `handler`. */
function visit(lobby: Lobby, handler: Handler): StoreProfile<Data> {
	const { server } = lobby;
	const profile = lobby.start();
	const pay = (): unknown => profile.IsActive() && profile.Data.pets.push({ level: 1 });
	server.run(() => profile.MessageHandler((_, processed) => handler(pay, (it) => server.task.wait(it), processed)));
	return profile;
}

/** Runs `body` while a gift waits for the profile. */
function play(body: (lobby: Lobby, send: () => void) => void): void {
	simulate({ profile: "live" }, (world) => {
		const lobby = new Lobby(world);
		body(lobby, () => lobby.server.run(() => lobby.store.MessageAsync("a", { pet: true })));
	});
}

function leave({ server }: Lobby, profile: StoreProfile<Data>): void {
	server.run(() => profile.EndSession());
	server.world.wait(10);
}

/** Returns the player's pets after a visit that is long enough for `handler`. */
function petsAfterStay(lobby: Lobby, handler: Handler): number {
	const profile = visit(lobby, handler);
	lobby.server.world.wait(5);
	return profile.Data.pets.size();
}

const paysFirst: Handler = (pay, pause, processed) => {
	pay();
	pause(0.5);
	processed();
};

const yieldsFirst: Handler = (pay, pause, processed) => {
	pause(1);
	pay();
	processed();
};

export = () => {
	describe("rule S26: a MessageHandler that yields", () => {
		it("after paying pays once, although its player leaves as soon as the pet appears", () =>
			play((lobby, send) => {
				send();
				for (const _ of $range(1, 3)) leave(lobby, visit(lobby, paysFirst));
				same(petsAfterStay(lobby, paysFirst), 1, "the pets");
			}));

		it("after paying pays once for a message that arrives during the session", () =>
			play((lobby, send) => {
				const profile = visit(lobby, paysFirst);
				lobby.server.spawn(send);
				lobby.server.world.waitUntil(() => !profile.Data.pets.isEmpty(), 30);
				leave(lobby, profile);
				same(petsAfterStay(lobby, paysFirst), 1, "the pets");
			}));

		it("after paying pays once if the server shuts down, or another takes the profile", () => {
			for (const closes of [true, false]) {
				play((lobby, send) => {
					send();
					const other = new Lobby(lobby.server.world);
					const slow: Handler = (pay, pause, processed) => paysFirst(pay, () => pause(1.9), processed);
					visit(lobby, slow);
					if (closes) lobby.server.shutdown();
					same(petsAfterStay(other, slow), 1, "the pets");
				});
			}
		});

		it("before paying destroys no gift if its player leaves meanwhile", () =>
			play((lobby, send) => {
				send();
				leave(lobby, visit(lobby, yieldsFirst));
				same(petsAfterStay(lobby, yieldsFirst), 1, "the pets");
			}));

		it("after paying erases nothing if the game clears Data at the leave", () =>
			play((lobby, send) => {
				send();
				const profile = visit(lobby, paysFirst);
				profile.Data.coins = 500;
				lobby.server.run(() => profile.EndSession());
				lobby.server.world.wait(0.4);
				table.clear(profile.Data);
				lobby.server.world.wait(10);
				same(lobby.start().Data.coins, 500, "the coins");
			}));

		for (const seconds of [0, 1.5]) {
			it(`before paying destroys no gift if another message's handler pays, and confirms after ${seconds} s`, () =>
				play((lobby, send) => {
					for (const _ of $range(1, 2)) send();
					let calls = 0;
					const mixed: Handler = (pay, pause, processed) => {
						if (++calls > 1) return yieldsFirst(pay, pause, processed);
						pay();
						if (seconds > 0) pause(seconds);
						processed();
					};
					leave(lobby, visit(lobby, mixed));
					must(petsAfterStay(lobby, yieldsFirst) >= 2, "a gift is destroyed");
				}));
		}

		for (const [name, handler] of pairs({ after: paysFirst, before: yieldsFirst })) {
			it(`${name} paying pays 40 waiting gifts once each, although its player leaves at once`, () =>
				play((lobby, send) => {
					for (const _ of $range(1, 40)) send();
					leave(lobby, visit(lobby, handler));
					same(petsAfterStay(lobby, handler), 40, "the pets");
				}));
		}

		it("causes at most 20 scans for 200 waiting gifts [long]", () =>
			play((lobby, send) => {
				for (const _ of $range(1, 200)) send();
				const sessions = ScannedSession as unknown as { peek: (session: object) => unknown };
				const { peek } = sessions;
				let scans = 0;
				sessions.peek = (session) => {
					scans += 1;
					return peek(session);
				};
				const [isOk, profile] = pcall(() => visit(lobby, yieldsFirst));
				sessions.peek = peek;
				must(isOk, tostring(profile));
				must(scans > 0 && scans <= 20, `${scans} scans`);
				lobby.server.world.wait(5);
				same(profile.Data.pets.size(), 200, "the pets");
			}));

		it("after confirming does not delay the release", () =>
			play((lobby, send) => {
				send();
				const { server } = lobby;
				const profile = visit(lobby, (pay, pause, processed) => {
					paysFirst(pay, pause, processed);
					pause(1000);
				});
				server.world.wait(10);
				server.run(() => profile.EndSession());
				server.world.wait(1.5);
				must(lobby.stored().MetaData?.ActiveSession === undefined, "the profile is still locked");
			}));

		it("for ever delays the release by only 2 s", () =>
			play((lobby, send) => {
				send();
				const { server } = lobby;
				const profile = visit(lobby, (pay, pause, processed) => paysFirst(pay, () => pause(1000), processed));
				server.run(() => profile.EndSession());
				server.world.wait(4);
				must(lobby.stored().MetaData?.ActiveSession === undefined, "the profile is still locked");
			}));
	});
};
