import { simulate } from "../../../kit/cloud/simulate";
import { WorldOptions } from "../../../kit/cloud/world";
import { create } from "../../../src/dropIn/profileStore";
import { StoreProfile } from "../../../src/dropIn/storeTypes";
import { expectText, same } from "../assertions";

interface Data {
	Cash: number;
	LeftAt: number;
	Base: { Level: number; Blocks: Array<string>; Owned: Record<string, boolean> };
	Bar?: Array<string>;
}

interface Habits {
	readonly join?: (data: Data) => unknown;
	readonly play?: (data: Data) => unknown;
	/** In the frame of the leave, before it. */
	readonly last?: (data: Data) => unknown;
	readonly leave?: (data: Data, now: number) => unknown;
	readonly sessions?: number;
}

/** The warnings of a live server whose game ends each session from `PlayerRemoving`. */
function warningsOf({ join, play, last, leave, sessions = 1 }: Habits, options: WorldOptions): ReadonlyArray<string> {
	let warnings: ReadonlyArray<string> = [];
	simulate(options, (world) => {
		const server = world.startServer();
		const { platform } = server;
		const template: Data = { Cash: 100, LeftAt: 0, Base: { Level: 1, Blocks: ["floor"], Owned: {} } };
		const store = server.run(() => create(platform).New("Players", template));
		let profile: StoreProfile<Data>;
		server.run(() =>
			platform.players.PlayerRemoving.Connect(() => {
				leave?.(profile.Data, platform.time());
				profile.EndSession();
			}),
		);
		for (const user of $range(1, sessions)) {
			const player = server.join(user);
			profile = server.run(() => store.StartSessionAsync(`Player_${user}`));
			join?.(profile.Data);
			world.wait(7);
			play?.(profile.Data);
			world.wait(7);
			last?.(profile.Data);
			server.leave(player);
			world.wait(5);
		}
		warnings = server.warnings;
	});
	return warnings;
}

const build = (data: Data) => (data.Base.Blocks = ["floor", "wall"]);

const LATE: Record<string, [path: string, habits: Habits]> = {
	"a list that the leave fills": ["Data.Base.Blocks in", { play: (data) => (data.Cash -= 10), leave: build }],
	"beside a field that changes in play": ["Data.Base.Blocks in", { play: (data) => ++data.Base.Level, leave: build }],
	"a time": ["Data.LeftAt in", { leave: (data, now) => (data.LeftAt = now) }],
	"a time that the join resets": [
		"Data.LeftAt in",
		{ join: (data) => (data.LeftAt = 1), leave: (data, now) => (data.LeftAt = now) },
	],
	"a list that the join empties": ["Data.Base.Blocks in", { join: (data) => data.Base.Blocks.clear(), leave: build }],
	"a list that is emptied a while after the join": [
		"Data.Base.Blocks in",
		{ play: (data) => data.Base.Blocks.clear(), leave: build },
	],
	"a map, once for all its keys": [
		"Data.Base.Owned in",
		{ leave: (data, now) => (data.Base.Owned = { [`a${now}`]: true, [`b${now}`]: true }), sessions: 2 },
	],
};

export = () => {
	for (const handlerOrder of ["newestFirst", "oldestFirst"] as const) {
		const options = { switches: { handlerOrder } };

		for (const [title, [path, habits]] of pairs(LATE)) {
			it(`Baton warns once about a field that is written only as the player leaves: ${title} (${handlerOrder})`, () => {
				const heard = warningsOf(habits, options);
				same(heard.size(), 1, `the count of [${heard.join("\n")}]`);
				expectText(heard[0], path, "only when a session ends");
			});
		}

		it(`no late_field warning is given for a change just before leaving, or a field that also changes in play (${handlerOrder})`, () => {
			const spend = (data: Data) => (data.Cash -= 10);
			same(warningsOf({ last: spend, sessions: 3 }, options).join(), "", "warnings of last actions");
			same(warningsOf({ play: spend, leave: spend }, options).join(), "", "warnings of both");
		});
	}

	it("the warning about a sparse array lists the keys that are not stored", () => {
		const play = (data: Data) => {
			data.Bar = ["dirt", "sand"];
			rawset(data.Bar, 6, "sword");
		};
		expectText(warningsOf({ play }, {})[0], "Data.Bar", "not stored", "Keys: [6]");
	});
};
