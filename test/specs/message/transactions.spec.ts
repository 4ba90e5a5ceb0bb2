import { transaction } from "../../../src/transaction/transaction";
import { failureOf, must } from "../assertions";
import { Game, KEY, recordOf, STORE } from "../game";
import { Post, withPosts } from "./post";

const SELLER = 8;
const SELLER_KEY = "Player_8";

/** The user of the spec pays the seller. */
function pay(here: Post, coins: number, id?: string) {
	const profile = here.driver.get(KEY)!;
	return here.run(() =>
		transaction(
			[profile],
			(ctx) => {
				const mine = ctx.get(profile);
				if (mine.coins < coins) return false;
				ctx.set(profile, { coins: mine.coins - coins });
				ctx.send(here.grant, SELLER, coins);
			},
			{ id },
		),
	);
}

export = () => {
	describe("a transaction that pays another player with ctx.send", () => {
		it("rule 10.4: changes both the payer and an offline recipient, and leaves no marker behind", () => {
			withPosts({}, ([here], world) => {
				world.store(STORE).set(KEY, recordOf(10));
				const { profile } = here.join();
				expect(pay(here, 4).unwrap()).to.equal("committed");
				expect(profile.data.coins).to.equal(6);
				expect(here.coins(SELLER_KEY)).to.equal(4);
				here.save(profile).unwrap();
				world.wait(5);
				expect(here.coins()).to.equal(6);
				expect(world.store("CKMarkers").keys().size()).to.equal(0);
			});
		});

		it("reaches a recipient on another server within 3 s", () => {
			withPosts({}, ([here, there], world) => {
				world.store(STORE).set(KEY, recordOf(10));
				here.join();
				const seller = there.join(SELLER).profile;
				expect(pay(here, 4).unwrap()).to.equal("committed");
				world.waitUntil(() => seller.data.coins === 4, 3);
				expect(seller.data.coins).to.equal(4);
			});
		});

		it("rule 10.1: changes neither player if it is cancelled or aborted", () => {
			withPosts({}, ([here], world) => {
				world.store(STORE).set(KEY, recordOf(10));
				const { profile } = here.join();
				expect(pay(here, 40).unwrap()).to.equal(false);
				here.fault({ key: KEY, effect: "failBefore", until: world.now() + 120 });
				expect(failureOf(pay(here, 4)).type).to.equal("aborted");
				expect(profile.data.coins).to.equal(10);
				expect(here.coins(SELLER_KEY)).to.equal(0);
				expect(here.waiting(SELLER_KEY)).to.equal(0);
			});
		});

		it("rule 10.5: pays only once if it is repeated with the same id, even on another server", () => {
			withPosts({}, ([here, there], world) => {
				world.store(STORE).set(KEY, recordOf(10));
				const { profile } = here.join();
				expect(pay(here, 4, "sale 1").unwrap()).to.equal("committed");
				expect(pay(here, 4, "sale 1").unwrap()).to.equal("committed");
				here.release(profile).unwrap();
				there.join();
				expect(pay(there, 4, "sale 1").unwrap()).to.equal("committed");
				expect(there.driver.get(KEY)!.data.coins).to.equal(6);
				expect(here.coins(SELLER_KEY)).to.equal(4);
			});
		});

		it("rules 10.2, 10.3: is completed by the recipient's load if its server crashes after the commit", () => {
			withPosts({}, ([here, there], world) => {
				world.store(STORE).set(KEY, recordOf(10));
				here.join();
				// The marker is the last thing that it writes.
				world.faults.add({
					service: "DataStore",
					store: "CKMarkers",
					server: here.server,
					effect: "crashAfter",
				});
				here.start(() => pay(here, 4));
				world.waitUntil(() => !here.server.alive, 20);
				expect(there.waiting(SELLER_KEY)).to.equal(1);
				const seller = there.join(SELLER).profile;
				world.waitUntil(() => seller.data.coins === 4, 10);
				expect(seller.data.coins).to.equal(4);
				expect(there.joinUntilIn().profile.data.coins).to.equal(6);
			});
		});

		it("has its message marked as committed by a load after a crash, even on a server that cannot apply it", () => {
			withPosts({}, ([here], world) => {
				world.store(STORE).set(KEY, recordOf(10));
				here.join();
				here.fault({ store: "CKMarkers", effect: "crashAfter" });
				here.start(() => pay(here, 4));
				world.waitUntil(() => !here.server.alive, 20);
				const stranger = new Game(world).attach();
				const isBound = () => stranger.record(SELLER_KEY)!.Meta.Inbox![0].Tx !== undefined;
				expect(isBound()).to.equal(true);
				stranger.join(SELLER);
				world.wait(10);
				expect(isBound()).to.equal(false);
			});
		});

		it("30 messages of undecided transactions in one inbox cause at most ten reads of that record in 40 s", () => {
			withPosts({}, ([here], world) => {
				const Inbox = new Array<number>(30, 0).map((_, n) => ({
					Id: `1~${n}`,
					Name: "grant",
					Value: 1,
					Tx: `tx${n}`,
				}));
				const record = recordOf(0);
				world.store(STORE).set(KEY, { ...record, Meta: { ...record.Meta, Inbox } });
				here.join();
				expect(here.waiting()).to.equal(30);
				const since = world.now();
				world.wait(40);
				const reads = world.trace.count({ op: "GetAsync", store: STORE, key: KEY, since });
				must(reads >= 1 && reads <= 10, `${reads} reads`);
			});
		});
	});
};
