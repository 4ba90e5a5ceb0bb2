import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { SharedRecord } from "../../../src/shareWith/format";
import { History, Library, Session } from "../../simulation/fleet/games";
import { Kind, Member, startMember } from "../../simulation/fleet/member";
import { Game, GameOptions, KEY, STORE } from "../game";
import { boot } from "../host";

export const LIBRARIES: ReadonlyArray<Library> = ["ProfileStore", "ProfileService"];

/** A server on the unmodified library, and one on Baton with `shareWith`. */
export class Scene {
	public readonly old: Member;
	public readonly baton: Member;

	public constructor(
		public readonly world: World,
		private readonly library: Library,
	) {
		this.old = this.start("old");
		this.baton = this.start("driver");
	}

	public start(kind: Kind): Member {
		return startMember(this.world, boot, this.library, kind);
	}

	public game(options: GameOptions<History> = { driver: { shareWith: this.library } }): Game<History> {
		return new Game<History>(this.world, { ...options, driver: { defaults: { log: [] }, ...options.driver } });
	}

	/** Loads the key and appends `entry`, unsaved. */
	public play({ server, open }: Member, entry: string, key = KEY): Session {
		return server.run(() => {
			const session = open(key) ?? error(`${key} was refused`);
			session.append(entry);
			return session;
		});
	}

	/** Like {@link play}, but then ends the session. */
	public visit(member: Member, entry: string): void {
		member.server.run(this.play(member, entry).leave);
		this.world.waitUntil(() => this.record().MetaData.ActiveSession === undefined);
	}

	public record(key = KEY): SharedRecord {
		return this.world.store(STORE).get<SharedRecord>(key)!;
	}

	public stored(key = KEY): string {
		return (this.record(key).Data as History).log.join(" ");
	}
}

export function mixed(library: Library, body: (scene: Scene) => void): void {
	simulate({ maxSeconds: 20000 }, (world) => body(new Scene(world, library)));
}

export function logOf(session: Session): string {
	return session.log().join(" ");
}
