/** Returns a line's words and numbers, which mostly survive compilation. */
function wordsOf(line: string): Set<string> {
	// Words in strings count too, since they compile unchanged. Block comments have no counterpart in the Luau.
	return new Set(line.match(/[A-Za-z_]\w{2,}|\d+/g) ?? []);
}

/** Scores two lines by the total length of their common words. */
function likeness(a: ReadonlySet<string>, b: ReadonlySet<string>): number {
	let sum = 0;
	for (const word of a) if (b.has(word)) sum += word.length;
	return sum;
}

/**
 * Maps a line of compiled Luau to its TypeScript line, both counted from 1. roblox-ts has no source maps, but keeps the
 * order and the words, so this finds the sequence alignment with the most words in common.
 */
export function sourceLineOf(source: string, luau: string, line: number): number {
	const left = luau.split("\n").map(wordsOf);
	const right = source.split("\n").map(wordsOf);
	// best[i][j] is the best score for aligning the first i Luau lines with the first j source lines.
	const best = [new Float64Array(right.length + 1)];
	const came = [new Uint8Array(right.length + 1)];
	for (const [i, words] of left.entries()) {
		const above = best[i]!;
		const row = new Float64Array(right.length + 1);
		const steps = new Uint8Array(right.length + 1);
		for (const [j, others] of right.entries()) {
			// Several lines of Luau may come of one line of the source.
			const beside = likeness(words, others) + Math.max(above[j]!, above[j + 1]!);
			if (beside >= row[j]! && beside > above[j + 1]!) {
				row[j + 1] = beside;
				steps[j + 1] = above[j + 1]! > above[j]! ? 2 : 1;
			} else if (above[j + 1]! >= row[j]!) row[j + 1] = above[j + 1]!;
			else {
				row[j + 1] = row[j]!;
				steps[j + 1] = 3;
			}
		}
		best.push(row);
		came.push(steps);
	}
	let j = right.length;
	for (let i = left.length; i > 0 && j > 0;) {
		const step = came[i]![j]!;
		if (step === 3) {
			j -= 1;
			continue;
		}
		if (i <= line) return j;
		if (step === 1) j -= 1;
		i -= 1;
	}
	return Math.max(1, j);
}
