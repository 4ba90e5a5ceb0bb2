import { Backend, Change, Transform } from "../../../src/backend/backend";
import { dataStoreBackend } from "../../../src/backend/dataStore";
import { Platform } from "../../../src/platform/platform";
import { Server } from "../../../kit/cloud/server";
import { simulate, withServer } from "../../../kit/cloud/simulate";
import { Switches } from "../../../kit/cloud/switches";
import { World } from "../../../kit/cloud/world";
import { expectText, failureOf } from "../assertions";
import { countOf, expectWrote, increment, look, put } from "./backends";

interface Scene {
	readonly world: World;
	readonly server: Server;
	readonly backend: Backend;
}

/** Runs `body` on a server with the backend over store `Players`. */
function scene(body: (scene: Scene) => void, switches: Partial<Switches> = {}): void {
	withServer({ seed: 1, switches }, (server, world) => {
		const backend = dataStoreBackend({ platform: server.platform, store: "Players" });
		server.run(() => body({ world, server, backend }));
	});
}

export = () => {
	describe("the DataStore backend's update", () => {
		it("writes, and returns the transform's result and the DataStore's time in seconds", () => {
			scene(({ world, backend }) => {
				expectWrote(backend.update("k", increment), 1);
				const answer = backend.update("k", increment).unwrap();
				expect(answer.report).to.equal(2);
				expect(math.abs(answer.updatedTime! - world.cloudTime()) < 5).to.equal(true);
				expect(countOf(backend, "k")).to.equal(2);
			});
		});

		it("rule 1.2: tells its caller if an earlier run of the transform may have been stored", () => {
			scene(({ world, backend }) => {
				const once: Transform<boolean> = (value) =>
					value === undefined
						? { write: { n: 1 }, userIds: [], metadata: {}, report: true }
						: { report: false };
				expect(backend.update("plain", look).unwrap().mayHaveWritten).to.equal(false);
				world.faults.add({ service: "DataStore", op: "UpdateAsync", effect: "loseCommit", count: 1 });
				const answer = backend.update("k", once).unwrap();
				expect(answer.report).to.equal(false);
				expect(answer.wrote).to.equal(false);
				expect(answer.mayHaveWritten).to.equal(true);
				expect(countOf(backend, "k")).to.equal(1);
			});
		});

		it("distinguishes a cancelled transform from a failed call", () => {
			for (const cancelReturnsStored of [false, true]) {
				scene(
					({ world, backend }) => {
						backend.update("k", put({ n: 1 }, [7], { team: "red" })).unwrap();
						const cancelled = backend.update("k", look).unwrap();
						expect(cancelled.wrote).to.equal(false);
						expect(cancelled.updatedTime).to.equal(undefined);
						expect((cancelled.report.value as { n: number }).n).to.equal(1);
						expect(cancelled.report.info?.userIds[0]).to.equal(7);
						world.faults.add({ service: "DataStore", effect: "failBefore" });
						expect(failureOf(backend.update("k", look)).type).to.equal("roblox");
					},
					{ cancelReturnsStored },
				);
			}
		});

		it("every write keeps the user ids and metadata", () => {
			scene(({ backend }) => {
				backend.update("k", put({ n: 1 }, [7, 8], { team: "red" })).unwrap();
				backend.update("k", increment).unwrap();
				const read = backend.read("k", true).unwrap();
				expect(read?.info.userIds.size()).to.equal(2);
				expect((read?.info.metadata as { team?: string }).team).to.equal("red");
			});
		});

		it("returns the last run's result if conflicts make the transform run several times", () => {
			scene(({ world, backend }) => {
				world.faults.add({ service: "DataStore", op: "UpdateAsync", effect: "conflict", times: 3, count: 1 });
				let runs = 0;
				const answer = backend.update("k", (value, info) => {
					runs += 1;
					return { ...increment(value, info), report: runs };
				});
				expect(runs > 1).to.equal(true);
				expectWrote(answer, runs);
				expect(countOf(backend, "k")).to.equal(1);
			});
		});

		it("succeeds without writing again if the rerun transform finds its own write", () => {
			scene(({ world, backend }) => {
				world.faults.add({ service: "DataStore", op: "UpdateAsync", effect: "loseCommit", count: 1 });
				const answer = backend
					.update("k", (value): Change<string> =>
						value !== undefined
							? { report: "mine" }
							: { write: { n: 1 }, userIds: [], metadata: {}, report: "new" },
					)
					.unwrap();
				expect(answer.report).to.equal("mine");
				expect(answer.wrote).to.equal(false);
				expect(countOf(backend, "k")).to.equal(1);
			});
		});

		it("returns a retryable error that says the write may have been stored if the response is lost", () => {
			scene(({ world, backend }) => {
				world.faults.add({ service: "DataStore", op: "UpdateAsync", effect: "loseAnswer", count: 1 });
				const failure = failureOf(backend.update("k", increment));
				expect(failure.retryable).to.equal(true);
				expectText(failure.message, "may have been stored", '"k"', "Players");
				expect(countOf(backend, "k")).to.equal(1);
			});
		});

		it("writes nothing and returns an error if the transform throws, whether or not Roblox rethrows", () => {
			for (const transformErrorPropagates of [false, true]) {
				scene(
					({ backend }) => {
						backend.update("k", increment).unwrap();
						const failure = failureOf(backend.update("k", () => error("bug in it")));
						expect(failure.retryable).to.equal(false);
						expectText(failure.message, "bug in it");
						expect(countOf(backend, "k")).to.equal(1);
					},
					{ transformErrorPropagates },
				);
			}
		});
	});

	describe("rule I5: an impossible UpdateAsync response counts as an unknown outcome", () => {
		/** A backend over a store whose `UpdateAsync` runs the transform so many times and answers nothing. */
		function nothingAfter(runs: number): Backend {
			const { platform } = new World().startServer();
			const store = {
				GetAsync: (): unknown => undefined,
				UpdateAsync: (_self: unknown, _key: string, transform: (value: unknown) => unknown): unknown => {
					for (let run = 0; run < runs; run++) transform(undefined);
					return undefined;
				},
			};
			const dataStores = { GetDataStore: (): unknown => store } as unknown as Platform["dataStores"];
			return dataStoreBackend({ platform: { ...platform, dataStores }, store: "Players" });
		}

		it("update returns a retryable error if the transform wrote a value but UpdateAsync returns nil", () => {
			const failure = failureOf(nothingAfter(1).update("k", increment));
			expect(failure.kind).to.equal("retryable");
			expectText(failure.message, "may have been stored");
			// Where it decided to keep what is stored, nothing is the true answer.
			expect(nothingAfter(1).update("k", look).unwrap().wrote).to.equal(false);
		});

		it("update returns a retryable error if UpdateAsync returns without running the transform", () => {
			expect(failureOf(nothingAfter(0).update("k", look)).kind).to.equal("retryable");
		});
	});

	describe("the DataStore backend's read", () => {
		it("returns undefined for a missing key, and a new copy of a stored value each time", () => {
			scene(({ backend }) => {
				expect(backend.read("k", true).unwrap()).to.equal(undefined);
				backend.update("k", put({ list: [1, 2] })).unwrap();
				const first = backend.read("k", true).unwrap()?.value as { list: Array<number> };
				first.list.push(3);
				const second = backend.read("k", true).unwrap()?.value as { list: Array<number> };
				expect(second.list.size()).to.equal(2);
			});
		});

		it("bypasses Roblox's read cache if fresh is true", () => {
			simulate({ seed: 1 }, (world) => {
				const reader = world.startServer();
				const writer = world.startServer();
				const there = dataStoreBackend({ platform: writer.platform, store: "Players" });
				const here = dataStoreBackend({ platform: reader.platform, store: "Players" });
				writer.run(() => there.update("k", increment).unwrap());
				reader.run(() => here.read("k", false).unwrap());
				writer.run(() => there.update("k", increment).unwrap());
				reader.run(() => {
					const cached = here.read("k", false).unwrap()?.value as { n: number };
					expect(cached.n).to.equal(1);
					expect(countOf(here, "k")).to.equal(2);
				});
			});
		});
	});

	describe("scopes, removal and versions", () => {
		it("a key written in one scope is missing in another", () => {
			scene(({ server, backend }) => {
				const studio = dataStoreBackend({ platform: server.platform, store: "Players", scope: "Studio" });
				backend.update("k", increment).unwrap();
				expect(countOf(studio, "k")).to.equal(undefined);
			});
		});

		it("remove deletes the key", () => {
			scene(({ backend }) => {
				backend.update("k", increment).unwrap();
				expect(backend.remove!("k").success).to.equal(true);
				expect(backend.read("k", true).unwrap()).to.equal(undefined);
			});
		});

		it("listVersions returns the newest first, and readAt returns the value at a given time", () => {
			withServer({ seed: 1 }, (server, world) => {
				const backend = dataStoreBackend({ platform: server.platform, store: "Players" });
				const times = new Array<number>();
				for (let hour = 0; hour < 4; hour++) {
					server.run(() => backend.update("k", increment).unwrap());
					times.push(world.cloudTime());
					world.wait(3600);
				}
				server.run(() => {
					const all = backend.listVersions!("k", 10).unwrap();
					expect(all.size()).to.equal(4);
					expect(all[0].createdTime > all[1].createdTime).to.equal(true);
					expect(math.abs(all[3].createdTime - times[0]) < 60).to.equal(true);
					expect(backend.listVersions!("k", 2).unwrap().size()).to.equal(2);
					const old = backend.readAt!("k", times[1] + 60).unwrap()?.value as { n: number };
					expect(old.n).to.equal(2);
					expect(backend.readAt!("k", times[0] - 1000).unwrap()).to.equal(undefined);
				});
			});
		});
	});

	describe("DataStore errors in Roblox's old and new message formats", () => {
		for (const errorTexts of ["old", "new"] as const) {
			it(`outages and throttling are retryable, and invalid requests are not (${errorTexts} format)`, () => {
				scene(
					({ world, server, backend }) => {
						const failing = world.faults.add({ service: "DataStore", effect: "failBefore" });
						expect(failureOf(backend.update("k", increment)).kind).to.equal("retryable");
						expect(failureOf(backend.read("k", true)).kind).to.equal("retryable");
						expect(failureOf(backend.remove!("k")).kind).to.equal("retryable");
						expect(failureOf(backend.listVersions!("k", 5)).kind).to.equal("retryable");
						failing.remove();
						const throttled = world.faults.add({ service: "DataStore", effect: "throttle" });
						expect(failureOf(backend.update("k", increment)).retryable).to.equal(true);
						throttled.remove();
						const large = failureOf(backend.update("k", put({ text: string.rep("x", 4_200_000) })));
						expect(large.kind).to.equal("rejected");
						expect(large.retryable).to.equal(false);
						expect(failureOf(backend.update("", increment)).kind).to.equal("rejected");
						expect(failureOf(backend.update("k", put({ f: () => {} }))).kind).to.equal("rejected");
						expect(failureOf(backend.update("k", put(1, [1, 2, 3, 4, 5]))).kind).to.equal("rejected");
						expect(server.alive).to.equal(true);
					},
					{ errorTexts },
				);
			});

			it(`update and read return noAccess in Studio without API access (${errorTexts} format)`, () => {
				simulate({ seed: 1, switches: { errorTexts } }, (world) => {
					const server = world.startServer({ isStudio: true, apiAccess: false });
					const backend = dataStoreBackend({ platform: server.platform, store: "Players" });
					server.run(() => {
						expect(failureOf(backend.update("k", increment)).kind).to.equal("noAccess");
						expect(failureOf(backend.read("k", true)).kind).to.equal("noAccess");
					});
				});
			});
		}

		it("returns noAccess instead of throwing in an unpublished place", () => {
			simulate({ seed: 1 }, (world) => {
				const server = world.startServer({ isStudio: true, published: false });
				const backend = dataStoreBackend({ platform: server.platform, store: "Players" });
				server.run(() => {
					const failure = failureOf(backend.update("k", increment));
					expect(failure.kind).to.equal("noAccess");
					expect(failureOf(backend.read("k", false)).kind).to.equal("noAccess");
				});
			});
		});
	});
};
