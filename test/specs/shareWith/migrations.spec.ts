import { create } from "../../../src/dropIn/profileStore";
import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { expectText, same, thrownBy } from "../assertions";
import { Game, KEY, STORE } from "../game";

interface Data {
	steps: string;
}

const migrations = ["a", "b"].map((name) => ({
	name,
	migrate: (data: unknown) => ({ steps: (data as Data).steps + name }),
}));

function startDriver(world: World, migrateShared?: boolean | string): Game<Data> {
	const driver = { defaults: { steps: "" }, shareWith: "ProfileStore", migrations, migrateShared } as const;
	return new Game<Data>(world, { driver });
}

function visitDropIn(world: World) {
	const server = world.startServer();
	const profile = server.run(() => create(server.platform).New(STORE, { steps: "old " }).StartSessionAsync(KEY));
	server.run(() => profile?.EndSession());
	world.wait(5);
	return { profile, warnings: server.warnings };
}

const WRITERS: Record<string, (world: World) => unknown> = {
	ProfileStore: (world) =>
		world
			.store(STORE)
			.set(KEY, { Data: { steps: "old " }, MetaData: { SessionLoadCount: 1 }, GlobalUpdates: [0, []] }),
	"the drop-in": visitDropIn,
};

export = () => {
	for (const [writer, write] of pairs(WRITERS)) {
		it(`migrateShared selects the migrations for a record of ${writer}, and none runs twice`, () => {
			const cases = [
				{ option: true, steps: "old ab" },
				{ option: "b", steps: "old b" },
				{ option: false, steps: "old " },
			];
			for (const { option, steps } of cases) {
				simulate({}, (world) => {
					write(world);
					const lobby = startDriver(world, option);
					const profile = lobby.load();
					same(profile.data.steps, steps, "the data");
					lobby.run(() => profile.release()).unwrap();
					same(startDriver(world, true).load().data.steps, steps, "the data at the next load");
				});
			}
		});
	}

	it("migrateShared is required with migrations, must name one, and needs shareWith", () => {
		simulate({}, (world) => {
			thrownBy(() => startDriver(world), 'set "migrateShared"');
			thrownBy(() => startDriver(world, "c"), '"migrateShared": no migration is named "c"');
			thrownBy(() => new Game(world, { driver: { migrateShared: true } }), '"migrateShared" needs "shareWith"');
		});
	});

	it("the drop-in fails to load a record with a driver's migrations, and its warning says what can load it", () => {
		simulate({}, (world) => {
			visitDropIn(world);
			const lobby = startDriver(world, true);
			const profile = lobby.load();
			lobby.run(() => profile.release()).unwrap();
			const back = visitDropIn(world);
			same(back.profile, undefined, "the profile");
			expectText(back.warnings.join(), "Go back to the DataDriver that has them, or to the original library");
		});
	});
};
