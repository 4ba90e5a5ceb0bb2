import { Server } from "../../kit/cloud/server";
import { World } from "../../kit/cloud/world";
import { create } from "../../src/dropIn/profileStore";
import { StoreOfProfiles, StoreProfile } from "../../src/dropIn/storeTypes";
import { Platform } from "../../src/platform/platform";
import { afterTradeScans, withScanCost } from "../scanClock";

type Wallet = { coins: number };

const CALLS_PER_SECOND = 30;

/** A drop-in server whose clock advances by `tradeSeconds` in the scan of each trade. The first player can spam. */
export class CostlyTrades {
	public readonly server: Server;
	public readonly platform: Platform;
	public readonly store: StoreOfProfiles<Wallet>;
	public readonly profiles = new Array<StoreProfile<Wallet>>();
	/** The spammer's calls that have not returned. */
	public waiting = 0;
	public spentSeconds = 0;

	public constructor(world: World, players: number, tradeSeconds: number) {
		const server = world.startServer();
		const { platform, clock } = withScanCost(server.platform);
		this.server = server;
		this.platform = platform;
		this.store = server.run(() => create(platform).New("Players", { coins: 0 }));
		for (const index of $range(1, players))
			this.profiles.push(server.run(() => this.store.StartSessionAsync(`Player_${index}`)));
		afterTradeScans(platform, () => {
			clock.charge(tradeSeconds);
			this.spentSeconds += tradeSeconds;
		});
	}

	/** Starts each trade in a new thread, with `partners` players in turn. Returns their share of the time. Yields. */
	public spam(seconds: number, partners: number, change: () => boolean | void = () => false): number {
		const { server, store, profiles, spentSeconds } = this;
		const began = server.world.now();
		for (let call = 0; server.world.now() < began + seconds; call++) {
			const partner = profiles[partners === 0 ? 0 : 1 + (call % partners)];
			server.spawn(() => {
				this.waiting += 1;
				pcall(() => store.TradeAsync([profiles[0], partner], change));
				this.waiting -= 1;
			});
			server.world.wait(1 / CALLS_PER_SECOND);
		}
		return (this.spentSeconds - spentSeconds) / seconds;
	}
}
