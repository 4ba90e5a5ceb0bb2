import type * as Baton from "../../../../src";
import { STORE_NAME } from "../../checkStore";
import { medianOf, timed } from "../findings";
import { library, Scene, setCoins, Stage, valueOf } from "../stage";

/** A hop may take so many times its floor, and so many seconds more. One that waits for the cache takes 4 s more. */
const ALLOWED = { times: 2, seconds: 0.5 };
/** The holder releases once the other server's load has met its lock. */
const RELEASE_SECONDS = 0.1;
const [SAVED, UNSAVED] = [1, 2];

/** A player's data on one server. `save` and `leave` yield until they are stored. */
interface Visit {
	readonly coins: number;
	readonly set: (coins: number) => void;
	readonly save: () => void;
	readonly leave: () => void;
}

interface Contender {
	readonly name: string;
	readonly samples: number;
	readonly isBaton: boolean;
	/** Loads the library. The answer yields until it has a player's data. */
	readonly open: (stage: Stage) => (userId: number) => Visit;
}

function ofDriver(stage: Stage): (userId: number) => Visit {
	return (userId) => {
		const profile = stage.join(userId);
		return {
			coins: profile.data.coins,
			set: (coins) => setCoins(profile, coins),
			save: () => valueOf(profile.save()),
			leave: () => stage.leave(profile),
		};
	};
}

/** The original reaches Roblox by itself, so it gets the name of the check's store, and its keys are noted. */
function ofProfileStore(module: Baton.ProfileStoreModule, note?: (key: string) => void): (userId: number) => Visit {
	const store = module.New(STORE_NAME, { coins: 0 });
	return (userId) => {
		const key = `hop/${userId}`;
		note?.(key);
		const profile = store.StartSessionAsync(key) ?? error("it has started no session", 0);
		const stored = (write: () => void): void => {
			write();
			profile.OnAfterSave.Wait();
		};
		return {
			coins: profile.Data.coins,
			set: (coins) => (profile.Data.coins = coins),
			save: () => stored(() => profile.Save()),
			leave: () => stored(() => profile.EndSession()),
		};
	};
}

const CONTENDERS: ReadonlyArray<Contender> = [
	{ name: "Baton", samples: 3, isBaton: true, open: ofDriver },
	{ name: "The drop-in", samples: 3, isBaton: true, open: ({ baton }) => ofProfileStore(baton.ProfileStore) },
	{
		name: "ProfileStore",
		samples: 2,
		isBaton: false,
		open: ({ cloud }) => ofProfileStore(library("ProfileStore"), (key) => cloud.stored.note(key)),
	},
];

/** `b` has a player with an unsaved edit, who joins `a`. */
function hop({ name, samples, isBaton, open }: Contender, doesRelease: boolean, firstId: number): Scene {
	const title = `${name}: a hop, ${doesRelease ? "the holder releases" : "the holder is asked"}`;
	return {
		title,
		requests: 8 * samples,
		a: (stage) => {
			const { found, link, hopFloor } = stage;
			const visit = open(stage);
			let newest = 0;
			const seconds = medianOf(samples, (sample) => {
				link.hear(`holds ${sample}`);
				link.tell(`joins ${sample}`);
				let here!: Visit;
				const waited = timed(() => (here = visit(firstId + sample)));
				if (here.coins === UNSAVED) newest += 1;
				here.leave();
				link.tell(`left ${sample}`);
				return waited;
			});
			const most = isBaton && hopFloor !== undefined ? hopFloor * ALLOWED.times + ALLOWED.seconds : undefined;
			found.figure(title, seconds, "s", most);
			const [what, times] = [`${title}; the last edit arrives`, `${newest} of ${samples} times`];
			if (isBaton) found.promise(what, times, `${samples} of ${samples} times`);
			else found.fact(what, times);
		},
		b: (stage) => {
			const { link } = stage;
			const visit = open(stage);
			for (let sample = 1; sample <= samples; sample++) {
				const here = visit(firstId + sample);
				here.set(SAVED);
				here.save();
				here.set(UNSAVED);
				link.tell(`holds ${sample}`);
				if (doesRelease) {
					link.hear(`joins ${sample}`);
					task.wait(RELEASE_SECONDS);
					// The other server's request may have ended the session already, and then no save follows.
					task.spawn(() => pcall(here.leave));
				}
				link.hear(`left ${sample}`);
			}
		},
	};
}

export const hops = new Array<Scene>();
for (const contender of CONTENDERS) {
	for (const doesRelease of [true, false]) hops.push(hop(contender, doesRelease, 200 + 10 * hops.size()));
}
