/** What a worker is started with. */
export interface WorkerInput {
	/** Paths of `.rbxlx` files; the program decides what it boots from which. */
	readonly places: ReadonlyArray<string>;
	/** The Luau file to run, without its ending. */
	readonly program: string;
	/** A folder with more Luau files than the host's own. */
	readonly folder?: string;
	/** The size of Luau's heap, in WebAssembly pages of 64 KB. Default: 1 GB. */
	readonly heapPages?: number;
	/** What the program is told, by name. */
	readonly argument?: Readonly<Record<string, string>>;
	/** Other sources for modules of the first place, by their path in it: each makes one more place, after the given ones. */
	readonly variants?: ReadonlyArray<Readonly<Record<string, string>>>;
}

/** What a worker starts with: its input, and how many of its questions are answered. */
export interface WorkerStart extends WorkerInput {
	readonly answers: Int32Array;
}

/** What a worker asks, and waits to hear. `next` asks for the next piece of work; the answer is "" when there is no more. */
export interface Question {
	readonly about: string;
	readonly text: string;
}

/** The text of the question `project`, as JSON: what a spec wants to start a server from. */
export interface ProjectWish {
	readonly project?: string;
	readonly place?: string;
}

/** Its answer, as JSON; a string says why there is none. */
export interface OpenedProject {
	/** The path of the built place. */
	readonly place: string;
	/** What stands before the names of its scripts in errors. */
	readonly prefix: string;
}

export interface ToWorker {
	readonly answer: string;
}

export type FromWorker =
	| { readonly type: "event"; readonly event: unknown }
	| { readonly type: "question"; readonly question: Question }
	| { readonly type: "finished" }
	| { readonly type: "crashed"; readonly message: string };

export interface SpecResult {
	readonly name: string;
	readonly status: "passed" | "failed" | "skipped" | "leftOut";
	readonly message?: string;
	readonly trace?: string;
	readonly seconds?: number;
}

/** Something on a server that fails no spec, but may mean that the game did not run. */
export interface Notice {
	readonly kind: "wait" | "warning";
	readonly text: string;
	readonly trace: string;
}

/** What the Luau side tells while it runs specs. */
export type SpecEvent =
	| { readonly type: "log"; readonly text: string; readonly warning?: boolean }
	| { readonly type: "specs"; readonly paths: Array<string>; readonly testez: boolean }
	| { readonly type: "notice"; readonly notice: Notice }
	| { readonly type: "file"; readonly path: string }
	| { readonly type: "spec"; readonly path: string; readonly name: string }
	| { readonly type: "ran"; readonly result: SpecResult }
	| {
			readonly type: "done";
			readonly path: string;
			readonly results: Array<SpecResult>;
			/** The full names of the modules that it needs. */
			readonly needs?: Array<string>;
	  }
	| { readonly type: "end" };
