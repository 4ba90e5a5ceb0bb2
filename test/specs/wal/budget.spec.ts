import { Generation, TAILS_NAME } from "../../../src/wal/generation";
import { Game, play, playWith, SETTLE_SECONDS } from "../game";
import { awaitBeat, loseMap } from "../handoff/servers";

interface Noted {
	readonly coins: number;
	readonly notes?: string;
}

// Rule T1.5: what fits into a server's primary log.
export = () => {
	it("the log recovers the changes of all 20 players whose saves failed at shutdown", () => {
		playWith<Noted>({}, (first, world) => {
			const users = new Array<number>();
			for (let user = 1; user <= 20; user++) users.push(user);
			for (const user of users) {
				const { profile } = first.join(user);
				first.run(() => profile.update((data) => ({ ...data, coins: user, notes: string.rep("n", 200) })));
			}
			first.fault({ op: "UpdateAsync", effect: "failBefore" });
			first.server.shutdown();
			world.wait(40);
			const second = new Game<Noted>(world).attach();
			const comings = users.map((user) => second.coming(user));
			const coins = comings.map((coming) => coming.wait().profile?.data.coins ?? -1);
			expect(coins.join(" ")).to.equal(users.join(" "));
		});
	});

	it("rules T1.5 and T3.5: all 400 players of a crashed server recover their data as of the last log write [long]", () => {
		play((first, world) => {
			const users = new Array<number>();
			for (let user = 1000000001; user <= 1000000400; user++) users.push(user);
			const profiles = users.map((user) => first.coming(user)).map((coming) => coming.wait().profile!);
			world.wait(SETTLE_SECONDS);
			for (const coins of [1, 2]) {
				first.run(() => {
					for (const profile of profiles) profile.update((data) => ({ ...data, coins }));
				});
				awaitBeat(first.server);
				world.wait(1);
			}
			expect(first.warned("[log_failing]")).to.equal(0);
			first.server.crash();
			const second = new Game(world).attach();
			const back = users.map((user) => second.coming(user)).map((coming) => coming.wait());
			expect(back.filter(({ profile }) => profile?.data.coins !== 2).size()).to.equal(0);
		});
	});

	it("if MemoryStore loses the log of 80 players, the next heartbeat logs all their changes again [long]", () => {
		playWith<Noted>({}, (first, world) => {
			const users = new Array<number>();
			for (let user = 1; user <= 80; user++) users.push(user);
			const profiles = users.map((user) => first.coming(user)).map((coming) => coming.wait().profile!);
			world.wait(SETTLE_SECONDS);
			first.run(() => {
				for (const profile of profiles) profile.update(() => ({ coins: 5, notes: string.rep("n", 350) }));
			});
			awaitBeat(first.server);
			world.wait(0.5);
			loseMap(world);
			const [one, other] = profiles;
			for (const coins of [6, 7]) {
				for (const profile of [one, other]) first.set(profile, coins);
				first.save(one).unwrap();
			}
			awaitBeat(first.server);
			world.wait(0.5);
			first.server.crash();
			const second = new Game<Noted>(world).attach();
			const back = users.map((user) => second.coming(user)).map((coming) => coming.wait());
			expect(back.map(({ profile }) => profile?.data.coins ?? 0).reduce((sum, coins) => sum + coins, 0)).to.equal(
				404,
			);
		});
	});

	it("a player's changes survive a crash after other players' changes have overfilled the MemoryStore log", () => {
		playWith<Noted>({}, (first, world) => {
			const { profile: large } = first.join(1);
			const others = [2, 3].map((user) => first.join(user).profile);
			const note = (profile: typeof large, coins: number, bytes: number) =>
				first.run(() => profile.update((data) => ({ ...data, coins, notes: string.rep("n", bytes) })));
			world.wait(SETTLE_SECONDS);
			note(large, 5, 2000);
			awaitBeat(first.server);
			world.wait(1);
			for (const other of others) note(other, 6, 1500);
			awaitBeat(first.server);
			world.wait(91);
			first.server.crash();
			const second = new Game<Noted>(world).attach();
			expect(second.coming(1).wait().profile?.data.coins).to.equal(5);
		});
	});

	it("repeated changes of 25 KB do not spread a server's log over several MemoryStore keys", () => {
		playWith<Noted>({}, (first, world) => {
			const { profile } = first.join();
			world.wait(SETTLE_SECONDS);
			for (let turn = 0; turn < 40; turn++) {
				first.run(() => profile.update((data) => ({ ...data, notes: string.rep("n", 25000 + turn) })));
				world.wait(1);
			}
			const entry = world.services.memory.memory.inspect(TAILS_NAME, first.server.jobId);
			expect((entry!.value as Generation).N).to.equal(undefined);
		});
	});
};
