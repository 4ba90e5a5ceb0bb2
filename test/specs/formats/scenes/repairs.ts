import { StoredRecord } from "../../../../src/record/types";
import { must, same } from "../../assertions";
import { KEY, STORE, USER } from "../../game";
import { HOUR, Ticket } from "../../repair/ticket";
import { recordEnd, Scene } from "../scene";

export const REPAIRS: ReadonlyArray<Scene> = [
	{
		// The admin CLI's restore keeps a copy for `undo`. From format 4 on, that copy also has the restore's result.
		name: "restore",
		since: 3,
		record: (build) => [
			recordEnd("shutdown", (world) => {
				const ticket = new Ticket(world, { build });
				const before = ticket.hourAfter(() => ticket.visit());
				ticket.send(500);
				same(ticket.visit(), 500, "the coins before the restore");
				ticket.office.ask((desk) => desk.restore(USER, before, { id: "ticket" })).unwrap();
				return [ticket.office.machine, { restored: 0, isRepeated: true, undone: 500 }];
			}),
		],
		read: (world, build) => {
			const ticket = new Ticket(world, { build });
			const restored = ticket.visit();
			const again = ticket.office.ask((desk) => desk.restore(USER, world.cloudTime() - HOUR, { id: "ticket" }));
			ticket.office.ask((desk) => desk.undo(USER)).unwrap();
			return { restored, isRepeated: again.unwrap().repeated, undone: ticket.visit() };
		},
	},
	{
		// A restore has put back a message whose id the record had forgotten. The next restore must not apply it again.
		name: "returned-message",
		since: 7,
		record: (build) => [
			recordEnd("shutdown", (world) => {
				const ticket = new Ticket(world, { build });
				ticket.hourAfter(() => ticket.visit());
				ticket.restore(ticket.payTwoTimes().firstWaits);
				must(world.store(STORE).get<StoredRecord>(KEY)!.Meta.Returned !== undefined, "no message is put back");
				return [ticket.office.machine, 507];
			}),
		],
		read: (world, build) => {
			const ticket = new Ticket(world, { build });
			// Both messages were applied two hours ago, and the restore was one hour ago.
			ticket.restore(world.cloudTime() - 1.5 * HOUR);
			return ticket.visit();
		},
	},
];
