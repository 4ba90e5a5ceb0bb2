import { Desk } from "../../../admin/desk";
import { DeskNames, openCloudDesk, OpenDesk } from "../../../admin/places";
import { Result } from "../../../src/result";
import { EmulatedOpenCloud, OPEN_CLOUD_URL } from "../../../kit/cloud/http/openCloud";
import { Server } from "../../../kit/cloud/server";
import { simulate } from "../../../kit/cloud/simulate";
import { World, WorldOptions } from "../../../kit/cloud/world";
import { STORE } from "../game";
import { Post } from "../message/post";
import { Build, releasedAdmin } from "../releases/builds";

const KEY = "the key of the specs";
const SECRET = "OpenCloudKey";

/** A machine outside the game that runs the admin tools through Open Cloud. */
export class Office {
	public readonly machine: Server;
	public readonly cloud: EmulatedOpenCloud;
	public readonly open: OpenDesk;
	private readonly desk: Desk;

	public constructor(
		public readonly world: World,
		names: Partial<DeskNames> = {},
		build?: Build,
	) {
		// Machines of the same name would make the same ids.
		this.machine = world.startServer({ name: `Office ${world.servers.size()}` });
		world.services.web.setSecret(SECRET, KEY);
		this.cloud = new EmulatedOpenCloud(world, this.machine, KEY);
		const place = { url: OPEN_CLOUD_URL, universe: "1", secret: SECRET };
		const open = build === "released" ? releasedAdmin().openCloudDesk : openCloudDesk;
		this.open = open(this.machine.platform, { store: STORE, ...names }, place);
		this.desk = this.open.desk;
	}

	/** Runs `call` with the `Desk`, on its machine. */
	public ask<T>(call: (desk: Desk) => Result<T>): Result<T> {
		return this.machine.run(() => call(this.desk));
	}

	/** Returns how many messages wait for a user. */
	public waitingFor(userId: number): number {
		return this.ask((desk) => desk.look(userId))
			.unwrap()
			.waiting!.size();
	}
}

/** Runs `body` with a game server that defines messages, and an {@link Office}. */
export function withOffice(
	body: (office: Office, post: Post, world: World) => void,
	options: WorldOptions = {},
): World {
	return simulate(options, (world) => body(new Office(world), new Post(world), world));
}
