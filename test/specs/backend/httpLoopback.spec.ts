import { Backend } from "../../../src/backend/backend";
import { simulate } from "../../../kit/cloud/simulate";
import { expectText, failureOf } from "../assertions";
import { startWebServer } from "../host";
import { countOf, expectWrote, increment, put } from "./backends";
import { GOOD_SERVERS, realBackend } from "./realServers";

/** Runs `body` on a server with two backends over one real web server. */
function scene(
	kind: (typeof GOOD_SERVERS)[number] | "ignoring" | "untagged",
	body: (first: Backend, second: Backend) => void,
): void {
	const url = startWebServer(kind);
	simulate({ seed: 1 }, (world) => {
		const { platform } = world.startServer();
		const open = (): Backend => realBackend(world, url)({ platform, store: "Players" });
		world.servers[0].run(() => body(open(), open()));
	});
}

export = () => {
	for (const kind of GOOD_SERVERS) {
		describe(`the Http backend over real HTTP, ${kind}`, () => {
			it(`${kind}: writes and reads records on a server that enforces preconditions`, () => {
				scene(kind, (first, second) => {
					expect(first.read("k", true).unwrap()).to.equal(undefined);
					expectWrote(first.update("k", put({ n: 1, text: 'é "q" \n' }, [7], { team: "red" })), true);
					expectWrote(second.update("k", increment), 2);
					const read = first.read("k", true).unwrap();
					expect((read?.value as { n: number }).n).to.equal(2);
					expect(read?.info.userIds[0]).to.equal(7);
					expect((read?.info.metadata as { team?: string }).team).to.equal("red");
				});
			});

			it(`${kind}: preserves special characters in values and keys`, () => {
				scene(kind, (first) => {
					const text = 'é "quoted" \\ / \n 😀';
					first.update("a/b ?é", put({ text })).unwrap();
					expect((first.read("a/b ?é", true).unwrap()?.value as { text: string }).text).to.equal(text);
					expect(first.read("a", true).unwrap()).to.equal(undefined);
				});
			});

			it(`${kind}: reruns a transform after a conflict, so that two servers lose no increment`, () => {
				// Both counters run at once: each has read before the other has written.
				const url = startWebServer(kind);
				simulate({ seed: 2, profile: "live" }, (world) => {
					const backends = new Array<Backend>();
					let done = 0;
					for (let index = 0; index < 2; index++) {
						const server = world.startServer();
						const backend = realBackend(world, url)({ platform: server.platform, store: "Players" });
						backends.push(backend);
						server.spawn(() => {
							for (let round = 0; round < 3; round++) backend.update("k", increment).unwrap();
							done += 1;
						});
					}
					world.waitUntil(() => done === 2);
					world.servers[0].run(() => expect(countOf(backends[0], "k")).to.equal(6));
				});
			});

			it(`${kind}: lists keys by prefix, and removes a record even if it is already gone`, () => {
				scene(kind, (first) => {
					for (const key of ["k", "k/1", "l"]) first.update(key, increment).unwrap();
					expect(first.listKeys!("k").unwrap().join(" ")).to.equal("k k/1");
					expect(first.remove!("k").success).to.equal(true);
					expect(first.read("k", true).unwrap()).to.equal(undefined);
					expect(first.remove!("k").success).to.equal(true);
				});
			});
		});
	}

	describe("the Http backend over real HTTP, with a faulty server", () => {
		it("is disabled by a server that ignores preconditions", () => {
			scene("ignoring", (first) => {
				const failure = failureOf(first.update("k", increment));
				expect(failure.retryable).to.equal(false);
				expectText(failure.message, "preconditions");
			});
		});

		it("fails to update a record that the server returns without an ETag", () => {
			scene("untagged", (first) => {
				expectWrote(first.update("k", increment), 1);
				const failure = failureOf(first.update("k", increment));
				expect(failure.retryable).to.equal(false);
				expectText(failure.message, "ETag");
			});
		});
	});
};
