/** The error of a spec that calls the Node host in Studio or on Roblox. */
export const NO_HOST = "this spec needs the Node host";

/** Patterns of the errors that `specs/host.ts`, the kit's `Cloud` and `specs/releases/builds.ts` throw. */
const REASONS: ReadonlyArray<readonly [pattern: string, reason: string]> = [
	[NO_HOST, "needs the Node host"],
	["A Cloud works only in specs", "needs the Node host"],
	["the last release is missing", "needs the last release"],
];

/**
 * Returns why a spec that threw `message` counts as skipped, or undefined if it has failed. The Node host has its own
 * runner, which does not use this.
 */
export function skipReasonOf(message: string): string | undefined {
	return REASONS.find(([pattern]) => message.find(pattern)[0] !== undefined)?.[1];
}
