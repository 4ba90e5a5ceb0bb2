import { ReplicatedStorage } from "@rbxts/services";
import type { Offer } from "./types";

/** The client sends a command's name and arguments. The server replies with a message for the player. */
export const commandRemote = ReplicatedStorage.WaitForChild("Command") as RemoteEvent;
/** The server sends a player's open offer, or nothing when it closes. */
export const offerRemote = ReplicatedStorage.WaitForChild("Offer") as RemoteEvent<(offer?: Offer) => void>;
/** The server sends the text of the test panel, to testers only. */
export const panelRemote = ReplicatedStorage.WaitForChild("Panel") as RemoteEvent<(text: string) => void>;
