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
	/**
	 * The program sets `_G.runItem`, which is called with each work item. Every call starts from the same heap, and
	 * the real clock is stopped, so neither addresses nor garbage collections depend on earlier items.
	 */
	readonly isRepeatable?: boolean;
	/** Compiles the places' scripts at Luau's optimization level 2, as live servers do. Default: level 1, as in Studio. */
	readonly isOptimized?: boolean;
	/** The program's named arguments. */
	readonly argument?: Readonly<Record<string, string>>;
	/** Replacement sources for modules of the first place, by path. Each set adds one place after `places`. */
	readonly variants?: ReadonlyArray<Readonly<Record<string, string>>>;
}

/** A worker's input, and a shared counter of answered questions, on which it blocks. */
export interface WorkerStart extends WorkerInput {
	readonly answers: Int32Array;
}

/** A blocking request from a worker. `next` asks for the next work item, and gets "" if there is none. */
export interface Question {
	readonly about: string;
	readonly text: string;
}

/** The JSON body of a `project` question: the project from which a spec wants to start a server. */
export interface ProjectWish {
	readonly project?: string;
	readonly place?: string;
}

/** The JSON answer to a `project` question. On failure, the answer is an error string instead. */
export interface OpenedProject {
	/** The path of the built place. */
	readonly place: string;
	/** The prefix of its scripts' names in errors. */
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

/** The events that the Luau side emits while it runs specs. */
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
