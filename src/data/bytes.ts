//!native
//!optimize 2
/** The bytes of a string or buffer; undefined for any other value. */
export function bytesIn(value: unknown): string | undefined {
	if (typeIs(value, "buffer")) return buffer.tostring(value);
	return typeIs(value, "string") ? value : undefined;
}

/** Copies a buffer. Going through a string would hash all of its bytes. */
export function copyBuffer(source: buffer): buffer {
	const copy = buffer.create(buffer.len(source));
	buffer.copy(copy, 0, source);
	return copy;
}

/** Returns the length of the common prefix of `a` from offset `at` and `b` from offset `from`. */
export function commonBytes(a: buffer, at: number, b: buffer, from: number): number {
	if (from < 0) return 0;
	const max = math.min(buffer.len(a) - at, buffer.len(b) - from);
	let count = 0;
	let block = 8;
	// Strings are compared natively, which beats a loop over bytes. Blocks grow until one differs, and then shrink.
	let isGrowing = true;
	while (block >= 8) {
		const fits = count + block <= max;
		if (fits && buffer.readstring(a, at + count, block) === buffer.readstring(b, from + count, block)) {
			count += block;
			if (isGrowing && block < 512) block *= 4;
		} else {
			isGrowing = false;
			block /= 4;
		}
	}
	while (count < max && buffer.readu8(a, at + count) === buffer.readu8(b, from + count)) count += 1;
	return count;
}
