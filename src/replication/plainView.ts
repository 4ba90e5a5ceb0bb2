type Fields = ReadonlyMap<defined, unknown>;

/**
 * Returns true if `picked` needs no validation: each field is unchanged from `sent`, a finite number, or the same field
 * of the validated data `checked`. Pure.
 */
export function isPlainView(picked: object, sent: object, checked: object | undefined): boolean {
	if (getmetatable(picked) !== undefined) return false;
	for (const [name, value] of picked as Fields) {
		const was = (sent as Fields).get(name);
		if (was === undefined || !typeIs(name, "string")) return false;
		if (rawequal(value, was) || rawequal(value, (checked as Fields | undefined)?.get(name))) continue;
		if (!typeIs(value, "number") || value - value !== 0) return false;
	}
	return true;
}

/**
 * The fast path for most changes: returns the patch from `sent` to `picked` if only finite numbers differ. Returns
 * undefined if nothing differs, and false otherwise. Pure.
 */
export function patchOfNumbers(picked: object, sent: object): Map<string, number> | undefined | false {
	if (getmetatable(picked) !== undefined) return false;
	let patch: Map<string, number> | undefined;
	for (const [name, value] of picked as Fields) {
		const was = (sent as Fields).get(name);
		if (rawequal(value, was)) continue;
		if (was === undefined || !typeIs(name, "string") || !typeIs(value, "number") || value - value !== 0)
			return false;
		patch ??= new Map();
		patch.set(name, value);
	}
	for (const [name] of sent as Fields) if ((picked as Fields).get(name) === undefined) return false;
	return patch;
}
