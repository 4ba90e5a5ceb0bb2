/** Which rule is broken, and how. */
export interface Violation {
	readonly text: string;
	readonly detail: string;
}
