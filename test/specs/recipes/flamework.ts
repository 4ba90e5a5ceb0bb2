import { DataDriver } from "../../../src/driver/dataDriver";
import { DriverOptions } from "../../../src/driver/options";
import { OnInit, OnStart, Service } from "./flameworkCore";

export const options: DriverOptions<{ readonly coins: number; readonly hasStarted: boolean }> = {
	name: "PlayerData",
	defaults: { coins: 0, hasStarted: false },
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
export class StartingCoins implements OnInit {
	public constructor(private readonly playerData: PlayerData) {}

	public onInit(): void {
		this.playerData.driver.onReady.connect((_player, profile) => {
			profile.update((data) => (data.hasStarted ? data : { ...data, coins: data.coins + 10, hasStarted: true }));
		});
	}
}
