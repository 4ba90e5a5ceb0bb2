import { Players } from "@rbxts/services";
import { button, label, stackChildren } from "./ui";

const MARGIN = 8;
const TAB_HEIGHT = 32;
// On a phone, the thumbstick takes the left 40% of the screen, and the jump button is within the right 20%.
const LEFT = 0.4;
const WIDTH = 0.4;

const screen = new Instance("ScreenGui");
screen.ResetOnSpawn = false;
screen.Parent = Players.LocalPlayer.WaitForChild("PlayerGui");

const tabs = new Array<TextButton>();
let opened: ScrollingFrame | undefined;

/** Opens a window and collapses the previous one. Without an argument, it only collapses. */
export function openWindow(frame?: ScrollingFrame): void {
	if (opened !== undefined) opened.Visible = false;
	opened = frame;
	if (opened !== undefined) opened.Visible = true;
}

function addTab(title: string, onPress: () => void): void {
	tabs.push(button(screen, title, onPress));
	const width = WIDTH / tabs.size();
	tabs.forEach((tab, index) => {
		tab.Position = UDim2.fromScale(LEFT + index * width, 0);
		tab.Size = new UDim2(width, -2, 0, TAB_HEIGHT - 2);
	});
}

/** Creates a collapsed window, and a tab at the top of the screen that opens and collapses it. */
export function window(title: string): ScrollingFrame {
	const frame = new Instance("ScrollingFrame");
	frame.Visible = false;
	frame.Position = new UDim2(LEFT, 0, 0, TAB_HEIGHT);
	frame.Size = new UDim2(WIDTH, 0, 0.85, -TAB_HEIGHT);
	frame.CanvasSize = new UDim2();
	frame.AutomaticCanvasSize = Enum.AutomaticSize.Y;
	frame.ScrollBarThickness = MARGIN / 2;
	frame.BackgroundColor3 = Color3.fromRGB(25, 28, 36);
	frame.BackgroundTransparency = 0.15;
	const limit = new Instance("UISizeConstraint");
	limit.MaxSize = new Vector2(math.huge, 380);
	limit.Parent = frame;
	const padding = new Instance("UIPadding");
	const margin = new UDim(0, MARGIN);
	padding.PaddingLeft = padding.PaddingRight = padding.PaddingTop = padding.PaddingBottom = margin;
	padding.Parent = frame;
	stackChildren(frame);
	frame.Parent = screen;
	addTab(title, () => openWindow(frame === opened ? undefined : frame));
	return frame;
}

/** Creates a line of text below the windows. */
export function banner(): TextLabel {
	const line = label(screen);
	line.AnchorPoint = new Vector2(0, 1);
	line.Position = new UDim2(LEFT, 0, 1, -MARGIN);
	line.Size = UDim2.fromScale(WIDTH, 0);
	line.TextXAlignment = Enum.TextXAlignment.Center;
	line.TextStrokeTransparency = 0;
	return line;
}
