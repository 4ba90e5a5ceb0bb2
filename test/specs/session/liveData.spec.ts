import { Commit } from "../../../src/session/commits/commit";
import { LiveData } from "../../../src/session/liveData";
import { simulate } from "../../../kit/cloud/simulate";
import { Coins } from "../game";

interface Bench {
	readonly all: ReadonlyArray<LiveData<Coins>>;
	/** Begins a commit that gives the profile ten coins. */
	readonly begin: (live: LiveData<Coins>) => Commit;
	/** Waits, then tells `latest/stable` of each. */
	readonly after: (seconds: number) => string;
	readonly heard: Array<string>;
}

/** Three profiles' data without a session or a store. */
function alone(body: (bench: Bench) => void): void {
	simulate({}, (world) => {
		const server = world.startServer();
		const { platform } = server;
		const heard = new Array<string>();
		const ignore = () => {};
		const listener = {
			onLive: ignore,
			onStable: ignore,
			onAnnounce: ignore,
			onStuck: ignore,
			onDropped: () => heard.push("dropped"),
			onCommitBegan: ignore,
			onCommitEnded: ignore,
			onCommitLate: () => heard.push("passed"),
		};
		const all = [1, 2, 3].map(() => new LiveData<Coins>(platform, { coins: 0 }, listener));
		const begin = (live: LiveData<Coins>) => {
			const commit = new Commit(platform);
			commit.begin([[live, { coins: live.latest.coins + 10 }]]);
			return commit;
		};
		const after = (seconds: number) => {
			if (seconds > 0) platform.task.wait(seconds);
			return all.map(({ latest, stable }) => `${latest.coins}/${stable.coins}`).join(" ");
		};
		server.run(() => body({ all, begin, after, heard }));
	});
}

function earn(...profiles: Array<LiveData<Coins>>): void {
	for (const live of profiles) live.change({ coins: live.latest.coins + 1 });
}

function finish(live: LiveData<Coins>, coins: number): void {
	live.settle({ coins });
	live.leaveCommit(true);
}

export = () => {
	it("a change can be saved at once, or a frame later if another profile is in a commit", () => {
		alone(({ all: [a, b], begin, after }) => {
			earn(b);
			expect(after(0)).to.equal("0/0 1/1 0/0");
			begin(a);
			earn(b);
			expect(after(0)).to.equal("10/0 2/1 0/0");
			expect(after(0.1)).to.equal("10/0 2/2 0/0");
		});
	});

	it("edits and commits become ready to save in the order in which they were made", () => {
		alone(({ all: [a, b, c], begin, after }) => {
			begin(a);
			earn(b, a);
			const second = begin(b);
			earn(c, b);
			expect(`${after(1)} ${second.stage}`).to.equal("11/0 12/0 1/0 queued");
			finish(a, 10);
			expect(after(0.1)).to.equal("11/11 12/1 1/0");
			expect(second.stage).to.equal("writing");
			finish(b, 11);
			expect(after(0.1)).to.equal("11/11 12/12 1/1");
		});
	});

	it("after 5 s, a commit delays only its own participant's changes", () => {
		alone(({ all: [a, b], begin, after, heard }) => {
			begin(a);
			earn(a, b);
			expect(after(4.9)).to.equal("11/0 1/0 0/0");
			expect(after(0.2)).to.equal("11/0 1/1 0/0");
			earn(a, b);
			expect(after(0.1)).to.equal("12/0 2/2 0/0");
			finish(a, 10);
			expect(`${after(0.1)} ${heard.join()}`).to.equal("12/12 2/2 0/0 passed");
		});
	});

	it("undoing a queued commit drops the edits based on it, and keeps earlier and later ones", () => {
		alone(({ all: [a, b], begin, after, heard }) => {
			begin(a);
			earn(a, b);
			const second = begin(b);
			earn(b, b, b);
			second.undo();
			earn(b);
			b.leaveCommit(true);
			expect(`${after(1)} ${heard.join()}`).to.equal("11/0 2/0 0/0 dropped");
			finish(a, 10);
			b.awaitStable();
			expect(after(0)).to.equal("11/11 2/2 0/0");
		});
	});
};
