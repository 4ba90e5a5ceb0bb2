import { Game, play } from "../game";
import { withoutRequestBox } from "./servers";

// A release request ends the holder's session, so it is sent only while a load still wants the lock.
export = () => {
	it("a load sends no release request once its player has left", () => {
		play((lobby, world) => {
			const other = new Game(world).attach();
			world.wait(2);
			const { profile } = lobby.join(7);
			const passing = other.server.join(7);
			world.wait(0.02);
			other.server.leave(passing);
			world.wait(10);
			expect(world.trace.count({ server: other.server, service: "DataStore", outcome: "cancelled" })).to.equal(1);
			expect(world.trace.count({ service: "Messaging", op: "PublishAsync" })).to.equal(0);
			expect(lobby.server.kicks.size()).to.equal(0);
			expect(profile.active).to.equal(true);
		});
	});

	it("a cancelled load does not repeat its release request while an attempt hangs", () => {
		play((lobby, world) => {
			const other = new Game(world).attach();
			world.wait(2);
			// The holder hears nothing, so the lock stays.
			world.faults.add({ service: "Messaging", op: "Deliver", effect: "drop" });
			withoutRequestBox(lobby);
			lobby.join(7);
			const passing = other.server.join(7);
			world.wait(0.3);
			other.fault({ op: "UpdateAsync", effect: "hang" });
			world.wait(1);
			other.server.leave(passing);
			const before = world.trace.count({ service: "Messaging", op: "PublishAsync" });
			expect(before).to.equal(1);
			world.wait(20);
			expect(world.trace.count({ service: "Messaging", op: "PublishAsync" })).to.equal(before);
		});
	});
};
