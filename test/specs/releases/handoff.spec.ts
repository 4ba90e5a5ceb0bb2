import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { Handoff } from "../../../src";
import { Generation } from "../../../src/wal/generation";
import { SWEEP } from "../../../src/util/timing";
import { holds, must, same, textOf } from "../assertions";
import { Game, KEY, SETTLE_SECONDS, STORE } from "../game";
import { Release, released } from "./builds";

interface Scene {
	readonly world: World;
	/** The `Handoff` of the server on which the program runs. */
	readonly handoff: Handoff;
	/** Another server, whose player has unsaved coins in the write-ahead log. */
	readonly holder: Game;
	readonly jobId: string;
	/** The `Handoff` of `holder`. */
	readonly remote: Handoff;
	/** Records what a member returned. */
	readonly see: (member: string, value: unknown) => void;
}

const LAST_EXPOSING: Release = "7bb660d2";

/** Returns what `program` records on a release, or on today's build. */
function resultsOf(release: Release | undefined, program: (scene: Scene) => void): Array<string> {
	const results = new Array<string>();
	simulate({ seed: 1 }, (world) => {
		const [host, holder] = [new Game(world, { release }).attach(), new Game(world, { release }).attach()];
		world.wait(SETTLE_SECONDS);
		holder.set(holder.join().profile, 25);
		world.wait(4);
		const BuildHandoff = release === undefined ? Handoff : released(release).Handoff;
		const handoffOf = ({ server }: Game) => BuildHandoff.shared(server.platform, server.jobId);
		host.run(() =>
			program({
				world,
				handoff: handoffOf(host),
				holder,
				jobId: holder.server.jobId,
				remote: handoffOf(holder),
				see: (member, value) => results.push(`${member}: ${textOf(value)}`),
			}),
		);
	});
	return results;
}

/** Runs `program` on today's build and on the last release that exposed these members, and compares what it records. */
function agree(program: (scene: Scene) => void): void {
	const [wanted, actual] = [resultsOf(LAST_EXPOSING, program), resultsOf(undefined, program)];
	same(actual.size(), wanted.size(), "the number of results");
	wanted.forEach((result, index) => same(actual[index], result, "today's result"));
}

function logOf({ handoff, jobId }: Scene): Generation {
	const log = handoff.peers.readEntry(jobId);
	if (typeIs(log, "string")) error(`the holder's log reads as ${log}`);
	return log;
}

function hasChanges(log: Generation): boolean {
	return holds(textOf(log.T), "coins");
}

export = () => {
	describe("the deprecated members of Handoff behave as in version 0.4.0", () => {
		it("handoff.presence returns the same heartbeat state", () => {
			agree(({ world, handoff, jobId, see }) => {
				const { presence } = handoff;
				const { pace } = presence;
				see("Handoff", [handoff.read(jobId), handoff.epoch(), handoff.silenceSeconds()]);
				see("fields", [presence.epoch, presence.isFailing]);
				see("beat", presence.beat());
				see("numberOf", [presence.numberOf(jobId), presence.numberOf("nobody")]);
				see("itself", [presence.findsItself(), presence.readItself(), presence.isShutOut(), presence.isLost()]);
				see("others", [presence.probe(jobId), presence.findsRival(), presence.canJudge()]);
				pace.note(2);
				// `steadyLimit` depends on the latencies drawn so far, which differ between builds.
				see("pace", [pace.steadyLimit() > 0, pace.lastLimit(), pace.safeLimit(), pace.lag()]);
				see("silenceSeconds", presence.silenceSeconds());
				see("settle", [presence.settle(), presence.flag()]);
				presence.stayWithdrawn();
				presence.stop();
				presence.remove();
				world.wait(1);
				see("after remove", [presence.flag(), presence.numberOf(handoff.jobId)]);
			});
		});

		// `touch`, `leave`, `covers`, `reserveMark` and `writeMark` need a `TailSlot`, which no release exported.
		it("the write methods of handoff.tails log the same unsaved changes", () => {
			agree((scene) => {
				const { holder, remote, see } = scene;
				const { tails } = remote;
				const { profile } = holder.ready[0];
				const writes = [
					() => tails.writeAhead(true),
					() => tails.goAhead(true),
					() => tails.write(true),
					() => tails.catchUp(),
				];
				writes.forEach((write, index) => {
					holder.set(profile, 900 + index);
					const returned = holder.run(write);
					scene.world.wait(0.3);
					see(`write ${index}`, [returned, logOf(scene).T]);
				});
				see("state", [tails.scanned, tails.isFailing(), tails.hasUnscannedAhead()]);
				see("hasRoomFor", [tails.hasRoomFor(100), tails.hasRoomFor(100_000)]);
			});
		});

		it("the remaining methods of handoff.tails can still be called on an empty log", () => {
			agree(({ handoff: { tails }, see }) => {
				tails.onCollect.connect(() => {});
				tails.enable();
				tails.hear({});
				tails.writeAllAhead();
				tails.forget();
				tails.hurry()();
				tails.reportSlowCommit(KEY);
				tails.skip();
				see("current", [tails.isCurrent(undefined), tails.isNewest({})]);
			});
		});

		for (const member of ["stepAside", "remove"] as const) {
			it(`handoff.tails.${member} deletes the MemoryStore log`, () => {
				agree(({ handoff, holder, remote, jobId }) => {
					holder.run(() => {
						remote.tails.stop();
						if (member === "remove") remote.tails.remove();
						else remote.tails.stepAside();
					});
					same(handoff.peers.readEntry(jobId), "none", "the primary log");
				});
			});
		}

		it("handoff.tails and handoff.peers read, close and erase a crashed server's log", () => {
			agree((scene) => {
				const { handoff, holder, jobId, see } = scene;
				const { tails, peers, sweep } = handoff;
				const profile = { driver: STORE, key: KEY, token: holder.lock()!.Token };
				sweep.stop();
				holder.server.crash();
				const log = logOf(scene);
				must(hasChanges(log), "the log lacks the player's changes");
				see("read", [log, tails.read(jobId), peers.read(jobId).unwrap().entry]);
				see("close", [tails.close(jobId, log.G + 1), tails.close(jobId, log.G)]);
				see("closeEntry", peers.closeEntry(jobId, logOf(scene)));
				see("closeSpill", peers.closeSpill(jobId, logOf(scene)).unwrap().entry);
				peers.renew(jobId, logOf(scene));
				peers.discard(jobId, profile);
				scene.world.wait(3);
				must(!hasChanges(logOf(scene)), "`discard` has left the player's changes in the log");
				see("erase", peers.erase(jobId, profile).success);
				see("retire", [peers.retire(jobId, log), peers.readEntry(jobId)]);
				see("spills", peers.spills.name);
			});
		});

		it("handoff.lifeOf returns the same results for a running and a crashed server", () => {
			agree(({ world, handoff, holder, jobId, see }) => {
				const { clock } = holder.server.platform;
				handoff.sweep.stop();
				const life = handoff.lifeOf(jobId);
				see("alive", [life.verdict(), life.isSilent(), life.isLooking(), life.readEntry()]);
				see("times", [life.graceSeconds(), life.stretch(10)]);
				let isNotified = false;
				const stopWaiting = life.wait(() => (isNotified = true));
				const crashedAt = clock();
				holder.server.crash();
				world.wait(20);
				const death = life.verdict(20);
				if (!typeIs(death, "table")) error(`the verdict on a crashed server is ${death}`);
				see("crashed", [isNotified, death.tails, life.death === death, life.entry, life.failure]);
				see("silence", [life.isSilent(), life.isSilentSince(crashedAt), life.isBack(death.at)]);
				const silence = life.watchSilence();
				see("proof", [life.confirms(death)(), silence.holds()]);
				see("tailsByAge", life.tailsByAge(death.at + 60).success);
				silence.stop();
				stopWaiting();
				life.doubt();
				see("doubt", life.death === undefined);
			});
		});

		it("handoff.sweep closes a crashed server's log, and handoff.finishers lists the driver's store", () => {
			agree((scene) => {
				const { world, handoff, holder, jobId, see } = scene;
				const { sweep, finishers } = handoff;
				see("finishers", [finishers === sweep.finishers, finishers.has(STORE)]);
				sweep.start();
				// The first periodic sweep is over by then, and the second comes after this spec.
				world.wait(SWEEP.first);
				holder.server.crash();
				world.wait(30);
				same(logOf(scene).X, undefined, "the closer of the log before `plan`");
				sweep.plan(jobId, 1);
				world.wait(30);
				must(logOf(scene).X !== undefined, "`plan` has not closed the log");
				const since = world.now();
				sweep.call(jobId);
				world.wait(5);
				same(world.trace.durableWrites({ key: jobId, since }), 1, "the number of roster writes");
			});
		});

		it("handoff.requestBox and handoff.requestUnscoped deliver release requests", () => {
			agree(({ world, handoff, holder, remote, jobId }) => {
				const requested = new Array<string>();
				const driver = {
					onRequest: (key: string) => requested.push(key),
					onReply: () => {},
					onSilent: () => {},
				};
				handoff.register({ ...driver, name: "Pets/beta", unscopedName: "Pets" });
				holder.run(() => {
					remote.register({ ...driver, name: "Pets" });
					remote.requestBox.listen(() => true);
				});
				handoff.requestUnscoped("Pets/beta", "unscoped", jobId, "a lock");
				world.wait(10);
				handoff.requestBox.leave(jobId, { D: "Pets", K: "boxed", L: "a lock" });
				world.wait(10);
				remote.requestBox.stop();
				handoff.requestBox.leave(jobId, { D: "Pets", K: "after stop", L: "a lock" });
				world.wait(10);
				same(requested.join(", "), "unscoped, boxed", "the requested keys");
			});
		});
	});
};
