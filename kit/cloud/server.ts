import { EmulatedServer } from "./emulatedServer";
import { World } from "./world";

export { CLOSE_SECONDS, ServerOptions, ShutdownOrder } from "./emulatedServer";

/** A server with the full `World` type. `EmulatedServer` cannot name that type without an import cycle. */
export type Server = EmulatedServer<World>;
