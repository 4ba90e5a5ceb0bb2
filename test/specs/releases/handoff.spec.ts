import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { Handoff } from "../../../src";
import { Generation } from "../../../src/tails/generation";
import { SWEEP } from "../../../src/util/timing";
import { must, same, textOf } from "../assertions";
import { Game, KEY, SETTLE_SECONDS, STORE } from "../game";
import { Release, released } from "./builds";

interface Scene {
	readonly world: World;
	/** The `Handoff` of the server on which the program runs. */
	readonly handoff: Handoff;
	/** Another server, whose player has unsaved coins in the write-ahead log. */
	readonly holder: Game;
	readonly jobId: string;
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
		const shared = release === undefined ? Handoff : released(release).Handoff;
		host.run(() =>
			program({
				world,
				handoff: shared.shared(host.server.platform, host.server.jobId),
				holder,
				jobId: holder.server.jobId,
				see: (member, value) => results.push(`${member}: ${textOf(value)}`),
			}),
		);
	});
	return results;
}

/** Checks that `program` gets the same results today as from the last release that exposed these members. */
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

export = () => {
	describe("the deprecated members of Handoff return what they did in 0.4.0", () => {
		it("presence", () => {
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
		it("tails", () => {
			agree(({ world, handoff, see }) => {
				const { tails, peers } = handoff;
				const own = () => peers.readEntry(handoff.jobId);
				let collected = 0;
				tails.onCollect.connect(() => (collected += 1));
				tails.enable();
				tails.hear({});
				see("state", [tails.scanned, tails.isFailing(), tails.hasUnscannedAhead()]);
				see("current", [tails.isCurrent(undefined), tails.isNewest({})]);
				see("hasRoomFor", [tails.hasRoomFor(100), tails.hasRoomFor(100_000)]);
				see("ahead", [tails.writeAhead(true), tails.goAhead(true)]);
				tails.writeAllAhead();
				tails.forget();
				tails.write(true);
				see("after write", [own(), collected]);
				tails.hurry()();
				tails.catchUp();
				tails.reportSlowCommit(KEY);
				tails.skip();
				world.wait(5);
				tails.stepAside();
				tails.stop();
				tails.remove();
				see("after remove", own());
			});
		});

		it("tails and peers, on the log of a crashed server", () => {
			agree((scene) => {
				const { handoff, holder, jobId, see } = scene;
				const { tails, peers, sweep } = handoff;
				const profile = { driver: STORE, key: KEY, token: holder.lock()!.Token };
				sweep.stop();
				holder.server.crash();
				const log = logOf(scene);
				must(textOf(log.T).find(KEY, 1, true)[0] !== undefined, "the log lacks the player's changes");
				see("read", [log, tails.read(jobId), peers.read(jobId).unwrap().entry]);
				see("close", [tails.close(jobId, log.G + 1), tails.close(jobId, log.G)]);
				see("closeEntry", peers.closeEntry(jobId, logOf(scene)));
				see("closeSpill", peers.closeSpill(jobId, logOf(scene)).unwrap().entry);
				peers.renew(jobId, logOf(scene));
				peers.discard(jobId, profile);
				see("discard", peers.readEntry(jobId));
				see("erase", peers.erase(jobId, profile).success);
				see("retire", [peers.retire(jobId, log), peers.readEntry(jobId)]);
				see("spills", peers.spills.name);
			});
		});

		it("lifeOf", () => {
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

		it("sweep and finishers", () => {
			agree(({ world, handoff, holder, jobId, see }) => {
				const { sweep, finishers } = handoff;
				see("finishers", [finishers === sweep.finishers, finishers.has(STORE)]);
				holder.server.crash();
				sweep.start();
				sweep.plan(jobId, 12);
				sweep.call(jobId);
				world.wait(SWEEP.grace + SWEEP.period);
				same(holder.coins(), 25, "the recovered coins");
			});
		});

		it("requestBox and requestUnscoped", () => {
			agree(({ world, handoff, holder, jobId }) => {
				const { requestBox } = handoff;
				requestBox.listen(() => true);
				requestBox.leave(jobId, { D: STORE, K: KEY, L: "another lock" });
				same(world.trace.count({ store: "CKRequests", op: "UpdateAsync" }), 1, "the number of stored requests");
				requestBox.stop();
				const ignore = () => {};
				const driver = {
					name: "Scoped/beta",
					unscopedName: "Scoped",
					onRequest: ignore,
					onReply: ignore,
					onSilent: ignore,
				};
				handoff.register(driver);
				const since = world.now();
				handoff.requestUnscoped(driver.name, KEY, jobId, "a lock");
				world.wait(5);
				const delivered = world.trace.count({ op: "Deliver", server: holder.server, outcome: "ok", since });
				same(delivered, 1, "the number of delivered requests");
			});
		});
	});
};
