export type * from "../../../admin/protocol.ts";

/** How many calls run at a time. More would only wait longer for the rate limit, between their read and their write. */
export const CALLS_AT_ONCE = 32;

/** The worker thread's startup data. */
export interface WorkerStart {
	/** The texts that `{{name}}` stands for in the headers of requests. */
	readonly secrets: Readonly<Record<string, string>>;
}

/** A call to the Luau in `admin`, as `admin/protocol.d.ts` declares it. */
export interface ToWorker {
	readonly call: number;
	readonly name: string;
	/** The call's arguments as JSON. */
	readonly args: string;
	/** Set if the call runs inside an entry of the audit log. */
	readonly isAudited?: boolean;
}

/** A message from the worker: a call's JSON result or its progress, or a warning. */
export interface FromWorker {
	readonly what: "answer" | "progress" | "warning";
	readonly call: number;
	readonly text: string;
}
