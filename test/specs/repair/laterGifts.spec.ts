import { World } from "../../../kit/cloud/world";
import { failureOf, same } from "../assertions";
import { Office, withOffice } from "../admin/office";
import { USER } from "../game";
import { Post } from "../message/post";
import { Build } from "../releases/builds";

const [CHEATER, OUTSIDER] = [8, 9];
const HOUR = 3600;

/** Lets `from` mail coins to the user, who has just left, so that they wait. */
function mail(post: Post, from: number, coins: number): void {
	const { player, profile } = post.join(from);
	post.server.leave(post.join().player);
	post.waitUntilFree();
	const { transaction } = post.baton;
	post.run(() =>
		transaction([profile], (ctx) => {
			ctx.set(profile, { coins: ctx.get(profile).coins - coins });
			ctx.send(post.grant, USER, coins);
		}).unwrap(),
	);
	post.server.leave(player);
	post.world.wait(10);
}

/** Stores the user's record, and returns a time at which it was current. */
function keepVersion(post: Post): number {
	post.server.leave(post.join().player);
	post.world.wait(10);
	const moment = post.world.cloudTime();
	post.world.wait(HOUR);
	return moment;
}

function coinsAtJoin(world: World, build?: Build): number {
	const post = new Post(world, { build });
	const { coins } = post.join().profile.data;
	post.server.shutdown();
	return coins;
}

function restore(office: Office, moment: number, senders?: ReadonlyArray<string>, id?: string): void {
	office.ask((desk) => desk.restore(USER, moment, { senders, id })).unwrap();
}

export = () => {
	describe("rule 9.14: a restore", () => {
		/** A cheater mails 500 coins and the admin CLI sends 7, after the returned time. */
		function withGifts(body: (office: Office, moment: number, world: World) => void): void {
			withOffice((office, post, world) => {
				const moment = keepVersion(post);
				mail(post, CHEATER, 500);
				office.ask((desk) => desk.send(USER, "grant", 7)).unwrap();
				body(office, moment, world);
			});
		}

		it("takes back a waiting gift only if its sender is restored too", () => {
			for (const [senders, coins] of [
				[[`Player_${CHEATER}`], 7],
				[[`Player_${OUTSIDER}`], 507],
				[undefined, 507],
			] as const) {
				withGifts((office, moment, world) => {
					restore(office, moment, senders);
					same(coinsAtJoin(world), coins, "coins");
				});
			}
		});

		it("keeps a listed sender's gift that already waited at its time", () =>
			withGifts((office, _, world) => {
				const waits = world.cloudTime() + 1;
				world.wait(HOUR);
				restore(office, waits, [`Player_${CHEATER}`]);
				same(coinsAtJoin(world), 507, "coins");
			}));

		it("that is repeated and undone pays the gift once", () =>
			withGifts((office, moment, world) => {
				for (const _ of $range(1, 2)) restore(office, moment, [`Player_${CHEATER}`], "exploit");
				for (const _ of $range(1, 2)) office.ask((desk) => desk.undo(USER, "exploit")).unwrap();
				same(coinsAtJoin(world), 507, "coins");
			}));

		it("finds a gift's sender in its id, with which the last release still delivers it", () =>
			withGifts((office, _, world) => {
				const { waiting } = office.ask((desk) => desk.look(USER)).unwrap();
				same(waiting![0].from, `Player_${CHEATER}`, "the sender");
				same(coinsAtJoin(world, "released"), 507, "coins");
			}));
	});

	it("rule 7.3: restoreAt brings an erased record back only with evenIfErased", () => {
		withOffice((_, post) => {
			const moment = keepVersion(post);
			post.run(() => post.driver.erase(USER)).unwrap();
			same(failureOf(post.run(() => post.driver.restoreAt(USER, moment))).type, "not_found", "the error");
			same(post.record(), undefined, "the record");
			post.run(() => post.driver.restoreAt(USER, moment, { evenIfErased: true })).unwrap();
			same(post.coins(), 0, "coins");
		});
	});
};
