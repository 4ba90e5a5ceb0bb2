import { Server } from "../../../kit/cloud/server";
import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import * as ProfileService from "../../../src/dropIn/profileService";
import * as ProfileStore from "../../../src/dropIn/profileStore";
import { must, same } from "../assertions";
import { SETTLE_SECONDS } from "../game";
import { Data, template } from "./programs";

/** A game that counts its drop-in's errors, as games do to kick players or to close a shop. */
interface Counter {
	readonly server: Server;
	readonly load: (key: string) => { readonly Data: Data; Save(): void };
	/** The key of each error so far. */
	readonly errors: Array<string>;
	/** Each change of the critical state so far. */
	readonly toggles: Array<boolean>;
}

function startCounter(world: World, api: string): Counter {
	const server = world.startServer();
	const [errors, toggles] = [new Array<string>(), new Array<boolean>()];
	const onError = (_message: string, _store: string, key: string): unknown => errors.push(key);
	const onToggle = (isCritical: boolean): unknown => toggles.push(isCritical);
	const open = server.run((): Counter["load"] => {
		if (api === "ProfileStore") {
			const library = ProfileStore.create(server.platform);
			library.OnError.Connect(onError);
			library.OnCriticalToggle.Connect(onToggle);
			const store = library.New("Players", template());
			return (key) => store.StartSessionAsync(key);
		}
		const library = ProfileService.create(server.platform);
		library.IssueSignal.Connect(onError);
		library.CriticalStateSignal.Connect(onToggle);
		const store = library.GetProfileStore("Players", template());
		return (key) => store.LoadProfileAsync(key)!;
	});
	return { server, errors, toggles, load: (key) => server.run(() => open(key)) };
}

function failFor(world: World, seconds: number): void {
	world.faults.add({ service: "DataStore", effect: "failBefore", until: world.now() + seconds });
}

export = () => {
	for (const api of ["ProfileStore", "ProfileService"]) {
		describe(`a DataStore outage on ${api}`, () => {
			const play = (body: (counter: Counter, world: World) => void) =>
				simulate({ profile: "live" }, (world) => body(startCounter(world, api), world));

			it("reports a failing Save once, however often Baton retries it, and again in the next outage", () => {
				play(({ server, load, errors, toggles }, world) => {
					const profile = load("a");
					world.wait(SETTLE_SECONDS);
					for (const outage of [1, 2]) {
						// ProfileService's autosave, every 30 s, falls outside these outages.
						failFor(world, 18);
						profile.Data.coins = outage;
						server.run(() => profile.Save());
						world.wait(60);
						same(errors.size(), outage, "the errors");
						same(world.store("Players").get<{ Data: Data }>("a")!.Data.coins, outage, "the stored coins");
					}
					same(toggles.size(), 0, "the changes of the critical state");
				});
			});

			it("reports each of five failing calls of Save, which reach the critical state", () => {
				play(({ server, load, errors, toggles }, world) => {
					const profile = load("a");
					world.wait(SETTLE_SECONDS);
					failFor(world, 60);
					for (const saves of $range(1, 5)) {
						profile.Data.coins += 1;
						server.run(() => profile.Save());
						world.wait(8);
						must(errors.size() >= saves, `${saves} saves have had ${errors.size()} errors`);
					}
					same(toggles.join(), "true", "the changes of the critical state");
				});
			});

			it("of a minute gives none of twelve players the five errors at which a game kicks [long]", () => {
				play(({ load, errors }, world) => {
					const keys = "abcdefghijkl".split("");
					const profiles = keys.map(load);
					for (const second of $range(1, 420)) {
						if (second === 270) failFor(world, 60);
						for (const profile of profiles) profile.Data.coins += 1;
						world.wait(1);
					}
					must(!errors.isEmpty(), "no save has met the outage");
					for (const key of keys) {
						const count = errors.filter((each) => each === key).size();
						must(count < 5, `"${key}" has had ${count} errors`);
					}
				});
			});
		});
	}
};
