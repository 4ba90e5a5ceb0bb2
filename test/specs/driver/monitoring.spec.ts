import { BatonWarning, health, receipts, trade, transaction } from "../../../src";
import { metricSignalOf } from "../../../src/util/diagnostics/metrics";
import { warningSignalOf } from "../../../src/util/diagnostics/warnings";
import { Server } from "../../../kit/cloud/server";
import { expectText, must, near, same } from "../assertions";
import { play as playDropIn } from "../dropIn/market";
import { Game, KEY, play, playWith, SETTLE_SECONDS, STORE } from "../game";
import { PACKS, receiptOf } from "../receipts/shop";

function warningsOn({ platform, world }: Server): Array<BatonWarning & { at: number }> {
	const heard = new Array<BatonWarning & { at: number }>();
	warningSignalOf(platform).connect((warning) => heard.push({ ...warning, at: world.now() }));
	return heard;
}

function outcomesOn({ platform }: Server): Array<string> {
	const heard = new Array<string>();
	metricSignalOf(platform).connect((name, seconds, { store, outcome }) => {
		if (outcome !== undefined) heard.push(`${name} ${store} ${outcome} ${seconds > 0 ? "yields" : "at once"}`);
	});
	return heard;
}

const ageIn = ({ message }: BatonWarning): number => tonumber(message.match("change is (%d+) s old")[0])!;

export = () => {
	it("onWarning receives a warning's code, severity, store, key and printed text", () => {
		play((lobby, world) => {
			const heard = warningsOn(lobby.server);
			lobby.earn(lobby.join().profile, 0 / 0);
			world.wait(1);
			const [{ code, severity, store, key, message }] = heard;
			same(`${code} ${severity} ${store} ${key}`, `edit_rejected warning ${STORE} ${KEY}`, "the warning");
			same(message, lobby.server.warnings[0], "the text");
		});
	});

	it("listeners for warnings and metrics may yield, throw and call Baton", () => {
		play((lobby, world) => {
			const { profile } = lobby.join();
			world.expectThreadErrors.push("no luck");
			const listen = (): void => {
				profile.increment("coins", 1).unwrap();
				lobby.server.task.wait(100);
				error("no luck");
			};
			warningSignalOf(lobby.server.platform).once(listen);
			metricSignalOf(lobby.server.platform).once(listen);
			lobby.run(() => profile.update(() => ({ coins: math.huge })));
			world.wait(1);
			lobby.save(profile).unwrap();
			world.wait(120);
			same(profile.data.coins, 2, "the coins");
		});
	});

	it("a driver reports the outcome and duration of joins, trades, transactions and purchases", () => {
		play((lobby, world) => {
			const heard = outcomesOn(lobby.server);
			const [a, b] = [lobby.join().profile, lobby.join(8).profile];
			lobby.run(() => {
				trade(a, b, () => [{ coins: 1 }, { coins: 2 }]);
				trade(a, b, () => false);
				transaction([a, b], (ctx) => ctx.set(a, { coins: 3 }));
				receipts(lobby.driver, PACKS)(receiptOf());
				receipts(lobby.driver, {})(receiptOf("P2"));
				b.release();
				trade(a, b, () => false);
			});
			world.wait(1);
			const wanted = [
				"join.seconds PlayerData joined yields",
				"join.seconds PlayerData joined yields",
				"trade.seconds PlayerData committed yields",
				"trade.seconds PlayerData cancelled at once",
				"transaction.seconds PlayerData committed yields",
				"purchase.seconds PlayerData granted yields",
				"purchase.seconds PlayerData threw at once",
				"trade.seconds PlayerData released at once",
			];
			same(heard.join("\n"), wanted.join("\n"), "the metrics");
		});
	});

	it("a drop-in reports the outcome of joins and trades as metrics", () =>
		playDropIn(({ lobby, world, trade: sell }) => {
			const heard = outcomesOn(lobby.server);
			lobby.start("c");
			lobby.server.run(() => [sell(), sell()]);
			world.faults.add({ service: "DataStore", effect: "failBefore" });
			lobby.start("d");
			const leavesAt = world.now() + 5;
			lobby.start("e", { Cancel: () => world.now() > leavesAt });
			world.wait(1);
			const outcomes = heard.map((text) => text.gsub(" Players (%S+).*", " %1")[0]).join();
			const wanted =
				"join.seconds joined, trade.seconds committed, trade.seconds cancelled, join.seconds roblox, join.seconds player_left";
			same(outcomes, wanted, "the metrics");
		}));

	it("during a DataStore outage, warnings give the real age of unprotected changes as it grows, and stop afterwards", () => {
		playWith<{ pets: Array<string> }>({ driver: { defaults: { pets: [] } } }, (lobby, world) => {
			const heard = warningsOn(lobby.server);
			const profiles = [1, 2].map((user) => lobby.join(user).profile);
			world.wait(SETTLE_SECONDS);
			const outage = world.faults.add({ service: "DataStore", effect: "failBefore" });
			const since = world.now();
			lobby.run(() => profiles.forEach((each) => each.edit((data) => data.pets.push("x".rep(5000)))));
			world.wait(1000);
			outage.remove();
			world.wait(1000);
			const aged = heard.filter(({ code }) => code === "log_failing" || code === "changes_unprotected");
			for (const each of aged) {
				near(ageIn(each), each.at - since, 1, "the age");
				expectText(each.message, "Do not restart servers");
			}
			must(aged[0].code === "log_failing" && ageIn(aged[0]) < 15, "the first warning comes within 15 s");
			const reminders = aged.filter(({ code }) => code === "changes_unprotected").map(ageIn);
			same(
				reminders.map((age) => math.round(age / 30) * 30).join(),
				"30, 60, 120, 240, 480, 780",
				"the ages of the reminders",
			);
		});
	});

	it("changes_unprotected warnings start again at 30 s in a second outage", () => {
		playWith({ driver: { tails: false } }, (lobby: Game, world) => {
			const { profile } = lobby.join();
			for (const seconds of [260, 100]) {
				const [heard, outage] = [warningsOn(lobby.server), lobby.fault({ effect: "failBefore" })];
				lobby.earn(profile, 1);
				lobby.start(() => profile.save());
				world.wait(seconds);
				outage.remove();
				near(ageIn(heard.find(({ code }) => code === "changes_unprotected")!), 30, 1, "the first reminder");
				world.wait(60);
			}
		});
	});

	it("DataStores count as failing while only reads succeed", () => {
		play((lobby, world) => {
			const { profile } = lobby.join();
			lobby.fault({ op: "UpdateAsync", effect: "failBefore" });
			lobby.earn(profile, 1);
			lobby.save(profile);
			world.wait(70);
			lobby.run(() => lobby.driver.peek(8)).unwrap();
			same(health(lobby.server.platform).dataStores, "failing", "the status");
			world.faults.clear();
			lobby.save(profile).unwrap();
			world.wait(60.1);
			same(health(lobby.server.platform).dataStores, "ok", "the status");
		});
	});

	it("with the log disabled, changes_unprotected warnings appear only while saves fail", () => {
		playWith({ driver: { tails: false } }, (lobby: Game, world) => {
			const heard = warningsOn(lobby.server);
			const { profile } = lobby.join();
			for (const _ of $range(1, 30)) {
				lobby.earn(profile, 1);
				world.wait(10);
			}
			same(heard.size(), 0, "warnings while saves work");
			lobby.fault({ effect: "failBefore" });
			lobby.earn(profile, 1);
			world.wait(150);
			must(heard.filter(({ code }) => code === "changes_unprotected").size() >= 2, "it repeats");
		});
	});

	it("Destroy disconnects a signal's connection", () => {
		play((lobby) => {
			const connection = lobby.driver.onReady.connect(() => error("called"));
			connection.Destroy();
			same(connection.connected, false, "connected");
			lobby.join();
		});
	});
};
