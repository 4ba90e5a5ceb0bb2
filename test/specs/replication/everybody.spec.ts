import { replicate } from "../../../src";
import { ServerOptions } from "../../../kit/cloud/server";
import { World } from "../../../kit/cloud/world";
import { same, thrownBy } from "../assertions";
import { Game, playWith } from "../game";
import { Network } from "./network";

interface Team {
	readonly team: ReadonlyArray<string>;
}

interface Data extends Team {
	readonly secret: number;
}

interface Scene {
	readonly lobby: Game<Data>;
	readonly world: World;
	readonly network: Network<Data, Team>;
	readonly picks: () => number;
	/** Puts a pet into a slot of the player's team, and waits for a frame. */
	readonly equip: (player: Player, pet: string, slot?: number) => void;
}

function withTeams(body: (scene: Scene) => void, server?: ServerOptions): void {
	const defaults: Data = { team: ["Pet 1001", "Pet 1002", "Pet 1003"], secret: 0 };
	playWith<Data>({ driver: { defaults }, server, switches: { frames: true } }, (lobby, world) => {
		let picks = 0;
		const pick = ({ team }: Data): Team => {
			picks += 1;
			return { team };
		};
		const equip: Scene["equip"] = (player, pet, slot = 0) => {
			lobby.run(() => lobby.driver.profileOf(player)!.edit((data) => (data.team[slot] = pet)));
			world.wait(0.04);
		};
		body({ lobby, world, network: new Network(lobby, pick, "Teams"), picks: () => picks, equip });
	});
}

export = () => {
	it("replicating to everybody runs pick once and makes one remote call per change, even with 50 players", () =>
		withTeams(({ lobby, world, network, picks, equip }) => {
			const players = new Array<number>(50, 0).map((_, index) => lobby.server.join(index + 1));
			for (const player of players) lobby.profile(player);
			const galleries = players.map((player) => network.watch(player));
			world.wait(1);
			const { got } = network.endOf(players[49]);
			const bytes = (): number => got.reduce((sum, text) => sum + text.size(), 0);
			same(`${got.size()} events, ${bytes()} bytes`, "50 events, 2450 bytes", "the snapshots for one client");
			got.clear();
			const [picked, calls] = [picks(), network.calls];
			for (const player of players) equip(player, `Pet ${2000 + player.UserId}`);
			same(
				`${picks() - picked} picks, ${network.calls - calls} calls`,
				"50 picks, 50 calls",
				"the server's work",
			);
			same(`${got.size()} events, ${bytes()} bytes`, "50 events, 2300 bytes", "the patches for one client");
			for (const gallery of galleries)
				for (const owner of players)
					same(gallery.of(owner).get()!.team[0], `Pet ${2000 + owner.UserId}`, "a pet");
			same((galleries[0].of(players[1]).get() as Partial<Data>).secret, undefined, "the secret");
		}));

	it("a client receives no data replicated to everybody until it subscribes, and then gets every player's latest", () =>
		withTeams(({ lobby, world, network, picks, equip }) => {
			const [ann, bob, cid] = [1, 2, 3].map((user) => lobby.join(user).player);
			equip(ann, "Rex");
			same(picks(), 0, "picks while nobody listens");
			const early = network.watch(bob);
			world.wait(0.1);
			equip(ann, "Tom", 1);
			same(network.endOf(cid).got.size(), 0, "events for a client that has not asked");
			const late = network.watch(cid);
			world.wait(0.1);
			equip(ann, "Max", 2);
			const { player: dan } = lobby.join(4);
			world.wait(0.1);
			for (const gallery of [early, late]) {
				same(gallery.of(ann).get()!.team.join(), "Rex, Tom, Max", "Ann's team");
				same(gallery.of(dan).get()!.team.size(), 3, "the team of a later player");
			}
		}));

	it("a client that misses a patch gets one set of snapshots however often it asks in 5 s, and other clients get none", () =>
		withTeams(({ lobby, world, network, equip }) => {
			const [ann, bob] = [1, 2].map((user) => lobby.join(user).player);
			network.watch(ann);
			const gallery = network.watch(bob);
			world.wait(0.1);
			const [own, other] = [network.endOf(bob), network.endOf(ann)];
			own.isLosing = true;
			equip(ann, "Rex");
			own.isLosing = false;
			equip(ann, "Tom", 1);
			const [before, others] = [own.got.size(), other.got.size()];
			for (const _ of $range(1, 100)) own.FireServer();
			world.wait(20);
			same(gallery.of(ann).get()!.team.join(), "Rex, Tom, Pet 1003", "Ann's team");
			same(`${own.got.size() - before} ${other.got.size() - others}`, "2 0", "further events");
		}));

	it("a client that has missed a new player's snapshot requests it at the next patch", () =>
		withTeams(({ lobby, world, network, equip }) => {
			const { player: bob } = lobby.join(2);
			const gallery = network.watch(bob);
			world.wait(0.1);
			network.endOf(bob).isLosing = true;
			const { player: ann } = lobby.join(1);
			world.wait(0.1);
			network.endOf(bob).isLosing = false;
			equip(ann, "Rex");
			world.wait(6);
			same(gallery.of(ann).get()?.team[0], "Rex", "Ann's pet");
		}));

	it("a client requests a snapshot again if it arrived before its Player", () =>
		withTeams(({ lobby, world, network }) => {
			const { player: bob } = lobby.join(2);
			const gallery = network.watch(bob);
			network.endOf(bob).unknownUserId = 1;
			const { player: ann } = lobby.join(1);
			world.wait(7);
			expect(gallery.of(ann).get()).to.equal(undefined);
			network.endOf(bob).unknownUserId = undefined;
			world.wait(6);
			same(gallery.of(ann).get()?.team[0], "Pet 1001", "Ann's pet");
			const { calls } = network;
			world.wait(30);
			same(network.calls, calls, "events after the snapshot");
		}));

	it("the replica of a player who has left keeps its last data, and a rejoin gets a new replica", () =>
		withTeams(({ lobby, world, network, equip }) => {
			const [ann, bob] = [1, 2].map((user) => lobby.join(user).player);
			const gallery = network.watch(bob);
			equip(ann, "Rex");
			const kept = gallery.of(ann);
			lobby.server.leave(ann);
			gallery.forget(ann);
			world.wait(5);
			const { player: again } = lobby.join(1);
			equip(again, "Tom");
			same(
				`${kept.get()!.team[0]} ${gallery.of(ann).get()} ${gallery.of(again).get()!.team[0]}`,
				"Rex nil Tom",
				"pets",
			);
			expect(gallery.of(ann)).never.to.equal(gallery.of(ann));
			thrownBy(() => gallery.of(1 as never), "needs a Player");
		}));

	it("Studio warns if data replicated to everybody is large or changes very often", () => {
		for (const [isStudio, pet, changes, wanted] of [
			[true, "x".rep(11_000), 1, 1],
			[true, "x", 150, 1],
			[true, "x", 20, 0],
			[false, "x".rep(11_000), 1, 0],
		] as const) {
			withTeams(
				({ lobby, network, equip }) => {
					const { player } = lobby.join();
					network.watch(player);
					for (const nth of $range(1, changes)) equip(player, `${pet}${nth}`);
					same(lobby.warned('"Teams" has sent'), wanted, `warnings of ${changes} changes`);
				},
				{ isStudio },
			);
		}
	});

	it('replicate throws if to is "everybody" without a name, or is neither "owner" nor "everybody"', () =>
		withTeams(({ lobby: { driver } }) => {
			thrownBy(() => replicate(driver, (data) => data, { to: "everybody" }), 'needs the option "name"');
			thrownBy(
				() => replicate(driver, (data) => data, { name: "A", to: "all" as never }),
				'"owner" or "everybody"',
			);
		}));
};
