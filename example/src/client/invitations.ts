import { fromStored, replicas } from "@rbxts/baton/client";
import { Players } from "@rbxts/services";
import { commandRemote, invitationRemote } from "../shared/remotes";
import { INVITATION_SECONDS } from "../shared/settings";
import type { Item } from "../shared/types";
import { button, group, label } from "./ui";

function playerRow(parent: Instance, other: Player): Frame {
	const row = group(parent);
	const line = label(row);
	replicas<{ held?: Item }>("Held")
		.of(other)
		.observe(({ held }) => {
			line.Text = `${other.Name} holds ${held?.kind ?? "nothing"}`;
			if (held !== undefined) line.TextColor3 = fromStored(held.color);
		});
	button(row, `Invite ${other.Name}`, () => commandRemote.FireServer("invite", other.UserId));
	return row;
}

/** Lists the other players, with buttons that send and accept invitations. */
export function showPlayers(parent: Instance, onInvited: () => void): void {
	const list = group(parent);
	const alone = label(list, "No other player is on this server.");
	const rows = new Map<number, { readonly name: string; readonly frame: Frame; accept?: TextButton }>();
	const addPlayer = (other: Player): void => {
		if (other === Players.LocalPlayer) return;
		rows.set(other.UserId, { name: other.Name, frame: playerRow(list, other) });
		alone.Visible = false;
	};
	Players.PlayerAdded.Connect(addPlayer);
	for (const other of Players.GetPlayers()) addPlayer(other);
	Players.PlayerRemoving.Connect(({ UserId }) => {
		rows.get(UserId)?.frame.Destroy();
		rows.delete(UserId);
		alone.Visible = rows.isEmpty();
	});
	invitationRemote.OnClientEvent.Connect((hostId) => {
		const row = rows.get(hostId);
		if (row === undefined) return;
		const accept = button(row.frame, `Accept ${row.name}'s invitation`, () => {
			accept.Destroy();
			commandRemote.FireServer("accept", hostId);
		});
		row.accept?.Destroy();
		row.accept = accept;
		task.delay(INVITATION_SECONDS, () => accept.Destroy());
		onInvited();
	});
}
