import { Players } from "@rbxts/services";
import { invitationRemote } from "../shared/remotes";
import { INVITATION_SECONDS } from "../shared/settings";
import { isUserId } from "./checks";
import { openTrade } from "./trading";

/** Each player's latest invitation. */
const sent = new Map<Player, { readonly guest: Player; readonly expiresAt: number }>();
Players.PlayerRemoving.Connect((player) => sent.delete(player));

function isInvited(host: Player, guest: Player): boolean {
	const invitation = sent.get(host);
	return invitation?.guest === guest && os.clock() < invitation.expiresAt;
}

/** Invites another player on this server to trade. */
export function invite(host: Player, guestId: unknown): string {
	const guest = isUserId(guestId) ? Players.GetPlayerByUserId(guestId) : undefined;
	if (guest === undefined || guest === host) return "There is no such player";
	if (isInvited(host, guest)) return `${guest.Name} is already invited`;
	sent.set(host, { guest, expiresAt: os.clock() + INVITATION_SECONDS });
	invitationRemote.FireClient(guest, host.UserId);
	return `You invited ${guest.Name}`;
}

export function acceptInvitation(guest: Player, hostId: unknown): string {
	const host = isUserId(hostId) ? Players.GetPlayerByUserId(hostId) : undefined;
	if (host === undefined || !isInvited(host, guest)) return "That invitation has expired";
	sent.delete(host);
	return openTrade(host, guest) ? `You are trading with ${host.Name}` : "One of you is already trading";
}
