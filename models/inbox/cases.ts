import type { Case, Suite } from "../engine/model.ts";
import { walk } from "../engine/random.ts";
import { search } from "../engine/search.ts";
import { inboxModel } from "./model.ts";
import type { Scene } from "./state.ts";
import { type Switch, SWITCHES } from "./switches.ts";

const GAMES = 2000;

function searched(title: string, scene: Scene, notices?: Array<Switch>): Case<Switch> {
	return { title, run: (on) => search(inboxModel({ ...scene, on })), notices };
}

function walked(title: string, scene: Scene): Case<Switch> {
	return {
		title: `all faults at once, ${title}`,
		run: (on) => walk(inboxModel({ ...scene, on }), GAMES),
		unit: "games",
	};
}

const sends = (...ids: Array<number>) => ({ ids });
const [ONE, TWO, BINDS] = [sends(1), sends(1, 2), { ids: [1], binds: true } as const];
const MUCH = { join: 6, late: 5, lose: 4, crash: 1, steal: 1, look: 8, touch: 2, quit: 1, twice: 1, adopt: 2 };

export const inbox: Suite<Switch> = {
	name: "inbox",
	switches: SWITCHES,
	cases: [
		searched(
			"a send lands late, its caller gives up",
			{ servers: 1, senders: [TWO], budget: { join: 1, late: 1, lose: 1, quit: 1 } },
			["known", "free", "first", "deadline", "merge", "fixed", "noted"],
		),
		searched("a late send lands twice", { servers: 1, senders: [ONE], budget: { late: 1, twice: 1 } }, ["session"]),
		searched("two servers send the same id", {
			servers: 1,
			senders: [ONE, ONE],
			budget: { join: 1, late: 1 },
			isUnordered: true,
		}),
		searched("crash, takeover, late saves", { servers: 2, senders: [TWO], budget: { late: 1, crash: 1 } }, [
			"number",
			"answered",
		]),
		searched("a silent server lives on", { servers: 2, senders: [ONE], budget: { late: 1, steal: 1, touch: 1 } }, [
			"withData",
		]),
		searched("the answers of saves are lost", { servers: 1, senders: [TWO], budget: { lose: 2, look: 2 } }),
		searched(
			"the player is back before the release has landed",
			{ servers: 1, senders: [ONE], budget: { late: 1, lose: 1, adopt: 1 } },
			["stamp"],
		),
		searched(
			"the inbox is full",
			{ servers: 1, senders: [ONE, sends(2)], budget: { join: 1, late: 1, quit: 1 }, capacity: 1 },
			["refusal"],
		),
		searched(
			"the holder is in a transaction",
			{ servers: 2, senders: [TWO], budget: { transaction: 1, crash: 1 } },
			["held", "prepare"],
		),
		searched(
			"the server closes in a transaction",
			{ servers: 2, senders: [ONE], budget: { transaction: 1, cut: 1 } },
			["decided"],
		),
		searched(
			"a transaction pays an absent player",
			{ servers: 1, senders: [BINDS], budget: { late: 1, quit: 1, look: 2 } },
			["asks", "still", "confirm"],
		),
		searched(
			"a tail saves what a crash would lose",
			{ servers: 2, senders: [TWO], budget: { crash: 1, tail: 1 } },
			["tailIds", "tailNew"],
		),
		searched("a server without the message has the player in between", {
			servers: 2,
			senders: [TWO],
			budget: { join: 3 },
			lacksMessage: true,
		}),
		searched(
			"an operator reverts the record in play",
			{ servers: 1, senders: [TWO], budget: { join: 1, look: 2, revert: 1 } },
			["back"],
		),

		walked("sessions", { servers: 3, senders: [sends(1, 2, 3), sends(4, 5)], budget: MUCH }),
		walked("transactions", { servers: 2, senders: [sends(1, 2, 3)], budget: { ...MUCH, transaction: 3, cut: 1 } }),
		walked("paying the absent", {
			servers: 2,
			senders: [BINDS, sends(2, 3)],
			budget: { ...MUCH, quit: 2, transaction: 1 },
		}),
		walked("shared ids", {
			servers: 2,
			senders: [sends(1, 2, 3), sends(1, 4), sends(2)],
			budget: MUCH,
			isUnordered: true,
		}),
		walked("a small inbox", { servers: 2, senders: [TWO, sends(3, 4)], budget: MUCH, capacity: 2 }),
		walked("tails", { servers: 3, senders: [TWO], budget: { ...MUCH, crash: 2, tail: 4 } }),
	],
};
