/** The cases use the user ids from 1 or from 7, never both. */
const NAMES = ["Ann", "Ben", "Cleo", "Dan"];
const SECOND_RANGE = 7;

export function nameOf(user: number): string {
	return NAMES[user - (user < SECOND_RANGE ? 1 : SECOND_RANGE)] ?? `Player ${user}`;
}

/** Returns a text of the emulator or a case, with the page's names for its players and servers. */
export function named(text: string): string {
	return text
		.replace(/\b(?:Player[_ ]?|user )(\d+)\b/g, (_, user: string) => nameOf(Number(user)))
		.replace(/\bS(\d+)\b/g, "Server $1");
}

/** Returns a count with its noun: `1 coin`, `1,200 coins`. */
export function counted(count: number, noun: string): string {
	return `${count.toLocaleString("en")} ${noun}${count === 1 ? "" : "s"}`;
}

export function timeText(seconds: number): string {
	return seconds < 120 ? `${Math.max(0.1, seconds).toFixed(1)}\u00a0s` : `${Math.round(seconds / 60)}\u00a0min`;
}
