import { t } from "@rbxts/t";
import { MAX_PRICE } from "../shared/settings";

// A client can send any value, including NaN, 0.5 and 1e300.

export const isPrice = (value: unknown): value is number => t.integer(value) && value >= 0 && value <= MAX_PRICE;
/** Studio's test players have negative IDs. */
export const isUserId = (value: unknown): value is number => t.integer(value) && math.abs(value) < 2 ** 53;
