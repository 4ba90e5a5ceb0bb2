import { Platform } from "../platform/platform";

/**
 * Returns a getter for a value that is created once per server, on first use. The value is stored on the platform, so
 * emulated servers in one VM do not share it, and it is collected with the platform.
 */
export function perPlatform<T extends object>(create: (platform: Platform) => T): (platform: Platform) => T {
	return (platform) => {
		const existing = platform.shared.get(create);
		if (existing !== undefined) return existing as T;
		const fresh = create(platform);
		platform.shared.set(create, fresh);
		return fresh;
	};
}
