import { DataDriver } from "../../../src/driver/dataDriver";
import { LocklessProfile } from "../../../src/lockless/locklessProfile";

/** The percentage of players who have each feature, until somebody changes it. */
export const SHARES = { trading: 100, newShop: 0 };

export class Features {
	private readonly shared: LocklessProfile<typeof SHARES>;

	public constructor(driver: DataDriver<typeof SHARES>) {
		this.shared = driver.lockless("Features").unwrap();
	}

	public isOn(feature: keyof typeof SHARES, userId: number): boolean {
		return userId % 100 < (this.shared.data?.[feature] ?? 0);
	}

	/** Reads what is set now. Call it when a server starts, and then every minute. */
	public refresh(): void {
		this.shared.fetch();
	}

	/** Sets a feature's share for all servers. */
	public set(feature: keyof typeof SHARES, percent: number): void {
		this.shared.update((shares) => ({ ...shares, [feature]: percent }));
		this.shared.save().unwrap();
	}
}
