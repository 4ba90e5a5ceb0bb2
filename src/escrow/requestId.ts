import { Store } from "../backend/store";

const TIME_DIGITS = 8;
const RANDOM_DIGITS = 10;

/** A request's id: the store's time and a random part, in hex. Does not yield. */
export function newRequestId(store: Store): string {
	const { http, time } = store.platform;
	const [random] = http.GenerateGUID(false).gsub("-", "");
	return string.format(`%0${TIME_DIGITS}x`, math.floor(store.now() ?? time())) + random.sub(1, RANDOM_DIGITS).lower();
}

/** When a request was made, in Unix seconds. Pure. */
export function timeOf(id: string): number {
	return tonumber(id.sub(1, TIME_DIGITS), 16) ?? 0;
}
