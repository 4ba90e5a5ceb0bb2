import { ReplicatedStorage } from "@rbxts/services";
import type { TradeView } from "./types";

/** The client sends a command's name and arguments. The server replies with a message for the player. */
export const commandRemote = ReplicatedStorage.WaitForChild("Command") as RemoteEvent;
/** The server sends the user ID of a player who wants to trade. */
export const invitationRemote = ReplicatedStorage.WaitForChild("Invitation") as RemoteEvent<(hostId: number) => void>;
/** The server sends a player's open trade, or nothing when it closes. */
export const offerRemote = ReplicatedStorage.WaitForChild("Offer") as RemoteEvent<(view?: TradeView) => void>;
/** The server sends the text of the test panel, to testers only. */
export const panelRemote = ReplicatedStorage.WaitForChild("Panel") as RemoteEvent<(text: string) => void>;
