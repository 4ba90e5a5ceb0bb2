import { ROSTER_NAME } from "../../../src/wal/roster";
import { transaction } from "../../../src/transaction/transaction";
import { Fault } from "../../../kit/cloud/faults";
import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { must } from "../assertions";
import { KEY, recordOf, STORE, USER } from "../game";
import { Post } from "./post";

/** The user who pays for letters, and that user's initial coins. */
const PAYER = 9;
const PAYER_KEY = "Player_9";
const PURSE = 10;

/** A sent letter, and the result that its sender got. */
interface Posted {
	readonly text: string;
	readonly by: Post;
	readonly isPaid: boolean;
	/** Whether the letter must arrive, must not arrive, or may do either because its outcome is unknown. */
	fate: "there" | "not there" | "either";
}

/** Sends letters to one player from two servers, and checks which ones have arrived after any faults. */
export class Mailroom {
	public readonly here: Post;
	public readonly there: Post;
	private readonly fresh: Post;
	private readonly posted = new Array<Posted>();

	public constructor(public readonly world: World) {
		this.here = new Post(world);
		this.there = new Post(world);
		this.fresh = new Post(world);
		world.store(STORE).set(KEY, recordOf(0));
		world.store(STORE).set(PAYER_KEY, recordOf(PURSE));
	}

	/** Sends the next letter from `by`, if that server is running. Yields until the send returns. */
	public send(by = this.here): void {
		this.post(by, false, (text) => {
			const sent = by.letter.send(USER, text);
			return sent.success ? "there" : sent.error.type === "unknown_outcome" ? "either" : "not there";
		});
	}

	/** Sends the next letter in a transaction of the payer, who is on the server `by`. Yields until that returns. */
	public pay(by = this.here): void {
		this.post(by, true, (text) => {
			const payer = by.driver.get(PAYER);
			if (payer === undefined) return "not there";
			const paid = transaction([payer], (ctx) => {
				ctx.set(payer, { coins: ctx.get(payer).coins - 1 });
				ctx.send(by.letter, USER, text);
			});
			return paid.success ? "there" : paid.error.type === "undecided" ? "either" : "not there";
		});
	}

	/** Joins a user on `to`, if that server is running. Yields until the load has ended. */
	public join(to: Post, user = USER): void {
		if (to.server.alive) this.within(to, () => to.driver.waitForProfile(to.server.join(user)));
	}

	/** Saves all profiles of `at`, if that server is running. Yields until the saves return. */
	public save(at: Post): void {
		this.within(at, () => at.driver.saveAll());
	}

	/** All players leave both servers. */
	public leave(): void {
		for (const { server } of [this.here, this.there]) {
			if (server.alive) for (const player of server.players()) server.leave(player);
		}
	}

	/**
	 * Joins the player on a new server, and asserts that each confirmed letter has arrived once and in order, and
	 * stays.
	 */
	public judge(seconds: number): void {
		const { fresh, world, posted } = this;
		this.leave();
		const { profile } = fresh.joinUntilIn();
		const payer = fresh.joinUntilIn(PAYER).profile;
		// A payment whose server has crashed is resolved by the next server that finds it.
		for (let waited = 0; waited < 100; waited++) {
			fresh.save(profile).unwrap();
			if (fresh.waiting() === 0) break;
			world.wait(1);
		}
		fresh.release(profile).unwrap();
		fresh.release(payer).unwrap();
		const letters = fresh.letters();
		const found = letters.split(" ");
		for (const { text, fate } of posted) {
			const times = found.filter((each) => each === text).size();
			must(times <= 1 && (fate === "either" || times === (fate === "there" ? 1 : 0)), `${text} of "${letters}"`);
		}
		for (const post of [this.here, this.there]) {
			const sent = posted.filter(({ by, isPaid }) => by === post && !isPaid).map(({ text }) => text);
			const came = found.filter((text) => sent.includes(text));
			must(came.join() === sent.filter((text) => came.includes(text)).join(), `the order of "${letters}"`);
		}
		const paid = posted.filter(({ text, isPaid }) => isPaid && found.includes(text)).size();
		must(fresh.coins(PAYER_KEY) === PURSE - paid, `${paid} were paid for, and ${fresh.coins(PAYER_KEY)} are left`);
		must(fresh.waiting() === 0, "a letter still waits");
		world.wait(seconds);
		must(fresh.letters() === letters && fresh.waiting() === 0, `"${letters}" has become "${fresh.letters()}"`);
	}

	private post(by: Post, isPaid: boolean, send: (text: string) => Posted["fate"]): void {
		if (!by.server.alive) return;
		const posted: Posted = { text: `${this.posted.size() + 1}`, by, isPaid, fate: "either" };
		this.posted.push(posted);
		this.within(by, () => {
			posted.fate = send(posted.text);
		});
	}

	private within(at: Post, body: () => unknown): void {
		if (!at.server.alive) return;
		let isOver = false;
		at.server.spawn(() => {
			body();
			isOver = true;
		});
		this.world.waitUntil(() => isOver || !at.server.alive, 200);
	}
}

/** A scripted sequence of sends, joins and leaves. */
export interface Course {
	readonly title: string;
	readonly run: (room: Mailroom) => void;
}

export const COURSES: ReadonlyArray<Course> = [
	{
		title: "two letters to somebody offline",
		run: (room) => {
			room.send();
			room.send();
		},
	},
	{
		title: "letters to somebody who has just left",
		run: (room) => {
			room.join(room.there);
			room.leave();
			room.world.wait(1);
			room.send();
			room.world.wait(61);
			room.send(room.there);
			room.send();
		},
	},
	{
		title: "letters to somebody on the same server, with a save between",
		run: (room) => {
			room.join(room.here);
			room.send();
			room.save(room.here);
			room.send();
			room.send(room.there);
		},
	},
	{
		title: "letters to somebody on another server, with a save between",
		run: (room) => {
			room.join(room.there);
			room.send();
			room.world.wait(1);
			room.save(room.there);
			room.send();
			room.send(room.there);
		},
	},
	{
		title: "a crash of the server that has applied two letters and stored one",
		run: (room) => {
			const { there, world } = room;
			room.join(there);
			room.send();
			world.wait(1);
			room.save(there);
			room.send();
			world.wait(4);
			if (there.server.alive) there.server.crash();
			room.send();
		},
	},
	{
		title: "a letter that is paid for, to somebody offline",
		run: (room) => {
			room.join(room.here, PAYER);
			room.pay();
			room.save(room.here);
			room.send();
		},
	},
	{
		title: "a letter that is paid for, to somebody on another server",
		run: (room) => {
			room.join(room.here, PAYER);
			room.join(room.there);
			room.pay();
			room.world.wait(1);
			room.save(room.there);
			room.pay();
		},
	},
	{
		title: "a letter that is paid for, to somebody on the same server",
		run: (room) => {
			room.join(room.here, PAYER);
			room.join(room.here);
			room.send();
			room.pay();
			room.save(room.here);
		},
	},
];

/** Plays a course in which `fault` hits one write of a data store. Returns how many writes it has. */
function play({ run }: Course, fault: Omit<Fault, "service">): number {
	let writes = 0;
	simulate({}, (world) => {
		const room = new Mailroom(world);
		// New servers first create their spill logs.
		world.wait(1);
		const handle = world.faults.add({
			service: "DataStore",
			durableOnly: true,
			exceptStore: ROSTER_NAME,
			count: 1,
			...fault,
		});
		run(room);
		handle.remove();
		writes = handle.seen;
		const [isOk, cause] = pcall(() => room.judge(fault.seconds ?? 0));
		if (!isOk) error(`write ${fault.nth}: ${cause}`, 0);
	});
	return writes;
}

/** How many writes a course has if nothing goes wrong. */
const lengths = new Map<Course, number>();

/** Plays a course once for each of its writes, which `fault` hits. */
export function atEveryWrite(course: Course, fault: Omit<Fault, "service" | "nth">): void {
	const length = lengths.get(course) ?? play(course, { nth: math.huge, effect: "failBefore" });
	lengths.set(course, length);
	for (let nth = 1; nth <= length; nth++) play(course, { nth, ...fault });
}
