import { SeededRandom } from "../cloud/random";
import { Server } from "../cloud/server";
import { Injections } from "./injections";
import { Story } from "./story";

const MAX_TENTHS = 20;

/** Decides how long Roblox's yielding methods take in a game with the option `slowCalls`. */
export class SlowCalls {
	public constructor(
		private readonly random: SeededRandom,
		private readonly injections: Injections,
		private readonly story: Story,
	) {}

	/** Yields for 0.1 to 2 s, unless the server is empty or `shrink` has removed this delay. */
	public delay(server: Server, method: string): void {
		// A slow start would only make the actions wait for their remotes, and then fail.
		if (server.players().isEmpty()) return;
		// The draw depends on the time, so that skipping one action does not change how long other calls take.
		const id = tostring(math.floor(server.world.now() * 10));
		const seconds = this.random.fork(`${id} ${method}`).integer(1, MAX_TENTHS) / 10;
		const text = `${method} yields for ${seconds} s on server ${server.name}`;
		if (!this.injections.happens(`slow ${method}`, text, id)) return;
		this.story.tell(`    ${text}`);
		server.task.wait(seconds);
	}
}
