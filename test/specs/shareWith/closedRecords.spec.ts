import { create } from "../../../src/dropIn/profileStore";
import { CLOSED } from "../../../src/shareWith/format";
import { History } from "../../simulation/fleet/games";
import { Member } from "../../simulation/fleet/member";
import { must, same } from "../assertions";
import { KEY, STORE } from "../game";
import { LIBRARIES, logOf, mixed, Scene } from "./scene";

const KEYS = [KEY, "Player_8"];
/** More than the 45 minutes that the manual gives for the recovery. */
const MINUTES = 48;

/** Crashes a drop-in's server in a trade, once both records are closed to the original libraries. */
function crashInTrade(scene: Scene): void {
	const server = scene.world.startServer();
	server.spawn(() => {
		const store = create(server.platform).New<History>(STORE, { log: [] });
		const profiles = KEYS.map((key) => store.StartSessionAsync(key));
		server.task.wait(30);
		scene.world.faults.add({ service: "DataStore", server, store: "CKMarkers", effect: "crashBefore" });
		store.TradeAsync(profiles, () => profiles.forEach(({ Data }) => Data.log.push("trade")));
	});
	scene.world.waitUntil(() => !server.alive, 60);
	for (const key of KEYS) same(scene.record(key).MetaData.ActiveSession, CLOSED, `the session of ${key}`);
}

/** Calls `write` on a server every four minutes, which is more often than a lock expires. */
function keepWriting({ world }: Scene, { server }: Member, write: () => unknown): void {
	for (let minute = 0; minute < MINUTES; minute += 4) {
		server.spawn(write);
		world.wait(240);
	}
}

export = () => {
	for (const library of LIBRARIES) {
		describe(`rule T5.10: a sweep recovers a crashed server's record, beside ${library}`, () => {
			it("although the original keeps rejecting its player [long]", () => {
				mixed(library, (scene) => {
					const { old } = scene;
					crashInTrade(scene);
					let isIn = false;
					keepWriting(scene, old, () => {
						const session = isIn ? undefined : old.open(KEY);
						isIn ||= session !== undefined;
						session?.leave();
					});
					must(isIn, "the player is still locked out");
					same(scene.stored(KEYS[0]), scene.stored(KEYS[1]), "the outcome of the trade");
				});
			});

			for (const kind of ["old", "dropIn"] as const) {
				it(`and stores its log, although ${kind === "old" ? "the original" : "a drop-in"} keeps sending it messages [long]`, () => {
					mixed(library, (scene) => {
						const [crashing, sender] = [scene.start("dropIn"), scene.start(kind)];
						scene.play(crashing, "logged");
						scene.world.wait(10);
						crashing.server.crash();
						keepWriting(scene, sender, () => sender.send(KEY, "gift"));
						same(scene.stored(), "logged", "the stored data");
						const session = scene.play(scene.old, "back");
						scene.world.wait(120);
						same(logOf(session).gsub("mail", "")[1], MINUTES / 4, "the number of delivered messages");
					});
				});
			}
		});
	}
};
