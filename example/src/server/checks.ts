import { t } from "@rbxts/t";
import { CAPACITY, MAX_PRICE } from "../shared/settings";

// A client can send any value, including NaN, 0.5 and 1e300.

export const isPrice = (value: unknown): value is number => t.integer(value) && value >= 0 && value <= MAX_PRICE;
const isStrings = t.array(t.string);
export const isIdList = (value: unknown): value is Array<string> => isStrings(value) && value.size() <= CAPACITY;
/** Studio's test players have negative IDs. */
export const isUserId = (value: unknown): value is number => t.integer(value) && math.abs(value) < 2 ** 53;
