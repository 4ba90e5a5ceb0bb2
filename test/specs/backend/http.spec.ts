import { Backend, Change } from "../../../src/backend/backend";
import { httpBackend } from "../../../src/backend/http/http";
import { HttpOptions } from "../../../src/backend/http/options";
import { Server } from "../../../kit/cloud/server";
import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { expectText, failureOf, holds, must, same } from "../assertions";
import { countOf, expectWrote, increment, look, put } from "./backends";
import { Faulty, RecordServer } from "./recordServer";

const URL = "https://data.example.com/v1";
const PATH = "/Players/global/k";

interface Scene {
	readonly world: World;
	readonly server: Server;
	readonly api: RecordServer;
	readonly backend: Backend;
}

function scene(body: (scene: Scene) => void, faulty: Faulty = {}, options: Partial<HttpOptions> = {}): void {
	simulate({ seed: 1 }, (world) => {
		const api = new RecordServer(faulty);
		world.services.web.serve(URL, api.handle);
		const server = world.startServer();
		const backend = httpBackend({ url: URL, ...options })({ platform: server.platform, store: "Players" });
		server.run(() => body({ world, server, api, backend }));
	});
}

/** Throws unless the API is refused with `word` in the message, and no record of the game was written. */
function expectDisabled(faulty: Faulty, word: string, isFinal = true): void {
	scene(({ api, backend }) => {
		for (let round = 0; round < 2; round++) {
			const failure = failureOf(backend.update("k", increment));
			must(failure.retryable === false, "the failure may be tried again");
			expectText(failure.message, word);
		}
		same(backend.read("k", true).success, !isFinal, "whether a read was let through");
		same(api.count("PUT", PATH), 0, "the number of writes");
	}, faulty);
}

export = () => {
	describe("the Http backend's reads and conditional writes", () => {
		it("update creates a record with If-None-Match: *, and changes it with If-Match and its ETag", () => {
			scene(({ api, backend }) => {
				expectWrote(backend.update("k", increment), 1);
				expectWrote(backend.update("k", increment), 2);
				expect(countOf(backend, "k")).to.equal(2);
				const puts = api.requests.filter((each) => each.method === "PUT" && each.path === PATH);
				expect(puts.size()).to.equal(2);
				expect(puts[0].headers.get("if-none-match")).to.equal("*");
				expect(puts[0].headers.get("if-match")).to.equal(undefined);
				expect(puts[1].headers.get("if-none-match")).to.equal(undefined);
				expect(puts[1].headers.get("if-match")).to.equal(`"${api.records.get(PATH)!.etag - 1}"`);
			});
		});

		it("read returns undefined for a missing key, and a cancelled update sends no PUT", () => {
			scene(({ api, backend }) => {
				expect(backend.read("k", true).unwrap()).to.equal(undefined);
				const kept = backend.update("k", look).unwrap();
				expect(kept.wrote).to.equal(false);
				expect(kept.report.value).to.equal(undefined);
				expect(api.count("PUT", PATH)).to.equal(0);
			});
		});

		it("every write keeps the user ids and metadata", () => {
			scene(({ backend }) => {
				backend.update("k", put({ n: 1 }, [7, 8], { team: "red" })).unwrap();
				backend.update("k", increment).unwrap();
				const read = backend.read("k", true).unwrap();
				expect(read?.info.userIds.join()).to.equal("7, 8");
				expect((read?.info.metadata as { team?: string }).team).to.equal("red");
			});
		});

		it("read accepts a JSON string with an unescaped DEL character", () => {
			scene(({ api, backend }) => {
				api.write(PATH, `{"value":"a${string.char(127)}"}`);
				expect(backend.read("k", true).unwrap()?.value).to.equal(string.char(97, 127));
			});
		});

		it("update accepts an ETag header whose name is in lower case", () => {
			scene(
				({ backend }) => {
					backend.update("k", increment).unwrap();
					expectWrote(backend.update("k", increment), 2);
				},
				{ etag: "lowerCase" },
			);
		});

		it("update and read fail on a record with a missing or weak ETag", () => {
			for (const etag of ["none", "weak"] as const) {
				scene(
					({ api, backend }) => {
						api.writeValue(PATH, { n: 5 });
						const failure = failureOf(backend.update("k", increment));
						expect(failure.retryable).to.equal(false);
						expectText(failure.message, "ETag");
						expect(failureOf(backend.read("k", true)).retryable).to.equal(false);
						expect((api.valueAt(PATH) as { n: number }).n).to.equal(5);
					},
					{ etag },
				);
			}
		});

		it("update fails without writing if the response body is not a valid record", () => {
			for (const body of ["not json", "[]", '{"userIds":[]}', '{"value":1,"userIds":["x"]}', '"text"']) {
				scene(({ api, backend }) => {
					api.write(PATH, body);
					expect(failureOf(backend.update("k", increment)).retryable).to.equal(false);
					expect(api.records.get(PATH)?.body).to.equal(body);
				});
			}
		});

		it("store names, scopes and keys are URL-encoded, so that they cannot change the path", () => {
			simulate({ seed: 1 }, (world) => {
				const api = new RecordServer();
				world.services.web.serve(URL, api.handle);
				const { platform } = world.startServer();
				const backend = httpBackend({ url: `${URL}/` })({ platform, store: "a/b", scope: "s?x" });
				world.servers[0].run(() => backend.update("../k é", increment).unwrap());
				expect(api.records.has("/a%2Fb/s%3Fx/%2E%2E%2Fk%20%C3%A9")).to.equal(true);
			});
		});

		it("a transform that throws writes nothing and is an error", () => {
			scene(({ api, backend }) => {
				expect(failureOf(backend.update("k", () => error("bug"))).retryable).to.equal(false);
				expect(api.count("PUT", PATH)).to.equal(0);
			});
		});
	});

	describe("write conflicts on the Http backend", () => {
		it("HTTP 412 makes update rerun the transform on the newest value", () => {
			scene(({ api, backend }) => {
				let others = 3;
				api.beforeWrite = (path) => {
					if (path !== PATH || others === 0) return;
					others -= 1;
					api.writeValue(PATH, { n: 10 * (3 - others) });
				};
				expectWrote(backend.update("k", increment), 31);
				expect((api.valueAt(PATH) as { n: number }).n).to.equal(31);
				expect(api.count("PUT", PATH)).to.equal(4);
			});
		});

		it("update returns a retryable error if every attempt conflicts with another write", () => {
			scene(({ api, backend }) => {
				api.beforeWrite = (path) => {
					if (path === PATH) api.writeValue(PATH, { n: 0 });
				};
				const failure = failureOf(backend.update("k", increment));
				expect(failure.retryable).to.equal(true);
				expect((api.valueAt(PATH) as { n: number }).n).to.equal(0);
			});
		});

		it("two servers that increment one key concurrently lose no increment", () => {
			simulate({ seed: 5, profile: "live" }, (world) => {
				const api = new RecordServer();
				world.services.web.serve(URL, api.handle);
				let done = 0;
				for (let index = 0; index < 2; index++) {
					const server = world.startServer();
					const backend = httpBackend({ url: URL })({ platform: server.platform, store: "Players" });
					server.spawn(() => {
						for (let round = 0; round < 5; round++) backend.update("k", increment).unwrap();
						done += 1;
					});
				}
				world.waitUntil(() => done === 2);
				expect((api.valueAt(PATH) as { n: number }).n).to.equal(10);
			});
		});
	});

	describe("the Http backend under server and network failures", () => {
		it("sends nothing for as long as Retry-After says, a minute at most", () => {
			for (const told of [3, 30, 3600]) {
				scene(
					({ world, api, backend }) => {
						const start = world.now();
						while (!backend.read("k", true).success) same(api.requests.size(), 1, "requests meanwhile");
						expect(world.now() - start).to.be.near(math.min(told, 60) + 0.5, 0.5);
					},
					{ next: { GET: [429] }, headers: { "Retry-After": `${told}` } },
				);
			}
		});

		it("retries with pauses after HTTP 5xx and 429", () => {
			scene(
				({ world, api, backend }) => {
					backend.update("k", increment).unwrap();
					api.faulty = { next: { GET: [503, 429], PUT: [500, 0] } };
					const start = world.now();
					expectWrote(backend.update("k", increment), 2);
					expect(world.now() - start >= 1).to.equal(true);
				},
				{},
				{ retries: 3 },
			);
		});

		it("returns a retryable error after three attempts fail with HTTP 500", () => {
			scene(({ api, backend }) => {
				backend.update("k", increment).unwrap();
				api.faulty = { next: { GET: [500, 500, 500, 500] } };
				const failure = failureOf(backend.read("k", true));
				expect(failure.retryable).to.equal(true);
				expectText(failure.message, "500");
				expect(api.faulty.next?.GET.size()).to.equal(1);
			});
		});

		it("does not retry a write after HTTP 400 or 413", () => {
			for (const status of [400, 413]) {
				scene(({ api, backend }) => {
					backend.update("k", increment).unwrap();
					api.faulty = { next: { PUT: [status] } };
					const failure = failureOf(backend.update("k", increment));
					expect(failure.retryable).to.equal(false);
					expect(countOf(backend, "k")).to.equal(1);
				});
			}
		});

		it("retries a write after HTTP 401, 403 or 404 if the API has worked before", () => {
			for (const status of [401, 403, 404]) {
				scene(({ api, backend }) => {
					backend.update("k", increment).unwrap();
					api.faulty = { next: { PUT: [status] } };
					backend.update("k", increment).unwrap();
					expect(countOf(backend, "k")).to.equal(2);
				});
			}
		});

		it("rule I5: a write whose response is lost is recognized by the transform and not applied twice", () => {
			scene(({ world, api, backend }) => {
				backend.update("k", put({ ids: ["a"] })).unwrap();
				world.faults.add({ service: "Http", key: "PUT", effect: "loseAnswer", count: 1 });
				const answer = backend
					.update("k", (value): Change<string> => {
						const { ids } = value as { ids: Array<string> };
						if (ids.includes("b")) return { report: "mine" };
						return { write: { ids: [...ids, "b"] }, userIds: [], metadata: {}, report: "new" };
					})
					.unwrap();
				expect(answer.report).to.equal("mine");
				// The retry wrote nothing, but `mayHaveWritten` reports that the first attempt may have.
				expect(answer.wrote).to.equal(false);
				expect(answer.mayHaveWritten).to.equal(true);
				expect(backend.update("k", look).unwrap().mayHaveWritten).to.equal(false);
				expect((api.valueAt(PATH) as { ids: Array<string> }).ids.join()).to.equal("a, b");
			});
		});

		it("a write that arrives late fails its ETag check, and does not overwrite newer data", () => {
			scene(({ world, api, backend }) => {
				backend.update("k", increment).unwrap();
				world.faults.add({ service: "Http", key: "PUT", effect: "landLate", seconds: 20, count: 1 });
				expectWrote(backend.update("k", increment), 2);
				expectWrote(backend.update("k", increment), 3);
				world.waitUntil(() => api.count("PUT", PATH) === 4);
				expect((api.valueAt(PATH) as { n: number }).n).to.equal(3);
			});
		});

		it("a request without a response fails with a retryable error after timeoutSeconds per attempt", () => {
			scene(
				({ world, backend }) => {
					backend.update("k", increment).unwrap();
					world.faults.add({ service: "Http", effect: "hang" });
					const start = world.now();
					const failure = failureOf(backend.update("k", increment));
					expect(failure.retryable).to.equal(true);
					expect(world.now() - start >= 10).to.equal(true);
					expect(world.now() - start < 12).to.equal(true);
				},
				{},
				{ timeoutSeconds: 5, retries: 1 },
			);
		});

		it("HTTP 400 after a lost response returns a retryable error, since the first write may be stored", () => {
			scene(({ world, api, backend }) => {
				backend.update("k", increment).unwrap();
				world.faults.add({ service: "Http", key: "PUT", effect: "loseAnswer", count: 1 });
				api.faulty = { next: { PUT: [0, 400] } };
				const failure = failureOf(backend.update("k", increment));
				expect(failure.retryable).to.equal(true);
				expect((api.valueAt(PATH) as { n: number }).n).to.equal(2);
			});
		});

		it("returns a non-retryable error while HttpService is disabled, and works once it is enabled", () => {
			scene(({ world, backend }) => {
				world.services.web.enabled = false;
				const failure = failureOf(backend.update("k", increment));
				expect(failure.retryable).to.equal(false);
				expectText(failure.message, "not enabled");
				// The API was not at fault, so the backend works once HTTP is enabled.
				world.services.web.enabled = true;
				expectWrote(backend.update("k", increment), 1);
			});
		});
	});

	describe("the Http backend's initial test of an API's conditional writes", () => {
		it("rejects an API that ignores If-Match or If-None-Match, or creates a missing record despite If-Match", () => {
			expectDisabled({ ignoresIfMatch: true }, "If-Match");
			expectDisabled({ ignoresIfNoneMatch: true }, "If-None-Match");
			expectDisabled({ createsForIfMatch: true }, "If-Match where there is no record");
		});

		it("rejects an API that responds to a failed precondition with any status but 412", () => {
			for (const failedStatus of [200, 204, 304, 400, 404, 405, 409, 428]) {
				expectDisabled({ failedStatus }, `HTTP ${failedStatus}`, failedStatus < 300);
			}
		});

		it("rejects an API that responds to PUT with 405", () => {
			expectDisabled({ next: { PUT: [405, 405] } }, "405", false);
		});

		it("runs again on the next update if any of its requests got HTTP 401, 403 or 404", () => {
			for (const PUT of [[401], [0, 403], [0, 0, 404], [0, 0, 0, 401]]) {
				const status = PUT[PUT.size() - 1];
				scene(
					({ backend }) => {
						expectText(failureOf(backend.update("k", increment)).message, `HTTP ${status}`);
						expectWrote(backend.update("k", increment), 1);
					},
					{ next: { PUT } },
				);
			}
		});

		it("runs again on the next update after HTTP 503", () => {
			scene(({ api, backend }) => {
				api.faulty = { next: { PUT: [503] } };
				expect(failureOf(backend.update("k", increment)).retryable).to.equal(true);
				expectWrote(backend.update("k", increment), 1);
			});
		});

		it("runs only once for five concurrent updates, and uses no key of the game", () => {
			scene(({ world, server, api, backend }) => {
				let done = 0;
				for (let index = 0; index < 5; index++) {
					server.spawn(() => {
						backend.update(`k${index}`, increment).unwrap();
						done += 1;
					});
				}
				world.waitUntil(() => done === 5);
				const probes = api.requests.filter((each) => holds(each.path, "CKProbe"));
				expect(probes.size()).to.equal(4);
			});
		});
	});

	describe("secrets only through HttpService:GetSecret", () => {
		it("every request has the secret in secretHeader, and an error message does not contain it", () => {
			scene(
				({ world, api, backend }) => {
					world.services.web.setSecret("ApiKey", "hush");
					backend.update("k", increment).unwrap();
					for (const request of api.requests) {
						expect(request.headers.get("authorization")).to.equal("Bearer hush");
						expect(request.headers.get("x-game")).to.equal("mine");
					}
					api.faulty = { next: { PUT: [403, 403, 403] } };
					expect(holds(failureOf(backend.update("k", increment)).message, "hush")).to.equal(false);
				},
				{},
				{
					headers: { "X-Game": "mine" },
					secretHeader: { name: "Authorization", secret: "ApiKey", prefix: "Bearer " },
				},
			);
		});

		it("update returns an error that names a missing secret, and sends no request", () => {
			scene(
				({ api, backend }) => {
					const failure = failureOf(backend.update("k", increment));
					expect(failure.retryable).to.equal(false);
					expectText(failure.message, "ApiKey");
					expect(api.requests.size()).to.equal(0);
				},
				{},
				{ secretHeader: { name: "Authorization", secret: "ApiKey" } },
			);
		});

		it("httpBackend throws for a plain-text secret in headers, a reserved header or an invalid option", () => {
			expect(() => httpBackend({ url: URL, headers: { Authorization: "Bearer hush" } })).to.throw(
				"Authorization, which carries a secret",
			);
			expect(() => httpBackend({ url: URL, headers: { "x-api-key": "hush" } })).to.throw(
				"x-api-key, which carries a secret",
			);
			expect(() => httpBackend({ url: URL, headers: { "If-Match": "*" } })).to.throw(
				"If-Match, which the backend sets itself",
			);
			expect(() => httpBackend({ url: "data.example.com" })).to.throw('"url" must begin with http');
			expect(() => httpBackend({ url: URL, timeoutSeconds: 0 })).to.throw('"timeoutSeconds" must be above 0');
			expect(() => httpBackend({ url: URL, timeout: 5 } as HttpOptions)).to.throw('no option "timeout"');
		});
	});

	describe("the Http backend's optional remove", () => {
		it("sends a second DELETE if a concurrent write makes the first fail its precondition", () => {
			scene(
				({ api, backend }) => {
					backend.update("k", increment).unwrap();
					let others = 1;
					api.beforeWrite = (path) => {
						if (path !== PATH || others === 0) return;
						others -= 1;
						api.writeValue(PATH, { n: 50 });
					};
					expect(backend.remove!("k").success).to.equal(true);
					expect(api.count("DELETE", PATH)).to.equal(2);
					expect(api.valueAt(PATH)).to.equal(undefined);
				},
				{},
				{ remove: true },
			);
		});

		it("is absent by default, as are versions and the store's clock", () => {
			scene(({ backend }) => {
				expect(backend.remove?.("k")).to.equal(undefined);
				expect(backend.listVersions?.("k", 1)).to.equal(undefined);
				expect(backend.readAt?.("k", 1)).to.equal(undefined);
				expect(backend.hasStoreTime).to.equal(false);
			});
		});

		it("sends DELETE, succeeds for a missing key, and fails on HTTP 405", () => {
			scene(
				({ api, backend }) => {
					backend.update("k", increment).unwrap();
					expect(backend.remove!("k").success).to.equal(true);
					expect(api.valueAt(PATH)).to.equal(undefined);
					expect(backend.remove!("k").success).to.equal(true);
					backend.update("k", increment).unwrap();
					api.faulty = { next: { DELETE: [405] } };
					expect(failureOf(backend.remove!("k")).retryable).to.equal(false);
				},
				{},
				{ remove: true },
			);
		});
	});
};
