import { httpBackend } from "../../../src/backend/http/http";
import { HttpOptions } from "../../../src/backend/http/options";
import { BackendFactory } from "../../../src/backend/factory";
import { World } from "../../../kit/cloud/world";
import { DATABASES } from "../host";

const SECRET = "RecordServer";
/** The record server's token, which must equal that in `tools/host/recordServer.ts`. */
const TOKEN = "the-token-of-the-specs";

/** The web servers that keep records as they should: the specs' own, and Baton's on each database that is here. */
export const GOOD_SERVERS = ["enforcing", ...DATABASES] as const;

/** Returns the backend over a web server of this machine, with the secret that Baton's record server wants. */
export function realBackend(world: World, url: string, options: Partial<HttpOptions> = {}): BackendFactory {
	world.services.web.setSecret(SECRET, TOKEN);
	return httpBackend({
		url,
		remove: true,
		secretHeader: { name: "Authorization", secret: SECRET, prefix: "Bearer " },
		...options,
	});
}
