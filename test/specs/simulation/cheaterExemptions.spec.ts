import { SeededRandom } from "../../../kit/cloud/random";
import { Switches } from "../../../kit/cloud/switches";
import { World } from "../../../kit/cloud/world";
import { Diary } from "../../simulation/cheater/diary";
import { houseExemption } from "../../simulation/cheater/exemptions";
import { Api, APIS, flood, GiftServer } from "../../simulation/cheater/giftServer";
import { LeaveHandlers } from "../../simulation/cheater/leaveHandlers";
import { must, same } from "../assertions";

const USER = 1;
const HOPS = "its player hops";

interface Scene {
	readonly world: World;
	readonly diary: Diary;
	readonly old: GiftServer;
	readonly other: GiftServer;
	/** Freezes the old server, while the user leaves it and joins the other one. Yields until it runs again. */
	readonly hop: (seconds: number) => void;
}

/** Plays the steps after the user's first join, and returns what became of that visit's house. */
function firstHouse(api: Api, steps: (scene: Scene) => void, switches: Partial<Switches> = {}) {
	const world = new World({ switches });
	const diary = new Diary(world);
	let isKept = false;
	world.run(() => {
		const handlers = new LeaveHandlers(new SeededRandom(1), diary, [USER], "PlayerRemoving", "none");
		const start = (): GiftServer => new GiftServer(world, api, "today", handlers);
		const [old, other] = [start(), start()];
		old.join(USER);
		world.wait(20);
		const hop = (seconds: number): void => {
			old.freeze(seconds);
			diary.noteFreeze(old.server, seconds);
			old.leave(USER);
			other.enter(USER);
			world.wait(seconds);
		};
		steps({ world, diary, old, other, hop });
		world.wait(15);
		for (const { server } of [old, other]) if (server.alive) server.shutdown();
		world.wait(70);
		isKept = start().join(USER).data().houses?.[diary.houses[0].name] === true;
	});
	return { isKept, exemption: houseExemption(diary, diary.houses[0]) };
}

export = () => {
	for (const api of APIS) {
		it(`a house must survive a freeze in which another server only waits for its lock (${api})`, () => {
			const { isKept, exemption } = firstHouse(api, ({ hop }) => hop(5));
			same(exemption, undefined, "the exemption");
			must(isKept, "the house is lost");
		});

		it(`a house may be lost if another server takes its lock during a freeze (${api})`, () => {
			const { isKept, exemption } = firstHouse(api, ({ hop }) => hop(20));
			same(exemption, HOPS, "the exemption");
			must(!isKept, "the house is kept, so it needs no exemption");
		});
	}

	it("a lock that is taken from a later visit does not count for an earlier visit's house", () => {
		const { exemption } = firstHouse("driver", ({ world, old, hop }) => {
			old.leave(USER);
			world.wait(1);
			old.join(USER);
			hop(20);
		});
		must(exemption !== HOPS, "the first visit counts as taken");
	});

	it("a lock that is taken long after a freeze does not excuse a house", () => {
		const { exemption } = firstHouse("driver", ({ world, old, hop, other }) => {
			world.faults.add({ service: "DataStore", server: other.server, effect: "failBefore" });
			world.faults.add({ service: "DataStore", server: old.server, effect: "failBefore" });
			hop(5);
			other.leave(USER);
			old.server.crash();
		});
		same(exemption, undefined, "the exemption");
	});

	it("a house may be lost if the write that takes its lock waits for the key's quota until its load has given up", () => {
		const steps = ({ world, diary, old, other, hop }: Scene): void => {
			old.edit(USER, flood(2_200_000, 1));
			old.server.run(() => old.seatOf(USER)!.save());
			world.wait(5);
			hop(15);
			other.leave(USER);
			const [{ hold }] = diary.houses;
			same(hold.takenAt, undefined, "the time of the takeover, as the old server wakes");
			world.waitUntil(() => hold.takenAt !== undefined, 60);
			world.wait(5);
			const hasWarned = other.server.warnings.some((text) => text.find("[lock_taken]", 1, true)[0] !== undefined);
			must(!hasWarned, "the other server has warned of the takeover");
		};
		const { isKept, exemption } = firstHouse("driver", steps, { keyThroughput: "wait" });
		same(exemption, HOPS, "the exemption");
		must(!isKept, "the house is kept, so it needs no exemption");
	});
};
