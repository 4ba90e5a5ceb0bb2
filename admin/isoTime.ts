const DAY = 86_400;

/** Days from 1970 to a date: years begin in March, so that the leap day is the last one. */
function daysTo(year: number, month: number, day: number): number {
	const shifted = month > 2 ? year : year - 1;
	const dayOfYear = math.floor((153 * ((month + 9) % 12) + 2) / 5) + day - 1;
	const leapDays = math.floor(shifted / 4) - math.floor(shifted / 100) + math.floor(shifted / 400);
	return shifted * 365 + leapDays + dayOfYear - 719_468;
}

/** Unix seconds of a time such as `2022-02-02T23:30:06.5388799+00:00`; 0 if it is none. Open Cloud gives UTC. Pure. */
export function fromIso(text: string): number {
	const [year, month, day, hour, minute, second] = text.match("^(%d+)-(%d+)-(%d+)T(%d+):(%d+):([%d.]+)");
	if (second === undefined) return 0;
	const date = daysTo(tonumber(year)!, tonumber(month)!, tonumber(day)!);
	return date * DAY + tonumber(hour)! * 3600 + tonumber(minute)! * 60 + tonumber(second)!;
}

/** The inverse of `fromIso`, with millisecond precision. Pure. */
export function toIso(unixSeconds: number): string {
	const millis = math.floor(unixSeconds * 1000);
	const days = math.floor(millis / 1000 / DAY);
	// Estimate the year, which is off by at most one, and then correct it.
	let year = 1970 + math.floor(days / 365.2425);
	if (daysTo(year, 1, 1) > days) year -= 1;
	if (daysTo(year + 1, 1, 1) <= days) year += 1;
	let month = 12;
	while (daysTo(year, month, 1) > days) month -= 1;
	const day = days - daysTo(year, month, 1) + 1;
	const second = (millis - days * DAY * 1000) / 1000;
	const [hour, minute] = [math.floor(second / 3600), math.floor(second / 60) % 60];
	return string.format("%04d-%02d-%02dT%02d:%02d:%06.3fZ", year, month, day, hour, minute, second % 60);
}
