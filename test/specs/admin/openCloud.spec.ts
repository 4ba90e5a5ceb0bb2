import { fromIso, toIso } from "../../../admin/isoTime";
import { expectText, failureOf, must, same } from "../assertions";
import { KEY, recordOf, STORE, USER } from "../game";
import { Office, withOffice } from "./office";
import { simulate } from "../../../kit/cloud/simulate";

export = () => {
	describe("the admin CLI's Open Cloud client", () => {
		it("parses and formats Open Cloud's timestamps", () => {
			same(fromIso("2022-02-02T23:30:06.5388799+00:00"), 1643844606.5388799, "a time of the documentation");
			same(fromIso("soon"), 0, "no time");
			for (const text of ["1970-01-01", "2000-02-29", "2024-12-31", "2025-01-01", "2026-03-01", "2100-02-28"]) {
				const whole = `${text}T23:59:07.250Z`;
				same(toIso(fromIso(whole)), whole, "there and back");
			}
		});

		it("reads all pages of a key's versions, and finds the version at a given time", () => {
			simulate({}, (world) => {
				const office = new Office(world);
				const store = world.store(STORE);
				for (let hour = 0; hour < 13; hour++) {
					store.set(KEY, recordOf(hour));
					world.wait(3600);
				}
				store.remove(KEY);
				const versions = office.ask((desk) => desk.versions(USER, 12)).unwrap();
				same(versions.size(), 12, "versions");
				same(versions[0].deleted, true, "whether the newest is a removal");
				for (const place of [2, 11]) {
					const at = versions[place].createdTime + 1;
					const data = office.ask((desk) => desk.dataAt(USER, at)).unwrap() as { coins: number };
					same(data.coins, 13 - place, `coins at version ${place}`);
				}
				same(
					failureOf(office.ask((desk) => desk.dataAt(USER, world.cloudTime()))).type,
					"not_found",
					"after the removal",
				);
			});
		});

		it("reaches any store, scope and key, whatever characters they have", () => {
			simulate({}, (world) => {
				const [store, scope, key] = ["Säve & load?", "a/b c", "Spieler=7%/@latest"];
				const office = new Office(world, { store, scope, key: "Spieler={UserId}%/@latest" });
				world.store(store, scope).set(key, recordOf(5), { userIds: [7, -1], metadata: { a: "b" } });
				office.ask((desk) => desk.send(USER, "grant", 1)).unwrap();
				const { userIds, metadata } = world.store(store, scope).info(key)!;
				same(`${userIds.join(",")} ${(metadata as { a: string }).a}`, "7 b", "what stands beside the record");
				same(office.waitingFor(USER), 1, "what waits");
				office.ask((desk) => desk.erase(USER)).unwrap();
				for (const status of [404, 204]) {
					office.cloud.removedStatus = status;
					same(office.ask((desk) => desk.look(key)).unwrap().kind, "nothing", `after the removal, ${status}`);
				}
			});
		});

		it("keeps 400 simultaneous sends within Roblox's rate limits [long]", () => {
			// A game server's limit on requests is not that of this machine.
			simulate({ switches: { limits: false } }, (world) => {
				const office = new Office(world);
				const times: Record<string, Array<number>> = { GET: [], POST: [] };
				office.cloud.intercept = ({ method }) => {
					times[method].push(world.now());
					return undefined;
				};
				let sent = 0;
				for (let user = 1; user <= 400; user++) {
					office.machine.spawn(() => {
						office.open.desk.send(user, "grant", 1, undefined, true).unwrap();
						sent += 1;
					});
				}
				world.waitUntil(() => sent === 400, 100);
				for (const [method, all] of pairs(times)) {
					must(
						all.every((at, index) => index < 300 || at - all[index - 300] > 59.5),
						`over 300 ${method} a minute`,
					);
				}
			});
		});

		it("waits as long as Retry-After says", () => {
			withOffice((office, _, world) => {
				office.ask((desk) => desk.send(USER, "grant", 1, undefined, true)).unwrap();
				const [opensAt, before] = [world.now() + 30, office.cloud.requests.size()];
				office.cloud.intercept = () =>
					world.now() < opensAt ? { status: 429, headers: { "retry-after": "30" } } : undefined;
				office.ask((desk) => desk.send(USER, "grant", 1, undefined, true)).unwrap();
				same(office.cloud.requests.size() - before, 3, "requests");
			});
		});

		it("reports HTTP 401 at the first write, and works once the API key is accepted", () => {
			withOffice((office) => {
				office.cloud.intercept = () => ({ status: 401 });
				expectText(
					failureOf(office.ask((desk) => desk.send(USER, "grant", 1, undefined, true))).message,
					"HTTP 401",
				);
				office.cloud.intercept = undefined;
				office.ask((desk) => desk.send(USER, "grant", 1, undefined, true)).unwrap();
				same(office.waitingFor(USER), 1, "what waits");
			});
		});

		it("writes no record if Open Cloud does not enforce the version of a conditional write", () => {
			withOffice((office, _, world) => {
				office.cloud.ignoresVersions = true;
				expectText(
					failureOf(office.ask((desk) => desk.send(USER, "grant", 1, undefined, true))).message,
					"does not enforce the preconditions",
				);
				same(world.store(STORE).info(KEY), undefined, "the record");
			});
		});

		it("waits at Roblox's rate limit, and names the permission that the API key lacks", () => {
			withOffice((office, _, world) => {
				world.store(STORE).set(KEY, recordOf(5));
				for (let count = 0; count < 320; count++) office.ask((desk) => desk.look(USER));
				must(office.ask((desk) => desk.look(USER)).success, "the next minute brings no new requests");
				office.cloud.rights = new Set(["objects:read"]);
				must(!office.ask((desk) => desk.send(USER, "grant", 1)).success, "the key can write");
				must(office.open.refusal()?.find("objects:")[0] !== undefined, "what is missing is not said");
			});
		});
	});
};
