import { DataDriver } from "../../../src/driver/dataDriver";
import { DriverOptions } from "../../../src/driver/options";
import { OnInit, OnStart, Service } from "./flameworkCore";

export const options: DriverOptions<{ readonly coins: number; readonly visits: number }> = {
	name: "PlayerData",
	defaults: { coins: 0, visits: 0 },
	starter: { coins: 10 },
};

@Service()
export class PlayerData implements OnStart {
	public readonly driver = new DataDriver(options);

	/** Flamework has called every `onInit` by now, so no service misses a player. */
	public onStart(): void {
		this.driver.attach();
	}
}

@Service()
export class VisitCounter implements OnInit {
	public constructor(private readonly playerData: PlayerData) {}

	public onInit(): void {
		this.playerData.driver.onReady.connect((_player, profile) => {
			profile.increment("visits", 1);
		});
	}
}
