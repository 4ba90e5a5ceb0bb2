/** Text that does not compress. */
export function noise(bytes: number): string {
	const text = buffer.create(bytes);
	for (const at of $range(0, bytes - 1)) buffer.writeu8(text, at, math.random(97, 122));
	return buffer.tostring(text);
}
