import { CalmGame } from "./calmGame";
import { Chaos } from "./chaos";
import { GameServer } from "./gameServers";
import { Scene } from "./scene";
import { openRequests } from "./requests";
import { User } from "./users";

/** Which rule is broken, and how. */
export interface Violation {
	readonly text: string;
	readonly detail: string;
}

/** How long what players do last may take. */
const FINISH_SECONDS = 5;
/** How long saves may take after everybody has left. */
const SAVE_SECONDS = 10;
/** A player who is in the game for so long has not been turned away. */
const STAY_SECONDS = 20;
/** Players may be turned away for so long, for example while the lock of a dead server goes by age. */
const JOIN_SECONDS = 400;
/** A rule may be broken for so long after all have left: what a dead server has begun takes a while to be finished. */
const SETTLE_SECONDS = 150;
const LOOK_EVERY_SECONDS = 25;
/** Where all meet in the end: a place where nobody has played. */
const LAST_PLACE = 100;

/** Ends all that goes wrong, lets everybody play once more and leave, and asks the rules. Yields. */
export function healAndJudge(scene: Scene): ReadonlyArray<Violation> {
	const { world, servers, users, story } = scene;
	world.faults.clear();
	for (const { server } of servers.alive()) {
		server.heal();
		if (server.runner.paused) server.resume();
		server.crashAtStep(math.huge);
	}
	// What players do last is not cut short: whoever leaves too early does so in the story.
	world.wait(FINISH_SECONDS);
	story.tell("The faults end. Every player leaves, rejoins and leaves again.");
	story.isCalm = true;
	for (const user of users.all) users.leave(user);
	const played = users.all.filter(({ takesPart }) => takesPart);
	world.wait(SAVE_SECONDS);
	const last = servers.at(LAST_PLACE);
	const barred = visit(scene, played);
	for (const user of played) users.leave(user);
	world.wait(SAVE_SECONDS);
	return barred.isEmpty() ? judge(scene, last, played) : barred;
}

/**
 * Everybody joins the last server, and stays until all purchases are granted and all escrow requests are settled. What
 * hinders them, if anything does.
 */
function visit({ world, users, servers, watch }: Scene, played: ReadonlyArray<User>): ReadonlyArray<Violation> {
	const deadline = world.now() + JOIN_SECONDS;
	for (;;) {
		for (const user of played) if (users.whereIs(user) === undefined) users.join(user, LAST_PLACE);
		for (const order of users.orders) users.ask(order);
		world.wait(5);
		const away = played.filter((user) => {
			const seat = users.whereIs(user);
			return seat === undefined || world.now() - seat.since < STAY_SECONDS;
		});
		// What a crash has cost shows only in the next load, which some libraries make wait for over a minute.
		const unloaded = played.filter((user) => !away.includes(user) && watch?.hasData(user.at!) === false);
		const open = users.orders.filter(({ isGranted }) => !isGranted);
		// Younger ones do not count, or a game that keeps making requests would never be done.
		const unsettled = openRequests(world, SAVE_SECONDS);
		if (away.isEmpty() && unloaded.isEmpty() && open.isEmpty() && unsettled.isEmpty()) return [];
		if (world.now() < deadline) continue;
		const { kicks, name: last } = servers.at(LAST_PLACE).server;
		return [
			...away.map(({ name, id }) => ({
				text: "everybody can play again once nothing goes wrong any more",
				detail: `${name} is kicked: ${kicks.filter(({ userId }) => userId === id).pop()?.message}`,
			})),
			...unloaded.map(({ name }) => ({
				text: "everybody can play again once nothing goes wrong any more",
				detail: `dataOf returns no data for ${name}${watch?.problem !== undefined ? `: ${watch.problem}` : ""}`,
			})),
			...open.map(({ id, user }) => ({
				text: "every purchase is granted in the end",
				detail: `${id} of ${user.name} was never granted. Check that the receipt handler knows each id in "products".`,
			})),
			// A record that the game has not loaded again, such as another save slot, had no chance.
			...unsettled
				.filter(({ writer }) => writer === last)
				.map(({ name, place }) => ({
					text: "every escrow request is settled in the end",
					detail: `"${name}" of ${place} is still open. Check that every server defines this escrow, and that its functions do not throw.`,
				})),
		];
	}
}

/** What the game's rules say, as soon as they say nothing, or else in the end. */
function judge({ world, users }: Scene, { server, chaos }: GameServer, played: ReadonlyArray<User>) {
	const deadline = world.now() + SETTLE_SECONDS;
	const userIds = played.map(({ id }) => id);
	const purchases = users.orders.map(({ user, productId }) => ({ userId: user.id, productId }));
	const calm = new CalmGame(world, users, userIds, purchases);
	for (;;) {
		const broken = server.run(() => brokenRules(chaos(), calm));
		if (broken.isEmpty() || world.now() >= deadline) return broken;
		world.wait(LOOK_EVERY_SECONDS);
	}
}

function brokenRules({ rules }: Chaos, calm: CalmGame): ReadonlyArray<Violation> {
	const names = new Array<string>();
	for (const [name] of pairs(rules)) names.push(name);
	const broken = new Array<Violation>();
	for (const text of names.sort()) {
		// One that throws is broken, too: it may assert.
		const [fine, answer] = pcall(() => rules[text](calm));
		if (!fine || typeIs(answer, "string")) broken.push({ text, detail: tostring(answer) });
		else if (answer === false) broken.push({ text, detail: "the rule returns false" });
	}
	return broken;
}
