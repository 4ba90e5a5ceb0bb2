import { trade } from "../../../src/transaction/trade";
import { simulate } from "../../../kit/cloud/simulate";
import { expectText, failureOf, must } from "../assertions";
import { Game, KEY, Started } from "../game";
import { startWebServer } from "../host";
import { increment } from "./backends";
import { GOOD_SERVERS, realBackend } from "./realServers";

const SERVERS = 3;
const TRADES = 3;
const PRICE = 10;

/**
 * Two players on each of several game servers trade, all at once. Another server then finds what the trades have told,
 * and no coin more or less.
 */
function tradeOver(url: string): void {
	simulate({ seed: 1, profile: "live" }, (world) => {
		const driver = { backend: realBackend(world, url, { recordServer: true }), defaults: { coins: 100 } };
		const running = new Array<Started<Array<ReturnType<typeof trade>>>>();
		const games = new Array<Game>();
		for (let index = 0; index < SERVERS; index++) {
			const lobby = new Game(world, { driver });
			games.push(lobby);
			running.push(
				lobby.start(() => {
					const [payer, payee] = [
						lobby.driver.load(`${index}a`).unwrap(),
						lobby.driver.load(`${index}b`).unwrap(),
					];
					const answers = new Array<ReturnType<typeof trade>>();
					for (let round = 0; round < TRADES; round++) {
						const pay = trade(payer, payee, (mine, yours) => [
							{ coins: mine.coins - PRICE },
							{ coins: yours.coins + PRICE },
						]);
						answers.push(pay);
					}
					return answers;
				}),
			);
		}
		world.waitUntil(() => running.every(({ answer }) => answer !== undefined), 600);
		for (const lobby of games) lobby.run(() => lobby.driver.close());

		const reader = new Game(world, { driver });
		running.forEach(({ answer }, index) => {
			const committed = answer!.filter((each) => each.success && each.value === "committed").size();
			const [paid, got] = [reader.load(`${index}a`).data.coins, reader.load(`${index}b`).data.coins];
			must(committed === TRADES, `${committed} of ${TRADES} trades are committed`);
			must(paid === 100 - committed * PRICE, `the payer has ${paid} after ${committed} trades`);
			must(got === 100 + committed * PRICE, `the payee has ${got} after ${committed} trades`);
		});
	});
}

/** The data that a record had are read and put back, by the moments that its versions tell. */
function goBack(url: string): void {
	simulate({ seed: 1 }, (world) => {
		const backend = realBackend(world, url, { recordServer: true });
		const { platform } = world.startServer();
		const now = world.servers[0].run(() => backend({ platform, store: "Clock" }).update("now", increment)).unwrap();
		// The record server has the time of this machine, so the game server needs it, too.
		const lobby = new Game(world, { driver: { backend }, server: { skew: now.updatedTime! - world.cloudTime() } });
		const profile = lobby.load();
		lobby.set(profile, 5).unwrap();
		lobby.release(profile).unwrap();

		const versions = lobby.run(() => lobby.driver.listVersions(KEY)).unwrap();
		const version = versions[0];
		// Two if an hour has just begun.
		must(!version.deleted && versions.size() <= 2, `there are ${versions.size()} versions`);
		const at = version.createdTime;
		must(lobby.run(() => lobby.driver.peek(KEY, { at })).unwrap()?.coins === 5, "peek found other data");
		must(lobby.run(() => lobby.driver.peek(KEY, { at: at - 1e6 })).unwrap() === undefined, "there are older data");
		must(lobby.run(() => lobby.driver.restoreAt(KEY, at)).unwrap().coins === 5, "other data were put back");
	});
}

export = () => {
	describe("the option recordServer", () => {
		for (const kind of GOOD_SERVERS) {
			if (kind === "enforcing") continue;
			it(`enables listVersions, peek at a past time and restoreAt: ${kind} [long]`, () =>
				goBack(startWebServer(kind)));
		}

		it("makes update fail without writing if the API is not Baton's record server", () => {
			const url = startWebServer("enforcing");
			simulate({ seed: 1 }, (world) => {
				const { platform } = world.startServer();
				world.servers[0].run(() => {
					const open = (recordServer: boolean) =>
						realBackend(world, url, { recordServer })({ platform, store: "Players" });
					const failure = failureOf(open(true).update("k", increment));
					expect(failure.retryable).to.equal(false);
					expectText(failure.message, "not Baton's record server");
					expect(open(false).read("k", true).unwrap()).to.equal(undefined);
				});
			});
		});
	});

	describe("trades of several game servers over Baton's record server", () => {
		for (const kind of GOOD_SERVERS) {
			if (kind !== "enforcing")
				it(`all commit and conserve coins on ${kind} [long]`, () => tradeOver(startWebServer(kind)));
		}

		it("all commit and conserve coins while the record server is repeatedly killed during writes [long]", () => {
			tradeOver(startWebServer("killed"));
		});
	});
};
