let lastOrder = 0;

export function stackChildren(frame: GuiObject): void {
	const layout = new Instance("UIListLayout");
	layout.SortOrder = Enum.SortOrder.LayoutOrder;
	layout.Padding = new UDim(0, 4);
	layout.Parent = frame;
}

function addRow(parent: Instance, row: GuiObject, minHeight: number): void {
	row.Size = new UDim2(1, 0, 0, minHeight);
	row.AutomaticSize = Enum.AutomaticSize.Y;
	row.BorderSizePixel = 0;
	row.LayoutOrder = ++lastOrder;
	row.Parent = parent;
}

function setText(row: TextLabel | TextButton | TextBox, text: string): void {
	row.Text = text;
	row.Font = Enum.Font.SourceSans;
	row.TextSize = 18;
	row.TextColor3 = new Color3(1, 1, 1);
	row.TextWrapped = true;
}

export function group(parent: Instance): Frame {
	const frame = new Instance("Frame");
	frame.BackgroundTransparency = 1;
	stackChildren(frame);
	addRow(parent, frame, 0);
	return frame;
}

/** Reserves a row for contents that change. Each call of the result removes them, and returns an empty frame. */
export function redrawable(parent: Instance): () => Frame {
	const row = group(parent);
	let contents: Frame | undefined;
	return () => {
		contents?.Destroy();
		return (contents = group(row));
	};
}

export function label(parent: Instance, text = ""): TextLabel {
	const row = new Instance("TextLabel");
	setText(row, text);
	row.BackgroundTransparency = 1;
	row.TextXAlignment = Enum.TextXAlignment.Left;
	addRow(parent, row, 0);
	return row;
}

export function button(parent: Instance, text: string, onPress: () => void): TextButton {
	const row = new Instance("TextButton");
	setText(row, text);
	row.BackgroundColor3 = Color3.fromRGB(45, 95, 190);
	row.Activated.Connect(onPress);
	addRow(parent, row, 28);
	return row;
}

/** Creates a text box, and returns a function that reads it as a number. */
export function numberBox(parent: Instance, placeholder: string): () => number | undefined {
	const row = new Instance("TextBox");
	setText(row, "");
	row.PlaceholderText = placeholder;
	row.ClearTextOnFocus = false;
	row.BackgroundColor3 = Color3.fromRGB(55, 60, 72);
	addRow(parent, row, 28);
	return () => tonumber(row.Text);
}
