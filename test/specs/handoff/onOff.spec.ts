import { memoryBackend } from "../../../src/backend/memory";
import { BatonError } from "../../../src/errors";
import { err, ok } from "../../../src/result";
import { StoredRecord } from "../../../src/record/types";
import { Handoff } from "../../../src/handoff/handoff";
import { simulate } from "../../../kit/cloud/simulate";
import { thrownBy } from "../assertions";
import { Game, KEY, play, PlayOptions, playWith, STORE } from "../game";

const OFF: ReadonlyArray<{ readonly why: string; readonly options: PlayOptions }> = [
	{ why: "handoff is false", options: { driver: { handoff: false } } },
	{ why: "the option jobId is set", options: { driver: { jobId: "simulated" } } },
	{
		why: "the option jobId is set to the server's own",
		options: { driver: { jobId: "same" }, server: { jobId: "same" } },
	},
	{ why: "the platform has no JobId", options: { server: { jobId: "" } } },
	{ why: "the backend is Memory", options: { driver: { backend: "Memory" } } },
	{ why: "the server is Studio", options: { server: { isStudio: true, jobId: "studio" } } },
	{
		why: "handoff is false in a driver that is not attached",
		options: { attach: false, driver: { handoff: false } },
	},
	{ why: "handoff is true, and another condition fails", options: { driver: { handoff: true, jobId: "simulated" } } },
];

// Seed "Lock handoff", When it is on.
export = () => {
	describe("handoff is off if", () => {
		for (const { why, options } of OFF) {
			it(`${why}: the server sends no heartbeats or messages, and locks have no Presence flag`, () => {
				playWith(options, (lobby, world) => {
					lobby.load(KEY);
					world.wait(30);
					expect(world.trace.count({ service: "MemoryStore" })).to.equal(0);
					expect(world.trace.count({ service: "Messaging" })).to.equal(0);
					const scope = lobby.server.isStudio ? "Studio" : undefined;
					const lock = lobby.record(KEY, scope)?.Lock;
					if (options.driver?.backend !== "Memory") expect(lock).to.be.ok();
					expect(lock?.Presence).to.equal(undefined);
				});
			});
		}
	});

	describe("handoff is on", () => {
		it("on a live server if the option is omitted or true, also with a custom backend", () => {
			for (const driver of [{}, { handoff: true }, { backend: memoryBackend() }]) {
				playWith({ driver }, (lobby, world) => {
					lobby.join(7);
					world.wait(30);
					expect(world.trace.count({ service: "MemoryStore", op: "SetAsync" })).to.equal(12);
					expect(world.trace.count({ service: "Messaging", op: "SubscribeAsync" })).to.equal(1);
					if (!("backend" in driver)) expect(lobby.lock()?.Presence).to.equal(true);
				});
			}
		});

		it("if the game passes a Handoff, even in Studio, and locks then carry its JobId", () => {
			simulate({ seed: 1 }, (world) => {
				// Its own driver is not the one that is looked at.
				const lobby = new Game(world, { driver: { name: "Unused" }, server: { isStudio: true } });
				const { platform } = lobby.server;
				const topics = new Array<string>();
				const beats = new Array<string>();
				const flag = lobby.run(() => {
					const handoff = new Handoff(platform, {
						jobId: "double",
						messages: {
							publish() {
								return ok(undefined);
							},
							subscribe(topic) {
								topics.push(topic);
								return err(new BatonError("roblox", "no messages here"));
							},
						},
						presence: {
							get() {
								return { status: "empty" };
							},
							set(key) {
								beats.push(key);
								return ok("created");
							},
							remove() {
								return ok(undefined);
							},
						},
					});
					const driver = lobby.newDriver({ handoff, studio: "live" });
					driver.attach();
					driver.load(KEY).unwrap();
					return handoff.flag();
				});
				const { Lock } = world.store(STORE).get(KEY) as StoredRecord;
				world.wait(7);
				expect(topics.join()).to.equal("CKHandoff_double");
				// This double says each time that the map is new, so each primary log is followed by one more beat.
				expect(beats.join()).to.equal("double, double, double, double, double, double");
				expect(flag).to.equal(true);
				expect(Lock?.JobId).to.equal("double");
				expect(Lock?.Presence).to.equal(true);
			});
		});

		it("but rejects a jobId that differs from the given handoff's", () => {
			play((lobby) => {
				const handoff = lobby.run(() => new Handoff(lobby.server.platform, { jobId: "one" }));
				thrownBy(() => lobby.newDriver({ name: "Two", handoff, jobId: "two" }), '"two"', '"one"', "jobId");
			});
		});
	});

	it("Handoff.shared returns one instance per server, and heartbeats have a 3 s period and a 10 s TTL", () => {
		play((lobby) => {
			const { platform, jobId } = lobby.server;
			expect(Handoff.shared(platform, jobId)).to.equal(Handoff.shared(platform, jobId));
			expect(Handoff.shared(platform, jobId).jobId).to.equal(jobId);
			expect(Handoff.beatSeconds).to.equal(3);
			expect(Handoff.presenceTtlSeconds).to.equal(10);
		});
	});
};
