/**
 * Does the garbage collector's work for what was allocated since the heap had `sinceKb` kilobytes. Luau collects a little
 * with each new table, and catches up after large ones. So without this, the code that runs next would do that work.
 */
export function collectSince(sinceKb: number): void {
	const grown = gcinfo() - sinceKb;
	for (let step = 0; step <= grown; step++) table.create(1);
}

/**
 * Allocates until the garbage collector has run `cycles` times, since Luau cannot request a collection. Returns the
 * smallest size of the heap meanwhile, in KB.
 */
export function collectGarbage(cycles: number): number {
	let leastKb = math.huge;
	for (let cycle = 0; cycle < cycles; cycle++) {
		const weak = setmetatable([{}], { __mode: "v" });
		while (weak[0] !== undefined) {
			// Large blocks would outrun the collector, and fill the heap.
			table.create(16);
			leastKb = math.min(leastKb, gcinfo());
		}
	}
	return leastKb;
}
