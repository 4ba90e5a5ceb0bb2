import { commandRemote, panelRemote } from "../shared/remotes";
import { button, label } from "./ui";
import { openWindow, window } from "./windows";

function createPanel(): TextLabel {
	const frame = window("Test panel");
	openWindow(frame);
	button(frame, "Hop to another server", () => commandRemote.FireServer("test", "hop"));
	button(frame, "Hand off the lock", () => commandRemote.FireServer("test", "handoff"));
	button(frame, "Stall saves", () => commandRemote.FireServer("test", "stall"));
	button(frame, "Simulate a crash", () => commandRemote.FireServer("test", "crash"));
	button(frame, "Interrupt a trade", () => commandRemote.FireServer("test", "interruptTrade"));
	return label(frame);
}

/** The panel appears with the first status, which the server sends only to testers. */
export function showPanel(): void {
	let status: TextLabel | undefined;
	panelRemote.OnClientEvent.Connect((text) => {
		status ??= createPanel();
		status.Text = text;
	});
}
