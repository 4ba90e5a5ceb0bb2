import { EmulatedServer } from "./emulatedServer";
import { World } from "./world";

export { CLOSE_SECONDS, ServerOptions, ShutdownOrder } from "./emulatedServer";

/** A server as specs see it, with its whole world. The class knows less of that, since the world imports it. */
export type Server = EmulatedServer<World>;
