import { OpenProfile } from "../../../src/session/openProfile";
import { Profile } from "../../../src/session/profile";
import { SessionCore } from "../../../src/session/sessionCore";

/** Returns the session behind a game's profile, with all of its parts. */
export function coreOf<T extends object>(profile: Profile<T>): SessionCore<T> {
	return (profile as OpenProfile<T>)["session"] as SessionCore<T>;
}
