import { simulate } from "../../../kit/cloud/simulate";
import { same } from "../assertions";
import { KEY, recordOf, STORE, USER } from "../game";
import { HOUR, Ticket } from "./ticket";

/** Runs `body` with a player who has had 100 coins for an hour. */
function withTicket(body: (ticket: Ticket) => void): void {
	simulate({}, (world) => {
		world.store(STORE).set(KEY, recordOf(100));
		world.wait(HOUR);
		body(new Ticket(world));
	});
}

export = () => {
	describe("rule 9.14: a message is applied once", () => {
		it("after restoreAt goes to a version in which it still waits beside a later one", () =>
			withTicket((ticket) => {
				ticket.send(500);
				ticket.restoreAt(ticket.send(7));
				same(ticket.visit(), 607, "coins");
			}));

		const NEXT: Record<string, (ticket: Ticket, moment: number) => void> = {
			"an undo": ({ office }) => office.ask((desk) => desk.undo(USER)).unwrap(),
			"a second restore": (ticket, moment) => ticket.restore(moment),
			restoreAt: (ticket, moment) => ticket.restoreAt(moment),
		};
		for (const name of ["an undo", "a second restore", "restoreAt"]) {
			it(`if a restore has put it back, and ${name} goes to data that includes it`, () =>
				withTicket((ticket) => {
					const { firstWaits, bothApplied } = ticket.payTwoTimes();
					ticket.restore(firstWaits);
					NEXT[name](ticket, bothApplied);
					same(ticket.visit(), 607, "coins");
				}));
		}

		it("if the version in which it waits again is restored too", () =>
			withTicket((ticket) => {
				const { firstWaits, bothApplied } = ticket.payTwoTimes();
				const waitsAgain = ticket.restore(firstWaits);
				same(ticket.visit(), 600, "coins after the first restore");
				ticket.restore(waitsAgain);
				const { waiting } = ticket.office.ask((desk) => desk.preview(USER, bothApplied)).unwrap();
				same(waiting, undefined, "the preview's waiting messages");
				ticket.restore(bothApplied);
				same(ticket.visit(), 607, "coins");
			}));

		it("if the restore that has put it back followed an erasure", () =>
			withTicket((ticket) => {
				const { firstWaits, bothApplied } = ticket.payTwoTimes();
				ticket.hourAfter(() => ticket.office.ask((desk) => desk.erase(USER)).unwrap());
				ticket.restore(firstWaits);
				ticket.restore(bothApplied);
				same(ticket.visit(), 607, "coins");
			}));

		it("if its id is sent again after an erasure, a visit and a restore", () =>
			withTicket((ticket) => {
				ticket.send(500, "order");
				const applied = ticket.hourAfter(() => ticket.visit());
				ticket.office.ask((desk) => desk.erase(USER)).unwrap();
				ticket.visit();
				ticket.restore(applied);
				ticket.send(500, "order");
				same(ticket.visit(), 600, "coins");
			}));

		it("if a server of the last release delivers it after a restore has put it back", () =>
			withTicket((ticket) => {
				const { firstWaits, bothApplied } = ticket.payTwoTimes();
				ticket.restore(firstWaits);
				same(new Ticket(ticket.world, { build: "released" }).visit(), 600, "coins after the first restore");
				ticket.restore(bothApplied);
				same(ticket.visit(), 607, "coins");
			}));
	});

	it("rule 9.14: an undo keeps a message that a restore has put back, if it was erased and never applied", () =>
		withTicket((ticket) => {
			const waits = ticket.send(500);
			ticket.office.ask((desk) => desk.erase(USER)).unwrap();
			ticket.hourAfter(() => ticket.visit());
			ticket.restore(waits);
			ticket.office.ask((desk) => desk.undo(USER)).unwrap();
			same(ticket.visit(), 500, "coins");
		}));

	describe("rule 9.14: a restore keeps a waiting message that arrived after its version, although its id is older", () => {
		for (const isPutBack of [false, true]) {
			it(isPutBack ? "also if an earlier restore has put it back" : "if it has waited ever since", () =>
				withTicket((ticket) => {
					const store = ticket.world.store(STORE);
					// A sender that retries a message keeps its id.
					const late = { Id: `${math.floor(ticket.world.cloudTime())}~late`, Name: "grant", Value: 500 };
					ticket.world.wait(HOUR);
					ticket.send(7);
					const before = ticket.hourAfter(() => ticket.visit());
					const record = store.get<ReturnType<typeof recordOf>>(KEY)!;
					const waits = ticket.hourAfter(() =>
						store.set(KEY, { ...record, Meta: { ...record.Meta, Inbox: [late] } }),
					);
					if (isPutBack) {
						ticket.visit();
						ticket.restore(waits);
					}
					ticket.restore(before);
					same(ticket.visit(), 607, "coins");
				}),
			);
		}
	});
};
