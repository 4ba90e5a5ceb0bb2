//!native
//!optimize 2
/** Deepest nesting of tables that is accepted. */
export const MAX_DEPTH = 128;

/**
 * A validated table's size, nesting depth and whether it contains buffers, packed into one number. A table for each
 * would take as much memory as the data.
 */
export type SizeInfo = number;

/** The radix of the depth field. It must exceed `MAX_DEPTH`, and leave enough bits for the size. */
export const HEIGHTS = 256;
/** Sizes are capped at this value, far above any limit, so that they fit in a `SizeInfo`. */
const ENDLESS = 2 ** 40;

export const sizeInfo = (bytes: number, height: number, hasBuffers: boolean): SizeInfo =>
	(math.min(bytes, ENDLESS) * 2 + (hasBuffers ? 1 : 0)) * HEIGHTS + height;
export const bytesOf = (found: SizeInfo): number => math.floor(found / HEIGHTS / 2);
export const holdsBuffers = (found: SizeInfo): boolean => math.floor(found / HEIGHTS) % 2 === 1;
export const heightOf = (found: SizeInfo): number => found % HEIGHTS;

/** A key's colon, and the comma between two elements. */
export const COLON = 1;
export const COMMA = 1;
export const BRACKETS = 2;

/** Marks a table that is being visited, to detect cycles. */
export const OPEN: SizeInfo = -1;
/** A load caches even a flat dictionary if it may be larger than this. */
export const SMALL_BYTES = 600;
