import { topicOf } from "../../../src/handoff/wire";
import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { ROSTER_NAME } from "../../../src/wal/roster";
import { Game, KEY, play, STORE } from "../game";
import { settledPair } from "./servers";

const SENDER = "listening-server";

/** The fields of a message as text, in order. */
function fieldsOf(message: unknown): string {
	const fields = new Array<string>();
	for (const [name, value] of pairs(message as Record<string, unknown>)) fields.push(`${name}=${value}`);
	fields.sort();
	return fields.join(" ");
}

/** Everything that was sent to the topic of `jobId`, heard by a server of its own. */
function listen(world: World, jobId: string): Array<string> {
	const heard = new Array<string>();
	const ear = world.startServer({ jobId: `ear of ${jobId}` });
	ear.run(() =>
		ear.platform.messaging.SubscribeAsync(topicOf(jobId), (message) => heard.push(fieldsOf(message.Data))),
	);
	return heard;
}

function tell(from: Game, to: string, message: unknown): void {
	from.run(() => from.server.platform.messaging.PublishAsync(topicOf(to), message));
}

// Seed "Lock handoff", Wire format.
export = () => {
	describe("messages", () => {
		it("are { T, D, K, R, L } to the holder's topic and { T, D, K } to the requester's, and nothing else", () => {
			play((lobby, world) => {
				const other = new Game(world).attach();
				const toHolder = listen(world, lobby.server.jobId);
				const toRequester = listen(world, other.server.jobId);
				lobby.join(7);
				const token = lobby.lock()!.Token;
				other.join(7);
				world.wait(1);
				expect(topicOf("x")).to.equal("CKHandoff_x");
				expect(toHolder.join(", ")).to.equal(`D=${STORE} K=${KEY} L=${token} R=${other.server.jobId} T=Q`);
				expect(toRequester.join(", ")).to.equal(`D=${STORE} K=${KEY} T=R`);
			});
		});

		it("that are malformed cause no warning, reply or record access, and end no session", () => {
			play((lobby, world) => {
				const { profile } = lobby.join(7);
				const other = new Game(world).attach();
				const answers = listen(world, SENDER);
				const L = lobby.lock()!.Token;
				const good = { T: "Q", D: STORE, K: KEY, R: SENDER, L };
				const bad: Array<defined> = [
					0,
					"Q",
					true,
					[],
					["Q", STORE, KEY, SENDER, L],
					{},
					{ T: "Q" },
					{ ...good, T: undefined },
					{ ...good, T: "q" },
					{ ...good, T: "X" },
					{ ...good, T: 1 },
					{ ...good, D: undefined },
					{ ...good, D: 7 },
					{ ...good, D: "Inventory" },
					{ ...good, D: "" },
					{ ...good, K: undefined },
					{ ...good, K: 7 },
					{ ...good, K: "" },
					{ ...good, K: string.rep("k", 51) },
					{ ...good, K: "CKClock" },
					{ ...good, K: "CKTxn_1" },
					{ ...good, R: undefined },
					{ ...good, R: 7 },
					{ ...good, L: 7 },
					{ ...good, L: { Token: L } },
					{ T: "R", D: STORE },
					{ T: "R", K: KEY },
					{ T: "R", D: "Inventory", K: KEY },
					{ T: "R", D: STORE, K: [KEY] },
					{ T: "R", D: STORE, K: KEY, E: 7 },
				];
				const since = world.now();
				for (const message of bad) tell(other, lobby.server.jobId, message);
				world.wait(3);
				expect(world.trace.count({ op: "Deliver", server: lobby.server, since })).to.equal(bad.size());
				expect(answers.size()).to.equal(0);
				expect(
					world.trace.count({ service: "DataStore", since }) -
						world.trace.count({ store: ROSTER_NAME, since }),
				).to.equal(0);
				expect(lobby.server.warnings.size()).to.equal(0);
				expect(profile.active).to.equal(true);
				// The well-formed one ends the session.
				tell(other, lobby.server.jobId, good);
				world.wait(2);
				expect(profile.active).to.equal(false);
				expect(answers.join(", ")).to.equal(`D=${STORE} K=${KEY} T=R`);
			});
		});

		it("with unknown extra fields are accepted", () => {
			play((lobby, world) => {
				const { profile } = lobby.join(7);
				const other = new Game(world).attach();
				const L = lobby.lock()!.Token;
				tell(other, lobby.server.jobId, { T: "Q", D: STORE, K: KEY, R: SENDER, L, More: 2 });
				world.wait(2);
				expect(profile.active).to.equal(false);
			});
		});

		it("whose sender is not a valid topic name crash no thread", () => {
			play((lobby, world) => {
				lobby.join(7);
				const other = new Game(world).attach();
				for (const R of ["", string.rep("r", 200)]) {
					tell(other, lobby.server.jobId, { T: "Q", D: STORE, K: "Player_8", R, L: "t" });
				}
				world.wait(5);
				expect(world.threadErrors.size()).to.equal(0);
			});
		});

		it("that a server sends to itself as a reply end no session", () => {
			play((lobby, world) => {
				const { profile } = lobby.join(7);
				tell(lobby, lobby.server.jobId, { T: "R", D: STORE, K: KEY });
				world.wait(2);
				expect(profile.active).to.equal(true);
			});
		});
	});

	describe("several drivers of a server", () => {
		it("share one subscription, and a request reaches the one it names", () => {
			play((lobby, world) => {
				const [inventory, guilds] = ["Inventory", "Guilds"].map((name) => lobby.another(name).attach());
				const asked = new Array<string>();
				for (const each of [inventory, guilds]) {
					const { onReleaseRequested } = each.load("shared");
					onReleaseRequested.connect((requester) => asked.push(`${each.driver.name} by ${requester}`));
				}
				const other = new Game(world).attach();
				const request = { T: "Q", D: "Guilds", K: "shared", R: SENDER, L: guilds.lock("shared")!.Token };
				tell(other, lobby.server.jobId, request);
				world.wait(1);
				expect(asked.join(", ")).to.equal(`Guilds by ${SENDER}`);
				expect(world.trace.count({ op: "SubscribeAsync", server: lobby.server.name })).to.equal(1);
			});
		});
	});

	it("the removal of a requested orphan lock is retried if it fails", () => {
		simulate({}, (world) => {
			const [lobby, other] = settledPair(world);
			const lock = { JobId: lobby.server.jobId, Token: "lost", Turn: 1, Seq: 0, Time: 0 };
			const record = { Data: { coins: 1 }, Lock: lock, Meta: { Turn: 1, Migrations: [] } };
			world.store(STORE).set(KEY, record);
			world.faults.add({ service: "DataStore", key: KEY, effect: "failBefore", count: 1 });
			tell(other, lobby.server.jobId, { T: "Q", D: STORE, K: KEY, R: other.server.jobId, L: "lost" });
			world.wait(4);
			expect((world.store(STORE).get(KEY) as { Lock?: unknown }).Lock).to.equal(undefined);
		});
	});

	it("a late request never overwrites ReleasedToken with its older token", () => {
		simulate({}, (world) => {
			const [lobby, other] = settledPair(world);
			world
				.store(STORE)
				.set(KEY, { Data: { coins: 1 }, Meta: { Turn: 4, Migrations: [], ReleasedToken: "newest" } });
			world.faults.add({ service: "DataStore", key: KEY, effect: "failBefore", count: 1 });
			tell(other, lobby.server.jobId, { T: "Q", D: STORE, K: KEY, R: other.server.jobId, L: "oldest" });
			world.wait(10);
			const { Meta } = world.store(STORE).get(KEY) as { Meta: { ReleasedToken?: string } };
			expect(Meta.ReleasedToken).to.equal("newest");
		});
	});
};
