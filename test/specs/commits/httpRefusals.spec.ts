import { httpBackend } from "../../../src";
import { simulate } from "../../../kit/cloud/simulate";
import { same } from "../assertions";
import { RecordServer } from "../backend/recordServer";
import { SETTLE_SECONDS } from "../game";
import { ANN, BOB, CAT, keyOf, Kind, petOf, PetShop } from "./petShop";
import { state, WHOLE } from "./stuckShop";

const URL = "https://data.example.com/v1";

/** The web server takes `writes` more writes, and then answers `status` for `seconds`; with `key`, to one request for that. */
type Refuse = (status: number, seconds: number, writes?: number, key?: string) => void;

function play(body: (shop: PetShop, other: PetShop, refuse: Refuse) => void): void {
	simulate({ profile: "live" }, (world) => {
		const records = new RecordServer();
		let refusal = { status: 0, ends: 0, writes: 0, key: "" };
		world.services.web.serve(URL, (request) => {
			if (
				refusal.writes <= 0 &&
				world.now() < refusal.ends &&
				request.url.gsub("%%5[Ff]", "_")[0].find(refusal.key, 1, true)[0] !== undefined
			) {
				if (refusal.key !== "") refusal.ends = 0;
				return { status: refusal.status };
			}
			if (request.method === "PUT") refusal.writes -= 1;
			return records.handle(request);
		});
		const [shop, other] = [1, 2].map(() => new PetShop(world, { backend: httpBackend({ url: URL }) }));
		world.wait(SETTLE_SECONDS);
		for (const user of [ANN, BOB, CAT]) shop.join(user);
		shop.run(() => shop.of(ANN).edit((data) => data.pets.push("dragon")));
		world.wait(SETTLE_SECONDS);
		body(
			shop,
			other,
			(status, seconds, writes = 0, key = "") => (refusal = { status, ends: world.now() + seconds, writes, key }),
		);
	});
}

function commitAndGive(shop: PetShop, kind: Kind): void {
	shop.begin(kind);
	shop.give(BOB, CAT, petOf(kind));
	shop.pay(BOB);
}

function closeInCommit(shop: PetShop, kind: Kind): void {
	commitAndGive(shop, kind);
	shop.world.wait(10);
	shop.desert();
	shop.world.wait(60);
}

export = () => {
	for (const status of [401, 403]) {
		for (const [kind, steps] of [
			["trade", [0, 1, 3]],
			["transaction", [0, 2, 3]],
			["purchase", [0]],
			["send", [0]],
		] as const)
			for (const writes of steps)
				it(`a ${kind} and the edits after it survive 40 s of HTTP ${status} that start after ${writes} writes`, () =>
					play((shop, other, refuse) => {
						refuse(status, 40, writes);
						commitAndGive(shop, kind);
						shop.world.wait(90);
						const ended = shop.ended.join();
						shop.desert();
						same(`${state(other, kind)}|${ended}`, `${WHOLE}|`, "owners, coins and kicks");
					}));
		for (const kind of ["trade", "transaction", "purchase"] as const) {
			it(`a ${kind} and the edits after it are recovered after a shutdown during HTTP ${status} errors`, () =>
				play((shop, other, refuse) => {
					refuse(status, 60);
					closeInCommit(shop, kind);
					same(state(other, kind), WHOLE, "owners and coins");
				}));
		}
		for (const writes of [0, 2, 4, 6])
			for (const seconds of [1.5, 3])
				it(`a redo record is recovered although the next server gets HTTP ${status} for ${seconds} s after ${writes} writes`, () =>
					play((shop, other, refuse) => {
						refuse(503, 60);
						closeInCommit(shop, "trade");
						refuse(status, seconds, writes);
						same(state(other), WHOLE, "owners and coins");
					}));
		it(`a redo record is recovered although one request for the partner's record gets HTTP ${status}`, () =>
			play((shop, other, refuse) => {
				refuse(503, 60);
				closeInCommit(shop, "trade");
				refuse(status, 60, 0, keyOf(BOB));
				same(state(other), WHOLE, "owners and coins");
			}));
		for (const isBack of [false, true])
			it(`a giver who leaves during ten minutes of HTTP ${status} loads without the gift ${isBack ? "before" : "after"} the old server shuts down`, () =>
				play((shop, other, refuse) => {
					refuse(status, 600);
					shop.give(ANN, CAT);
					shop.leave(ANN);
					shop.world.wait(700);
					if (!isBack) shop.desert();
					same(other.joinUntilIn(ANN).profile.data.pets.join(), "", "Ann's pets");
				}));
		for (const seconds of [20, 120])
			for (const hasTrade of [false, true])
				it(`a transfer is kept if its giver leaves during ${seconds} s of HTTP ${status}, ${hasTrade ? "in" : "without"} a trade`, () =>
					play((shop, other, refuse) => {
						refuse(status, seconds, hasTrade ? 4 : 0);
						if (hasTrade) commitAndGive(shop, "trade");
						else shop.give(ANN, CAT);
						shop.leave(hasTrade ? BOB : ANN);
						shop.world.wait(seconds + 90);
						shop.desert();
						same(other.owners(), `${CAT}`, "the owners");
					}));
	}

	it("40 s of HTTP 404 from a proxy in front of the record server end no session and lose no purchase", () =>
		simulate({ profile: "live" }, (world) => {
			const records = new RecordServer();
			let downUntil = 0;
			world.services.web.serve(URL, (request) => {
				if (world.now() < downUntil) return { status: 404 };
				const response = records.handle(request);
				return {
					...response,
					headers: { ...response.headers, "baton-time": `${shop.server.platform.time()}` },
				};
			});
			const shop: PetShop = new PetShop(world, { backend: httpBackend({ url: URL, recordServer: true }) });
			for (const user of [ANN, BOB, CAT]) shop.join(user);
			downUntil = world.now() + 40;
			commitAndGive(shop, "purchase");
			world.wait(90);
			same(`${state(shop, "purchase")}|${shop.ended.join()}`, `${WHOLE}|`, "owners, coins and kicks");
		}));
};
