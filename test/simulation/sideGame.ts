/** What a small game came to that a seed plays beside its main one, in a world of its own. */
export interface SideReport {
	/** The rules that were broken; undefined if all were kept. */
	readonly failure?: string;
	readonly counts?: ReadonlyMap<string, number>;
	readonly trace: () => string;
}
