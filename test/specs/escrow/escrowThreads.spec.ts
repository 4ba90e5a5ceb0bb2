import { escrowThreadsOf } from "../../../src/escrow/escrowThreads";
import { play } from "../game";

export = () => {
	it("a shutdown resumes waiting escrow calls in the order in which they started", () => {
		play(({ server }) => {
			const started = new Array<number>(20, 0).map((_, index) => index);
			const woken = new Array<number>();
			server.run(() => {
				for (const index of started) {
					escrowThreadsOf(server.platform).start(
						() => server.task.wait(5),
						() => woken.push(index),
					);
				}
			});
			server.shutdown();
			expect(woken.join()).to.equal(started.join());
		});
	});
};
