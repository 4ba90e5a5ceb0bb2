import { httpBackend } from "../../../src";
import { simulate } from "../../../kit/cloud/simulate";
import { same } from "../assertions";
import { RecordServer } from "../backend/recordServer";
import { SETTLE_SECONDS } from "../game";
import { ANN, BOB, CAT, petOf, PetShop } from "./petShop";
import { state, WHOLE } from "./stuckShop";

const URL = "https://data.example.com/v1";

export = () => {
	for (const kind of ["trade", "transaction", "purchase"] as const)
		for (const status of [401, 403])
			it(`a ${kind} with edits on top outlasts a minute of HTTP ${status}`, () =>
				simulate({ profile: "live" }, (world) => {
					const records = new RecordServer();
					let refusesUntil = 0;
					world.services.web.serve(URL, (request) =>
						world.now() < refusesUntil ? { status } : records.handle(request),
					);
					const [shop, other] = [1, 2].map(() => new PetShop(world, { backend: httpBackend({ url: URL }) }));
					world.wait(SETTLE_SECONDS);
					for (const user of [ANN, BOB, CAT]) shop.join(user);
					shop.run(() => shop.of(ANN).edit((data) => data.pets.push("dragon")));
					world.wait(SETTLE_SECONDS);
					refusesUntil = world.now() + 60;
					const commit = shop.begin(kind);
					shop.give(BOB, CAT, petOf(kind));
					shop.pay(BOB);
					same(shop.answer(commit), "committed", "the answer");
					shop.desert();
					same(state(other, kind), WHOLE, "the owners and Bob's coins");
				}));
};
