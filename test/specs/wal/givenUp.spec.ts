import { trade } from "../../../src/transaction/trade";
import { transaction } from "../../../src/transaction/transaction";
import { Game, play, SETTLE_SECONDS } from "../game";
import { coreOf } from "../session/inside";

// Saves are rare, so a lock that is given up without the data must not leave minutes of play behind.
export = () => {
	it("edits made before a failed transaction are saved when the player leaves", () => {
		play((first, world) => {
			const { player, profile } = first.join();
			first.set(profile, 5);
			first.save(profile).unwrap();
			world.wait(SETTLE_SECONDS);
			first.set(profile, 100);
			world.wait(150);
			expect(first.coins()).to.equal(5);
			const outage = first.fault({ op: "UpdateAsync", effect: "failBefore" });
			const ended = first.run(() => transaction([profile], (context) => context.set(profile, { coins: 40 })));
			expect(ended.success).to.equal(false);
			first.server.leave(player);
			world.wait(3);
			outage.remove();
			first.waitUntilFree();
			expect(first.coins()).to.equal(100);
		});
	});

	it("edits made before an undecided transaction survive a lock renewal followed by a crash", () => {
		play((first, world) => {
			const { profile } = first.join();
			first.set(profile, 5);
			first.save(profile).unwrap();
			world.wait(SETTLE_SECONDS);
			first.set(profile, 100);
			const outage = first.fault({ op: "UpdateAsync", effect: "failBefore" });
			const ended = first.run(() => transaction([profile], (context) => context.set(profile, { coins: 40 })));
			expect(ended.success).to.equal(false);
			outage.remove();
			first.run(() => coreOf(profile).writes.queue.renewNow());
			world.wait(0.3);
			first.server.crash();
			const second = new Game(world).attach();
			expect(second.arrive().profile?.data.coins).to.equal(100);
		});
	});

	it("edits made before a trade that fails on the player's record are saved when the player leaves", () => {
		play((first, world) => {
			const one = first.join(7);
			const two = first.join(8);
			first.set(one.profile, 5);
			first.save(one.profile).unwrap();
			world.wait(SETTLE_SECONDS);
			first.set(one.profile, 100);
			world.wait(150);
			expect(first.coins()).to.equal(5);
			const outage = first.fault({ op: "UpdateAsync", key: "Player_7", effect: "failBefore" });
			const ended = first.run(() =>
				trade(one.profile, two.profile, (a, b) => [
					{ ...a, coins: a.coins - 50 },
					{ ...b, coins: b.coins + 50 },
				]),
			);
			expect(ended.success).to.equal(false);
			world.wait(3);
			outage.remove();
			first.server.leave(one.player);
			first.waitUntilFree();
			expect(first.coins()).to.equal(100);
		});
	});
};
