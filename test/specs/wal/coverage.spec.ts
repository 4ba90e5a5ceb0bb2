import { withServer } from "../../../kit/cloud/simulate";
import { Coverage, LogStatus } from "../../../src/wal/coverage";

interface Setup {
	readonly coverage: Coverage;
	readonly status: Writable<LogStatus>;
	readonly clock: () => number;
	/** Waits, then returns the causes that were reported so far. */
	readonly causesAfter: (seconds: number) => string;
}

function withCoverage(body: (setup: Setup) => void): void {
	withServer({}, (server) => {
		const { platform } = server;
		const causes = new Array<string>();
		const status = { isEnabled: true, isStopped: false, isWriting: false };
		const coverage = new Coverage(
			platform,
			(_name, _value, tags) => causes.push(tags!.cause),
			() => status,
		);
		const causesAfter = (seconds: number) => {
			platform.task.wait(seconds);
			return causes.join();
		};
		server.run(() => body({ coverage, status, clock: platform.clock, causesAfter }));
	});
}

/** The log's status when it becomes overdue, 9.5 s after its last successful write. */
const WATCHES: ReadonlyArray<readonly [name: string, status: Partial<LogStatus>, causes: string]> = [
	["nothing is pending", {}, ""],
	["a renewal of the MemoryStore log hangs", { isWriting: true }, "entry"],
	["a DataStore log write hangs", { isWriting: true, inDoubt: "spill" }, "spill"],
	["the server has stopped", { isWriting: true, isStopped: true }, ""],
];

export = () => {
	it("rule T5.8: a failing log is reported from its second failed write in a row, and only if a driver uses it", () => {
		withCoverage(({ coverage, status, clock, causesAfter }) => {
			coverage.onFailed({ cause: "entry" });
			coverage.onCovered(clock(), true);
			coverage.onFailed({ cause: "entry" });
			expect(`${coverage.isDown()} ${causesAfter(0)}`).to.equal("false ");
			coverage.onFailed({ cause: "spill" });
			expect(`${coverage.isDown()} ${causesAfter(0)}`).to.equal("true spill");
			status.isEnabled = false;
			coverage.onFailed({ cause: "spill" });
			expect(causesAfter(0)).to.equal("spill");
		});
	});

	for (const [name, change, causes] of WATCHES) {
		it(`rule T5.8: 9.5 s after the last log write, ${causes === "" ? "no" : "a"} failure is reported if ${name}`, () => {
			withCoverage(({ coverage, status, clock, causesAfter }) => {
				coverage.watchRound(clock());
				for (const [field, value] of pairs(change)) rawset(status, field, value);
				expect(causesAfter(9)).to.equal("");
				expect(causesAfter(1)).to.equal(causes);
			});
		});
	}

	it("a successful log write cancels the report of an overdue log, and a single failed write does not", () => {
		withCoverage(({ coverage, status, clock, causesAfter }) => {
			status.isWriting = true;
			coverage.watchRound(clock());
			coverage.onCovered(clock(), true);
			expect(causesAfter(10)).to.equal("");
			status.isWriting = false;
			coverage.watchRound(clock());
			coverage.onFailed({ cause: "spill" });
			expect(causesAfter(2.9)).to.equal("");
			expect(causesAfter(0.2)).to.equal("spill");
		});
	});
};
