/** Converts any thrown value to text. Unlike `tostring`, it does not throw if the value's `__tostring` fails. */
export function errorText(thrown: unknown): string {
	const [isOk, text] = pcall(tostring, thrown);
	return isOk ? text : "an error whose __tostring fails";
}
