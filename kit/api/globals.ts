/** The globals that the scripts of one server see, as far as they differ from a spec's own. */
export interface ServerGlobals {
	readonly game: DataModel;
	readonly workspace: Workspace;
	readonly Instance: typeof Instance;
	readonly task: typeof task;
	readonly os: typeof os;
	readonly DateTime: typeof DateTime;
	readonly tick: () => number;
	readonly time: () => number;
	/** `math.random` follows the cloud's seed. */
	readonly math: typeof math;
	readonly Random: typeof Random;
	readonly _G: Record<string, unknown>;
	readonly shared: Record<string, unknown>;
	/** `print` and `warn` write to the server's `output`. */
	readonly print: (...parts: Array<unknown>) => void;
	readonly warn: (...parts: Array<unknown>) => void;
}
