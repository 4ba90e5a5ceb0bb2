import { Server } from "../../../kit/cloud/server";
import { World } from "../../../kit/cloud/world";
import { patchOf } from "../../../src/data/patch";
import { StoredRecord } from "../../../src/record/types";
import { ok } from "../../../src/result";
import { Coverage, GapCause } from "../../../src/tails/coverage";
import { Terms } from "../../simulation/judge/edit";
import { Judge } from "../../simulation/judge/judge";
import { Findings } from "../../simulation/sideGame";
import { TAILS } from "../../simulation/tailLog";
import { expectText, same } from "../assertions";

const STORE = "Logs";
const [A, B] = ["Player_1", "Player_2"];
const NO_TAILS: Terms = { kind: "session", hasTails: false };

/** A server that holds two records, and writes by hand what Baton would or never may. Edits are numbered from 1. */
class Stage {
	public readonly judge: Judge;
	public readonly holder: Server;
	public readonly other: Server;
	private made = 0;

	public constructor(
		public readonly world: World,
		findings: Findings,
	) {
		this.judge = new Judge(world, { stores: [STORE], idsOf: ({ log }: { log: Array<number> }) => log }, findings);
		[this.holder, this.other] = [world.startServer(), world.startServer()];
		for (const user of [1, 2]) this.holder.join(user);
		for (const key of [A, B]) this.save(key, []);
	}

	public edit(key = A, terms?: Terms): void {
		this.judge.made(this.holder, key, ++this.made, terms);
	}

	/** By another server than the holder, this takes the lock. */
	public save(key: string, log: Array<number>, server = this.holder): void {
		const Lock = { JobId: server.jobId, Token: server.name, Turn: 1, Seq: log.size(), Time: 0 };
		const record = { Data: { log }, Lock, Meta: { Turn: 1, Migrations: [] } };
		server.run(() => pcall(() => server.dataStores.GetDataStore(STORE).UpdateAsync(key, () => $tuple(record))));
	}

	public generation(key: string, log: Array<number>): void {
		const { holder } = this;
		const { Data } = this.world.store(STORE).get<StoredRecord>(key)!;
		const tail = { L: [[holder.name, 0, 99]], P: patchOf({ log }, [Data as defined]) };
		const map = holder.platform.memoryStores.GetHashMap(TAILS);
		holder.run(() =>
			pcall(() => map.UpdateAsync(holder.jobId, () => ({ V: 2, G: 1, T: { d: { [key]: tail } } }), 999)),
		);
	}

	/** Generations fail for so many seconds. */
	public failFor(seconds: number): void {
		const over = this.world.now() + seconds;
		this.world.faults.add({ service: "MemoryStore", effect: "failBefore", until: over });
		while (this.world.now() < over - 0.1) {
			this.generation(A, []);
			this.world.wait(math.clamp(over - this.world.now(), 0, 3));
		}
		this.world.wait(math.max(0, over - this.world.now()));
	}

	public warn(cause: GapCause): void {
		new Coverage(this.holder.platform, () => {}).report(cause);
	}

	/** The other server takes the lock, and its game gets this log. */
	public load(key: string, log: Array<number>): void {
		const since = this.world.now();
		this.save(key, log, this.other);
		this.judge.loaded({ server: this.other, key, ids: log, since });
	}
}

function verdictOn(play: (stage: Stage, world: World) => void): string {
	const findings = new Findings(new World({ seed: 1, profile: "fast" }));
	const { failure = "" } = findings.play("it", () => {
		const stage = new Stage(findings.world, findings);
		play(stage, findings.world);
		stage.judge.finish();
	});
	return failure;
}

/** `play` breaks no rule with `good`, and with `bad` one that says `text`. */
function draws<V>(good: V, bad: V, text: string, play: (value: V, stage: Stage, world: World) => void): void {
	same(
		verdictOn((stage, world) => play(good, stage, world)),
		"",
		"the verdict",
	);
	expectText(
		verdictOn((stage, world) => play(bad, stage, world)),
		text,
	);
}

export = () => {
	describe("Sent", () => {
		it("an edit is in a generation within 4 s, although its server never crashes", () => {
			draws(3.9, 4.1, "is in no write by", (seconds, stage, world) => {
				stage.edit();
				world.wait(seconds);
				stage.generation(A, [1]);
			});
		});

		it("a generation without the edit does not count, nor one that comes after its deadline and fails", () => {
			draws([1], [], "is in no write by", (log, stage, world) => {
				stage.edit();
				stage.generation(A, log);
				world.wait(5);
				stage.failFor(20);
			});
		});

		it("a lone player gets 5 s", () => {
			draws(4.9, 5.1, "is in no write by", (seconds, stage, world) => {
				stage.holder.leave(stage.holder.players()[1]);
				stage.edit();
				world.wait(seconds);
				stage.save(A, [1]);
			});
		});

		it("a failed generation puts the deadline off to 4 s after it", () => {
			draws(0.8, 1.3, "is in no write by", (seconds, stage, world) => {
				stage.edit();
				stage.failFor(6);
				world.wait(seconds);
				stage.generation(A, [1]);
			});
		});

		it("generations that fail for over 10 s need their warning, and a save within 75 s and 14 more for slow tails", () => {
			const failing = (warns: boolean, seconds: number, stage: Stage): void => {
				stage.edit();
				if (warns) stage.warn("entry");
				stage.failFor(seconds);
				stage.save(A, [1]);
			};
			draws(true, false, "without a warning", (warns, stage) => failing(warns, 12, stage));
			draws(88, 90, "is in no save by", (seconds, stage) => failing(true, seconds, stage));
		});

		it("slow generations that work must have the edit soon", () => {
			draws(3, 8, "is in no write by", (times, stage, world) => {
				stage.edit();
				stage.warn("slow");
				world.faults.add({ service: "MemoryStore", effect: "delay", seconds: 2.5 });
				for (const _ of $range(1, times * 2 - 3)) stage.generation(A, []);
				stage.generation(A, [1]);
			});
		});

		it("another player's commit holds an edit for 7 s, and its own for 35 s and 4 more without a failed call", () => {
			const during = (key: string) => (seconds: number, stage: Stage, world: World) => {
				// With a message, it gets no will.
				const span = stage.judge.commits.begin(stage.holder, [key], true);
				stage.edit();
				stage.warn("trade");
				world.wait(seconds);
				stage.judge.commits.answered(span, ok(undefined));
				stage.generation(A, [1]);
			};
			draws(6.9, 7.1, "is in no write by", during(B));
			draws(38, 40, "is in no write by", during(A));
		});

		it("an edit is in its record within 460 s with tails, and a minute without, and 5 s for the write", () => {
			draws(464, 466, "is in no save by", (seconds, stage, world) => {
				stage.edit();
				stage.generation(A, [1]);
				world.wait(seconds);
			});
			draws(64, 66, "is in no save by", (seconds, stage, world) => {
				stage.edit(A, NO_TAILS);
				world.wait(seconds);
			});
		});

		it("another player's commit holds a save that is due for 7 s, and a later commit no longer", () => {
			draws(6.8, 7.2, "is in no save by", (seconds, stage, world) => {
				stage.edit(A, NO_TAILS);
				world.wait(62);
				stage.judge.commits.begin(stage.holder, [B], true);
				stage.edit(A, NO_TAILS);
				world.wait(4);
				stage.judge.commits.begin(stage.holder, [B], true);
				stage.edit(A, NO_TAILS);
				world.wait(seconds - 4);
				stage.save(A, [1, 2, 3]);
			});
		});

		it("another player's commit holds no save of a profile that has not changed behind it", () => {
			draws(2.8, 3.2, "is in no save by", (seconds, stage, world) => {
				stage.edit(A, NO_TAILS);
				world.wait(62);
				stage.judge.commits.begin(stage.holder, [B], true);
				world.wait(seconds);
				stage.save(A, [1]);
			});
		});

		it("a failed save is tried again within 35 s", () => {
			draws(34, 36, "is in no save by", (seconds, stage, world) => {
				stage.edit(A, NO_TAILS);
				world.wait(60);
				world.faults.add({ service: "DataStore", effect: "failBefore", count: 1 });
				stage.save(A, [1]);
				world.wait(seconds);
				stage.save(A, [1]);
			});
		});

		it("a server that closes saves, and says so if it cannot", () => {
			draws(true, false, "is in no save by", (saves, stage) => {
				stage.edit(A, NO_TAILS);
				if (saves) stage.save(A, [1]);
				stage.holder.shutdown();
			});
			draws(true, false, "lost without a word", (warns, stage, world) => {
				stage.edit(A, NO_TAILS);
				world.faults.add({ service: "DataStore", effect: "failBefore" });
				stage.save(A, [1]);
				if (warns) stage.holder.platform.warn(`"${A}": its changes are lost`);
				stage.holder.shutdown();
			});
		});

		it("edits are dropped with a commit only if its server was in trouble", () => {
			draws(true, false, "is dropped with its commit", (fails, stage, world) => {
				stage.judge.commits.begin(stage.holder, [A]);
				stage.edit();
				if (fails) world.faults.add({ service: "DataStore", effect: "failBefore" });
				stage.save(A, []);
				stage.holder.platform.warn(`"${A}": its edits are dropped`);
			});
		});

		it("nothing is stored before an earlier edit, but for a reported save while generations fail", () => {
			const gift = (stage: Stage): void => [A, B].forEach((key) => stage.edit(key));
			draws(true, false, "the later edit 2", (isInOrder, stage) => {
				gift(stage);
				if (isInOrder) stage.generation(A, [1]);
				stage.save(B, [2]);
				stage.save(A, [1]);
			});
			draws("save", "generation", "the later edit 2", (write, stage) => {
				gift(stage);
				stage.warn("slow");
				stage.failFor(3.5);
				if (write === "save") stage.save(B, [2]);
				else stage.generation(B, [2]);
			});
		});
	});

	describe("Kept", () => {
		const crashed = (stage: Stage): void => {
			stage.edit();
			stage.generation(A, [1]);
			stage.holder.crash();
			stage.world.wait(20);
		};

		it("a load has what was in a tail, once", () => {
			for (const [log, text] of [
				[[], "was in the entry at"],
				[[1, 1], "loads 1 twice"],
			] as const) {
				draws<ReadonlyArray<number>>([1], log, text, (found, stage) => {
					crashed(stage);
					stage.load(A, [...found]);
				});
			}
		});

		it("no later generation lacks an edit that is not saved, although nobody loads it", () => {
			draws(true, false, "has left the tails", (isSaved, stage) => {
				stage.edit();
				stage.generation(A, [1]);
				if (isSaved) stage.save(A, [1]);
				stage.generation(B, []);
			});
		});

		it("a tail may be missing once MemoryStore has lost it, or for a taker that reads none, and a save never", () => {
			draws(false, true, "was in the record at", (isSaved, stage, world) => {
				stage.edit();
				stage.generation(A, [1]);
				if (isSaved) stage.save(A, [1]);
				world.services.memory.memory.flush();
				stage.load(A, []);
			});
			draws(true, false, "was in the entry at", (isBlind, stage) => {
				if (isBlind) stage.judge.blind.add(stage.other);
				crashed(stage);
				stage.load(A, []);
			});
		});

		it("an overwrite may lack only what has landed since its read", () => {
			draws(false, true, "was in the record at", (readsLate, stage, world) => {
				const before = world.now();
				stage.edit();
				stage.save(A, [1]);
				const readAt = readsLate ? world.now() : before;
				stage.judge.overwrites(stage.other, A, readAt, () => stage.save(A, [], stage.other));
				stage.load(A, []);
			});
		});

		it("nothing is confirmed before it is stored", () => {
			draws(true, false, "is confirmed before it is stored", (saves, stage) => {
				stage.edit();
				if (saves) stage.save(A, [1]);
				stage.judge.confirmed(A, [1]);
			});
		});
	});
};
