import { commandRemote, panelRemote } from "../shared/remotes";
import { button, label, numberBox, window } from "./ui";

function createPanel(): TextLabel {
	const frame = window("Test panel", 1);
	const status = label(frame);
	button(frame, "Hop to another server", () => commandRemote.FireServer("test", "hop"));
	button(frame, "Stall saves", () => commandRemote.FireServer("test", "stall"));
	button(frame, "Simulate a crash", () => commandRemote.FireServer("test", "crash"));
	button(frame, "Interrupt a trade", () => commandRemote.FireServer("test", "interruptTrade"));
	const userId = numberBox(frame, "User ID to pay");
	button(frame, "Pay that user 50 coins", () => commandRemote.FireServer("pay", userId(), 50));
	return status;
}

/** The panel appears with the first status, which the server sends only to testers. */
export function showPanel(): void {
	let status: TextLabel | undefined;
	panelRemote.OnClientEvent.Connect((text) => {
		status ??= createPanel();
		status.Text = text;
	});
}
