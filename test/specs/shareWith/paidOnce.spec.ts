import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { receipts } from "../../../src/receipts/receipts";
import { MARKER_STORE } from "../../../src/recovery/markerStore";
import { withTagsOf } from "../../../src/repair/metaTags";
import { Library } from "../../simulation/fleet/games";
import { GIFT, Session } from "../../simulation/lifetimes/api";
import { GameServer, startGameServer } from "../../simulation/lifetimes/gameServer";
import { Office } from "../admin/office";
import { same, textOf } from "../assertions";
import { KEY, playWith, recordOf, STORE } from "../game";
import { boot } from "../host";
import { LIBRARIES } from "./scene";

const USER = 1;
const HOUR = 3600;

/** A game whose servers have a driver or a drop-in, on the same records. */
class MixedGame {
	public readonly office: Office;

	public constructor(
		public readonly world: World,
		private readonly library: Library,
	) {
		this.office = new Office(world);
	}

	public start(kind: "driver" | "dropIn", version = 0): GameServer {
		return startGameServer(this.world, boot, {
			kind,
			version,
			library: this.library,
			isLastRelease: false,
			options: {},
		});
	}

	public join({ server, api }: GameServer, user = USER): Session {
		const player = server.join(user);
		return server.run(() => api.open(player, () => true))!;
	}

	/** Runs `body` on a new server, which then shuts down. Returns a time at which its version was current. */
	public on(kind: "driver" | "dropIn", body: (at: GameServer) => unknown): number {
		const at = this.start(kind);
		body(at);
		at.server.shutdown();
		const moment = this.world.cloudTime() + 1;
		this.world.wait(HOUR);
		return moment;
	}

	/** Sends a driver's message that waits for the next join. */
	public send(id: string): void {
		this.office.ask((desk) => desk.send(USER, GIFT, id)).unwrap();
		this.world.wait(HOUR);
	}

	/** Repeats the receipt `id` on a driver with this many migrations, and returns how often it is granted in all. */
	public timesGranted(id: string, version = 0): number | undefined {
		const at = this.start("driver", version);
		const session = this.join(at);
		same(
			at.server.run(() => session.buy(id)),
			true,
			"granted",
		);
		const times = session.data().tags.get(id);
		at.server.shutdown();
		return times;
	}
}

export = () => {
	it("a restore merges ProfileService's purchase ids in the form that the game keeps them", () => {
		const tagged = (ProfilePurchaseIds: unknown) => ({
			...recordOf(0),
			MetaData: { MetaTags: { ProfilePurchaseIds } },
		});
		const cases: Array<{ earlier?: object; current?: object; merged?: object }> = [
			{ earlier: ["a", "b"], current: ["b", 5, { id: "c" }], merged: ["a", "b", 5, { id: "c" }] },
			{ earlier: { a: true }, current: { b: 7 }, merged: { a: true, b: 7 } },
			{ earlier: ["a"], current: { b: true }, merged: { b: true } },
			{ earlier: ["a"], merged: ["a"] },
			{ current: ["b"], merged: ["b"] },
			{},
		];
		for (const { earlier, current, merged } of cases)
			same(textOf(withTagsOf(tagged(earlier), tagged(current))), textOf(tagged(merged)), "the record");
	});

	it("rule S35: a purchase is not granted again after a message to its offline buyer has removed its id", () => {
		playWith({ attach: false, driver: { shareWith: "ProfileStore" } }, (lobby, world) => {
			const Data = { coins: 0, PurchaseIdCache: ["gem"] };
			world.store(STORE).set(KEY, { Data, MetaData: { SessionLoadCount: 1 }, GlobalUpdates: [0, []] });
			const reset = lobby.run(() => lobby.driver.message("reset", ({ coins }) => ({ coins })));
			lobby.attach();
			same(lobby.run(() => reset.send(KEY, undefined)).unwrap(), "applied", "the message");
			const { player, profile } = lobby.join();
			const process = lobby.run(() => receipts(lobby.driver, { 5: ({ coins }) => ({ coins: coins + 1 }) }));
			lobby.run(() => process({ PlayerId: player.UserId, ProductId: 5, PurchaseId: "gem" } as ReceiptInfo));
			same(profile.data.coins, 0, "coins");
		});
	});

	it("a restore does not put back a message that now waits for a handler instead", () => {
		simulate({}, (world) => {
			const mixed = new MixedGame(world, "ProfileStore");
			mixed.on("dropIn", (at) => mixed.join(at));
			mixed.office.ask((desk) => desk.send(USER, GIFT, "gift", "order")).unwrap();
			world.wait(HOUR);
			const waits = world.cloudTime();
			world.wait(1);
			mixed.office.ask((desk) => desk.sendToHandler(USER, GIFT, { Type: "gift" }, "order")).unwrap();
			const { waiting, forHandler } = mixed.office.ask((desk) => desk.restore(USER, waits)).unwrap();
			same(`${waiting} ${forHandler?.size()}`, "nil 1", "what waits for a driver and for a handler");
		});
	});

	for (const library of LIBRARIES) {
		const play = (body: (mixed: MixedGame, world: World) => void): void => {
			simulate({}, (world) => body(new MixedGame(world, library), world));
		};

		describe(`rule S35: a driver does not grant a purchase of the drop-in for ${library} again`, () => {
			it("if only the crashed server's log has it, with or without a migration that removes its id", () => {
				for (const version of [0, 1])
					play((mixed, world) => {
						const at = mixed.start("dropIn");
						const session = mixed.join(at);
						world.wait(20);
						at.server.partition("DataStore");
						at.server.spawn(() => session.buy("gem"));
						world.wait(12);
						at.server.crash();
						world.wait(30);
						same(mixed.timesGranted("gem", version), 1, "at the next join");
						same(mixed.timesGranted("gem", version), 1, "at the join after that");
					});
			});

			it("if it is in a commit that a crash has interrupted", () =>
				play((mixed, world) => {
					const at = mixed.start("dropIn");
					const session = mixed.join(at);
					world.wait(20);
					world.faults.add({
						service: "DataStore",
						store: MARKER_STORE,
						durableOnly: true,
						effect: "crashAfter",
					});
					const edit = (): void => at.server.spawn(() => session.buy("gem"));
					at.server.spawn(() => at.api.mail!({ ...session, edit }, 2, "mail"));
					world.waitUntil(() => !at.server.alive, 60);
					world.wait(30);
					same(mixed.timesGranted("gem", 1), 1, "the goods");
				}));

			it("after an overwrite has rolled it back, and a restore has brought it back", () => {
				for (const restoresInGame of [false, true])
					play((mixed, world) => {
						mixed.on("dropIn", (at) => mixed.join(at));
						const bought = mixed.on("dropIn", (at) => {
							const session = mixed.join(at);
							at.server.run(() => session.buy("gem"));
						});
						mixed.on("dropIn", ({ server, api }) => server.run(() => api.overwrite!(USER, "rollback", 2)));
						if (restoresInGame) {
							const { server, api } = mixed.start("driver", 1);
							server.run(() => api.restoreAt!(USER, bought));
						} else mixed.office.ask((desk) => desk.restore(USER, bought)).unwrap();
						world.wait(1);
						same(mixed.timesGranted("gem", 1), 1, "the goods");
					});
			});

			it("but grants one that a restore has discarded with the log", () =>
				play((mixed, world) => {
					const before = mixed.on("dropIn", (at) => mixed.join(at));
					const at = mixed.start("dropIn");
					const session = mixed.join(at);
					world.wait(20);
					at.server.partition("DataStore");
					at.server.spawn(() => session.buy("gem"));
					world.wait(12);
					at.server.crash();
					world.wait(30);
					const { server, api } = mixed.start("driver");
					server.run(() => api.restoreAt!(USER, before));
					same(mixed.timesGranted("gem"), 1, "the goods");
				}));
		});

		describe(`rule S28: an overwrite by the drop-in for ${library}`, () => {
			const tagsOn = (mixed: MixedGame): string => {
				const { tags } = mixed.join(mixed.start("driver")).data();
				return [...tags]
					.map(([id, times]) => `${id} ${times}`)
					.sort()
					.join();
			};

			it("removes a driver's messages that the holder's log has applied, however far apart they were sent", () =>
				play((mixed, world) => {
					mixed.on("driver", (at) => mixed.join(at));
					mixed.send("first");
					mixed.send("second");
					mixed.join(mixed.start("driver"));
					world.wait(30);
					mixed.on("dropIn", ({ server, api }) => server.run(() => api.overwrite!(USER, "edit")));
					same(tagsOn(mixed), "edit 1, first 1, second 1", "the data");
				}));

			it("removes a message that a restore has put back, if its version includes it", () =>
				play((mixed, world) => {
					mixed.on("driver", (at) => mixed.join(at));
					mixed.send("first");
					const waits = world.cloudTime() - 1;
					mixed.on("driver", (at) => mixed.join(at));
					mixed.send("second");
					mixed.on("driver", (at) => mixed.join(at));
					mixed.office.ask((desk) => desk.restore(USER, waits)).unwrap();
					mixed.on("dropIn", ({ server, api }) => server.run(() => api.overwrite!(USER, "rollback", 2)));
					same(tagsOn(mixed), "first 1, rollback 1, second 1", "the data");
				}));

			it("keeps a message that its data lacks", () =>
				play((mixed) => {
					mixed.on("driver", (at) => mixed.join(at));
					mixed.send("first");
					mixed.on("dropIn", ({ server, api }) => server.run(() => api.overwrite!(USER, "edit")));
					mixed.on("dropIn", ({ server, api }) => server.run(() => api.overwrite!(USER, "rollback", 3)));
					same(tagsOn(mixed), "first 1, rollback 1", "the data");
				}));
		});
	}
};
